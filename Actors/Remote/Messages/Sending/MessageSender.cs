using System.Runtime.CompilerServices;
using ActorUdp.Messaging;
using Google.Protobuf;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Passes a message through the stages of sending. Each stage has one job, and owns the state for it. Thread-safe.
/// </summary>
/// <remarks>
/// <para>
/// <b>A message can wait</b> in the queue of its shard, for a serializer (step 2); in the peer's overflow queue, for a connection,
/// for room or for its format (step 6); and in the connection's send queue, for the network. One for a node without ActorUdp can
/// wait in <see cref="AkkaCalls"/> and in Akka instead. Only a test's throttle, and fast failover's hand-over of a singleton, hold a
/// message before it gets here.
/// </para>
/// <para>
/// <b>Messages to one actor keep their order</b>, because they have one lane, and each queue has an order for each lane. No message
/// skips a queue in which an earlier one of its lane or shard waits. Steps 2 and 5 add the order between shards and lanes. Waiting
/// messages move to another connection under the peer's <see cref="RemotePeer.RedirectLock"/>, before new ones go there.
/// </para>
/// </remarks>
internal sealed class MessageSender
{
    private readonly WayChooser _ways;
    private readonly MessageEncoder _encoder;
    private readonly LaneOrder _lanes;
    private readonly PeerQueues _queues;
    private readonly DeadLetterLog _deadLetters;

    public MessageSender(LocalNode local, WayChooser ways, MessageEncoder encoder, PeerQueues queues, DeadLetterLog deadLetters)
    {
        _ways = ways;
        Shards = new(local, deadLetters, this);
        _encoder = encoder;
        _lanes = new(local, queues);
        _queues = queues;
        _deadLetters = deadLetters;
    }

    public ShardOrder Shards { get; }

    /// <summary>Null if they are off, and until the transport has started.</summary>
    public IStatistics? Statistics { get; set; }

    public void Send(object message, IActorRef? sender, UdpActorRef recipient)
    {
        // 1. Find the process: at its address, or over the connection that it has opened.
        var peer = _ways.PeerOf(recipient);
        var outgoing = new Outgoing(message, sender, recipient, recipient.SequenceFor(message, sender));
        if (outgoing.Sequence.Entity is not null)
            Statistics?.OnForwarding(outgoing.Sequence, sender);

        // 2. Keep the order of shards. Another thread continues with what they queue, so that a region needn't serialize.
        ShardPlace place;
        while ((place = Shards.Add(peer, outgoing)) == ShardPlace.PeerRetired)
            peer = _ways.PeerOf(recipient);
        if (place == ShardPlace.None)
            Continue(peer, outgoing);
    }

    /// <summary>Sends a message that follows no shard any more, on this thread.</summary>
    public void Continue(RemotePeer peer, in Outgoing outgoing)
    {
        var (message, sender, recipient, sequence) = outgoing;
        var lane = recipient.LaneFor(message);

        // 3. A node without ActorUdp gets the message through Akka's own remoting, which serializes it.
        if (peer.Snapshot.IsPlain && _queues.TryPassToAkka(peer, outgoing, lane))
        {
            Statistics?.OnSerialized(outgoing, size: 0);
            return;
        }

        // 4. Encode. A small message that needs no more steps is written straight into the send queue.
        var isAside = _lanes.IsAside(peer, sequence);
        var direct = isAside ? null : DirectLane.For(peer, outgoing, lane);
        if (message is IBufferMessage protobuf && direct is { } open
            && _encoder.TrySendProtobuf(protobuf, sender, recipient, open, out var length))
        {
            Statistics?.OnSerialized(outgoing, length);
            return;
        }
        EncodeAndQueue(peer, outgoing, lane, direct, isAside);
    }

    // A method of its own, so that a message without a record needn't clear the stack for several of them.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private void EncodeAndQueue(RemotePeer peer, in Outgoing outgoing, int lane, DirectLane? direct, bool isAside)
    {
        var (message, sender, recipient, sequence) = outgoing;
        var result = _encoder.Encode(message, sender, recipient, peer, direct, out var record, out var size);
        Statistics?.OnSerialized(outgoing, size);
        if (result != EncodeResult.AsRecord)
            return;
        if (record.Payload!.Length >= PayloadCompressor.MinimumLength)
            record = _encoder.Compress(peer, record, lane);

        // 5. Keep the order between lanes, if the message concerns several.
        // 6. Queue it, on the connection if the way is free, and in the overflow queue otherwise.
        var refusal = LaneOrder.Concerns(record, sequence, isAside)
            ? _lanes.Send(peer, record, sequence, lane)
            : _queues.Queue(peer, record, lane);
        if (refusal is { } why)
            _deadLetters.Reject(message, sender, recipient, why);
    }
}
