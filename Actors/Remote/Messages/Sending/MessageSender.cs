using System.Runtime.CompilerServices;
using Google.Protobuf;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Passes a message through the stages of sending. Each stage has one job, and owns the state for it. Thread-safe.
/// </summary>
/// <remarks>
/// <para>
/// <b>A message can wait</b> in three places. In the <see cref="PeerMailbox"/>, it is an object that waits for a thread (step 2).
/// In the peer's <see cref="OverflowQueue"/>, it waits for a process, for room or for its format (step 6). There it is an object
/// or bytes, as <see cref="WaitingMessages"/> decides. In the connection's send queue, its bytes wait for the network. One for a
/// node without ActorUdp can wait in <see cref="AkkaCalls"/> and in Akka instead. Only a test's throttle, and fast failover's
/// hand-over of a singleton, hold a message before it gets here.
/// </para>
/// <para>
/// <b>Messages to one actor keep their order</b>, because they have one queue in the mailbox, and one lane. No message skips a
/// queue in which an earlier one waits. Steps 2 and 5 add the order between shards and lanes. Waiting messages move to another
/// connection under the peer's <see cref="RemotePeer.RedirectLock"/>, before new ones go there.
/// </para>
/// </remarks>
internal sealed class MessageSender(
    LocalNode local, WayChooser ways, MessageEncoder encoder, TurnEncoder inTurn, PeerQueues queues, DeadLetterLog deadLetters)
{
    private readonly LaneOrder _lanes = new(local, queues);

    /// <summary>Null if they are off, and until the transport has started.</summary>
    public IStatistics? Statistics { get; set; }

    public void Send(object message, IActorRef? sender, UdpActorRef recipient)
    {
        try
        {
            // 1. Find the process: at its address, or over the connection that it has opened.
            Continue(ways.PeerOf(recipient), message, sender, recipient);
        }
        catch (OutOfMemoryException e)
        {
            deadLetters.Reject(message, sender, recipient, WaitingMessages.NoMemory(e));
        }
    }

    public PeerWriter WriterOf(SerializerTurn turn) =>
        (PeerWriter)(turn.Mailbox.Writer ?? turn.Mailbox.KeepWriter(new PeerWriter(local, turn, deadLetters, this)));

    /// <summary>Continues with a message that has waited in step 2. Its peer may have been replaced meanwhile.</summary>
    public void WriteWaiting(in Outgoing outgoing) => Write(ways.PeerOf(outgoing.Recipient), outgoing);

    /// <summary>Sends a message whose peer is known.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Continue(RemotePeer peer, object message, IActorRef? sender, UdpActorRef recipient)
    {
        var outgoing = inTurn.Describe(message, sender, recipient, recipient.SequenceFor(message, sender));
        if (outgoing.Sequence.Entity is not null)
            Statistics?.OnForwarding(outgoing.Sequence, sender);

        // 2. This thread writes the message if nothing speaks against that. Otherwise, the peer's writer does.
        var mustWait = PeerWriter.IsLeftToWriter(peer, outgoing);
        var mayWait = mustWait || peer.Turn.Mailbox.MayPrecede(outgoing);
        if (!mayWait || !WriterOf(peer.Turn).TryAdd(outgoing, mustWait))
            Write(peer, outgoing);
    }

    private void Write(RemotePeer peer, in Outgoing outgoing)
    {
        // 3. A node without ActorUdp gets the message through Akka's own remoting, which serializes it.
        if (peer.Snapshot.UsesAkkaRemote && queues.TryPassToAkka(peer, outgoing))
        {
            Statistics?.OnSerialized(outgoing, size: 0);
            return;
        }

        // 4. Encode it, unless it can wait as an object. A small message that needs no more steps goes straight into the
        //    send queue.
        var (message, sender, recipient, sequence) = outgoing;
        var isOnSideLane = _lanes.IsOnSideLane(peer, sequence);
        var waiting = peer.OverflowQueue.TryKeepObject(message, outgoing.Lane);
        var direct = isOnSideLane || waiting is not null ? null : DirectLane.For(peer, outgoing);
        if (message is IBufferMessage protobuf && direct is { } open
            && encoder.TrySendProtobuf(protobuf, outgoing.Serializer, sender, recipient, open, out var length))
        {
            Statistics?.OnSerialized(outgoing, length);
            return;
        }
        EncodeAndQueue(peer, outgoing, direct, waiting, isOnSideLane);
    }

    // A method of its own, so that a message without a record needn't clear the stack for several of them.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private void EncodeAndQueue(
        RemotePeer peer, in Outgoing outgoing, DirectLane? direct, WaitingObject? waiting, bool isOnSideLane)
    {
        var (message, sender, recipient, sequence) = outgoing;
        OutboundWireRecord record;
        if (waiting is not null)
        {
            waiting = waiting with { Statistics = Statistics, Sequence = sequence };
            record = OutboundWireRecord.OfObject(message, sender, recipient, waiting);
        }
        else if (!inTurn.TryEncode(outgoing, peer, direct, Statistics, out record))
        {
            return;
        }

        // 5. Keep the order between lanes, if the message concerns several.
        // 6. Queue it, on the connection if the way is free, and in the overflow queue otherwise.
        var refusal = LaneOrder.Concerns(record, sequence, isOnSideLane)
            ? _lanes.Send(peer, record, sequence, outgoing.Lane)
            : queues.Queue(peer, record, outgoing.Lane);
        if (refusal is { } why)
            deadLetters.Reject(message, sender, recipient, why);
    }
}
