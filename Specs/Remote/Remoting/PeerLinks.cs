using ActorUdp.Endpoints;
using ActorUdp.Remote.Messages;

namespace ActorUdp.Specs.Remote;

internal static class PeerLinks
{
    /// <summary>The link of a peer. It waits until a sender has taken the peer.</summary>
    public static OutboundLink Link(this RemotePeer peer)
    {
        Assert.True(
            SpinWait.SpinUntil(() => peer.Snapshot.Link is not null, TimeSpan.FromSeconds(60)), "No sender takes the peer.");
        return peer.Snapshot.Link!;
    }

    public static bool Post(this RemotePeer peer, Action<AkkaLink, MonotonicNanos> input) => AkkaLink.Post(peer, input);
}
