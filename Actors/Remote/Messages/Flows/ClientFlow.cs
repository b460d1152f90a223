using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// What a peer needs whose link uses the flow of a <see cref="Claimant"/>: it ends when dialing reaches the process after all,
/// and it tells watchers when the process is gone. Owned by that link's sender, except for <see cref="ReturnTo"/>.
/// </summary>
internal sealed class ClientFlow(LocalNode local, RemotePeer peer, Claimant claimant)
{
    private volatile RemotePeer? _successor;

    /// <summary>Messages that this link hasn't sent. The peer of the address takes them when this peer has retired.</summary>
    public List<Waiting<OutboundWireRecord>> Returned { get; } = [];

    public bool IsRetired => peer.IsRetired;

    private FlowWatches Watches => peer.OverflowQueue.Watches!;

    private long AcceptablePause =>
        MonotonicNanos.ToNanos(local.Provider.RemoteSettings.WatchHeartBeatInterval)
        + MonotonicNanos.ToNanos(
            local.Provider.RemoteSettings.WatchFailureDetectorConfig.GetTimeSpan("acceptable-heartbeat-pause"));

    /// <summary>The peer of the address gets all new messages, and waits until this one has retired. Any thread.</summary>
    public void ReturnTo(RemotePeer successor)
    {
        _successor = successor;
        peer.Wake();
    }

    /// <param name="link">The link over the flow.</param>
    /// <param name="isStandIn">
    /// Whether it gets Akka's heartbeats, which only name the address. Those show the end of the process.
    /// </param>
    /// <param name="now">The current time.</param>
    public void OnTurn(OutboundLink link, bool isStandIn, MonotonicNanos now)
    {
        if (_successor is null)
        {
            var mayHaveEnded = !Watches.IsEmpty && !link.Route.Responds && !isStandIn;
            if (mayHaveEnded && now.Value - claimant.Claim.HeardAt > AcceptablePause)
                Watches.TellWatchers();
        }
        else if (!link.Route.IsConnected || link.Connection.State == OutboundState.Suspended)
        {
            Returned.AddRange(peer.OverflowQueue.Take(static _ => true));
            link.Drop(UndeliveredReason.GaveUp);
        }
        else if (!peer.HasWaiting && link.Connection.IsDrained && !link.Turn.IsEnding)
        {
            _ = link.Close(CloseReason.Requested);
        }
        else
        {
            link.Connection.RequestImmediateAck();
        }
    }

    /// <summary>The peer has retired.</summary>
    public void OnRetired()
    {
        claimant.Leave(peer);
        if (_successor is { } successor)
            successor.Wake();
        else if (!local.IsShutDown)
            Watches.TellWatchers();
    }
}
