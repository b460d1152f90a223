using ActorUdp.Remote;
using ActorUdp.Remote.Messages;

namespace ActorUdp.Specs;

internal static class Recipients
{
    extension(UdpActorRef recipient)
    {
        /// <summary>The peer that would get the next message.</summary>
        public RemotePeer Peer => ((IWiredProvider)recipient.Provider).Wiring.Ways.PeerOf(recipient);
    }
}
