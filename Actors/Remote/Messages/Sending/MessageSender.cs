using System.Runtime.CompilerServices;
using ActorUdp.Messaging;
using Akka.Serialization;
using Google.Protobuf;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Passes a message through the stages of sending. Each stage has one job, and owns the state for it. Thread-safe.
/// </summary>
/// <remarks>
/// <para>
/// <b>A message can wait</b> for a serializer, in the queue of its recipient or shard (step 2) and of its lane (step 3); in the
/// peer's overflow queue, for a connection, for room or for its format (step 7); and in the connection's send queue, for the
/// network. One for a node without ActorUdp can wait in <see cref="AkkaCalls"/> and in Akka instead. Only a test's throttle, and
/// fast failover's hand-over of a singleton, hold a message before it gets here.
/// </para>
/// <para>
/// <b>Messages to one actor keep their order</b>, because they have one lane, and each queue has an order for each lane. No
/// message skips a queue in which an earlier one of its lane or shard waits. Steps 2, 3 and 6 add the order between shards and
/// lanes. Waiting messages move to another connection under the peer's <see cref="RemotePeer.RedirectLock"/>, before new ones go
/// there.
/// </para>
/// </remarks>
internal sealed class MessageSender
{
    private readonly WayChooser _ways;
    private readonly MessageEncoder _encoder;
    private readonly TurnEncoder _inTurn;
    private readonly LaneOrder _lanes;
    private readonly PeerQueues _queues;
    private readonly DeadLetterLog _deadLetters;

    public MessageSender(
        LocalNode local, WayChooser ways, MessageEncoder encoder, TurnEncoder inTurn, PeerQueues queues,
        DeadLetterLog deadLetters)
    {
        _ways = ways;
        Recipients = new(local, deadLetters, this);
        Shards = new(local, deadLetters, this);
        Serializers = new(local, deadLetters, this);
        _encoder = encoder;
        _inTurn = inTurn;
        _lanes = new(local, queues);
        _queues = queues;
        _deadLetters = deadLetters;
    }

    public RecipientOrder Recipients { get; }

    public ShardOrder Shards { get; }

    public SerializerOrder Serializers { get; }

    /// <summary>Null if they are off, and until the transport has started.</summary>
    public IStatistics? Statistics { get; set; }

    public void Send(object message, IActorRef? sender, UdpActorRef recipient)
    {
        try
        {
            Begin(message, sender, recipient);
        }
        catch (OutOfMemoryException e)
        {
            _deadLetters.Reject(message, sender, recipient, WaitingMessages.NoMemory(e));
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Begin(object message, IActorRef? sender, UdpActorRef recipient)
    {
        // 1. Find the process: at its address, or over the connection that it has opened.
        var peer = _ways.PeerOf(recipient);
        var outgoing = new Outgoing(message, sender, recipient, recipient.SequenceFor(message, sender));
        if (outgoing.Sequence.Entity is not null)
            Statistics?.OnForwarding(outgoing.Sequence, sender);

        // 2. An actor that serves many needn't serialize. Another thread continues with what it queues for a recipient or shard.
        if (!Recipients.TryAdd(peer, outgoing))
            FollowShards(peer, outgoing);
    }

    /// <summary>Sends a message that has waited in the queue of its recipient.</summary>
    public void ContinueInOrder(in Outgoing outgoing) => FollowShards(_ways.PeerOf(outgoing.Recipient), outgoing);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void FollowShards(RemotePeer peer, in Outgoing outgoing)
    {
        ShardPlace place;
        while ((place = Shards.Add(peer, outgoing)) == ShardPlace.PeerRetired)
            peer = _ways.PeerOf(outgoing.Recipient);
        if (place == ShardPlace.None)
            Continue(peer, outgoing);
    }

    /// <summary>Sends a message that follows no shard any more.</summary>
    public void Continue(RemotePeer peer, in Outgoing outgoing)
    {
        var (message, sender, recipient, sequence) = outgoing;
        var lane = recipient.LaneFor(message);

        // 3. Only one thread at a time calls the application's serializers for a node. It continues with what is queued here.
        // A backlog beyond the budget waits here, too.
        var needsTurn = _inTurn.NeedsTurn(message, recipient, lane, out var serializer);
        if (Serializers.TryAdd(peer, outgoing, lane, needsTurn))
            return;

        // 4. A node without ActorUdp gets the message through Akka's own remoting, which serializes it.
        if (peer.Snapshot.UsesAkkaRemote && TryPassToAkka(peer, outgoing, lane))
            return;

        // 5. Encode. A small message that needs no more steps is written straight into the send queue.
        var isOnSideLane = _lanes.IsOnSideLane(peer, sequence);
        var direct = isOnSideLane ? null : DirectLane.For(peer, outgoing, lane);
        if (message is IBufferMessage protobuf && direct is { } open
            && _encoder.TrySendProtobuf(protobuf, serializer, sender, recipient, open, out var length))
        {
            Statistics?.OnSerialized(outgoing, length);
            return;
        }
        EncodeAndQueue(peer, outgoing, lane, serializer, direct, isOnSideLane);
    }

    /// <summary>Sends a message that has waited in step 3, on this thread.</summary>
    public void ContinueInTurn(in Outgoing outgoing)
    {
        var (message, sender, recipient, sequence) = outgoing;
        var lane = recipient.LaneFor(message);

        // Meanwhile, the peer may have retired, or a flow may have replaced it.
        var peer = _ways.PeerOf(recipient);
        if (peer.Snapshot.UsesAkkaRemote && TryPassToAkka(peer, outgoing, lane))
            return;
        var record = _inTurn.Encode(message, sender, recipient, peer, out var size);
        Statistics?.OnSerialized(outgoing, size);
        if (record.Payload is not null)
            Queue(peer, outgoing, ref record, lane, _lanes.IsOnSideLane(peer, sequence));
        Serializers.OnQueued(peer);
    }

    private bool TryPassToAkka(RemotePeer peer, in Outgoing outgoing, int lane)
    {
        if (!_queues.TryPassToAkka(peer, outgoing, lane))
            return false;
        Statistics?.OnSerialized(outgoing, size: 0);
        return true;
    }

    // A method of its own, so that a message without a record needn't clear the stack for several of them.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private void EncodeAndQueue(
        RemotePeer peer, in Outgoing outgoing, int lane, Serializer? serializer, DirectLane? direct, bool isOnSideLane)
    {
        var (message, sender, recipient, _) = outgoing;
        var result = _encoder.Encode(message, sender, recipient, peer, direct, serializer, out var record, out var size);
        Statistics?.OnSerialized(outgoing, size);
        if (result == EncodeResult.AsRecord)
            Queue(peer, outgoing, ref record, lane, isOnSideLane);
    }

    private void Queue(RemotePeer peer, in Outgoing outgoing, ref OutboundWireRecord record, int lane, bool isOnSideLane)
    {
        var (message, sender, recipient, sequence) = outgoing;
        if (record.Payload!.Length >= PayloadCompressor.MinimumLength)
            record = _encoder.Compress(peer, record, lane);

        // 6. Keep the order between lanes, if the message concerns several.
        // 7. Queue it, on the connection if the way is free, and in the overflow queue otherwise.
        var refusal = LaneOrder.Concerns(record, sequence, isOnSideLane)
            ? _lanes.Send(peer, record, sequence, lane)
            : _queues.Queue(peer, record, lane);
        if (refusal is { } why)
            _deadLetters.Reject(message, sender, recipient, why);
    }
}
