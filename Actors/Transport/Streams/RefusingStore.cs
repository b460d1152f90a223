
namespace ActorUdp.Streams;

/// <summary>The store of nodes that receive no streams. Without an answer, senders would wait for a long time.</summary>
internal sealed class RefusingStore : StreamStore
{
    public override ValueTask<StreamTarget> OpenAsync(StreamOffer offer, CancellationToken cancellationToken) =>
        throw new StreamRefusedException(
            StreamRefusal.NotAccepted,
            "this node receives no streams: its program doesn't call UdpTransport.ReceiveStreams, "
                + "or `actorudp node` was started without --out");
}
