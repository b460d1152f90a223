using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Limits the memory of the messages for one peer. The limit covers the send queues, too, but only those outside are counted
/// here. System messages are only counted, by the sender's turn. Thread-safe.
/// </summary>
internal sealed class WaitingMessages(
    LocalNode local, KnownPeer peer, WaitingMemory memory, StoredMessages stored, DeadLetterLog deadLetters)
{
    // The size of an object isn't known. So records only keep theirs while less than this part of each limit is in use.
    private const int PartWithObjects = 64;

    private long _bytes;
    private long _shortBytes;
    private int _unpublished;
    private volatile bool _isSilent;
    private volatile bool _hasObjects;
    private volatile bool _confirmsBacklog;

    // What the peer had confirmed when its backlog began.
    private long _confirmedBefore;

    /// <summary>What waits outside the send queues.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>The part of <see cref="Bytes"/> in messages for which each lane always has room.</summary>
    public long ShortBytes => Volatile.Read(ref _shortBytes);

    /// <summary><see cref="Bytes"/> with the send queues.</summary>
    public long AllBytes => Bytes + (peer.Snapshot.Link?.Connection.AllQueuedBytes ?? 0);

    /// <summary>Whether messages were given up whose dead letters aren't published yet. The limits still count them.</summary>
    public bool HasDeadLetters => Volatile.Read(ref _unpublished) > 0;

    /// <summary>Whether the peer takes no messages. The sender's turn sets it.</summary>
    public bool IsSilent
    {
        get => _isSilent;
        set
        {
            if (value == _isSilent)
                return;
            memory.SetSilent(this, value);
            _isSilent = value;
        }
    }

    public WaitingObjects Objects { get; } = new();

    /// <summary>
    /// Whether the peer is connected, no answer is overdue, and it has begun to confirm its backlog, if it has one.
    /// </summary>
    public bool TakesMessages => !IsSilent && peer.Snapshot.Answers && (_confirmsBacklog || memory.IsSmall(AllBytes));

    /// <summary>Whether the peer isn't known to be unreachable. Its answer may be overdue.</summary>
    public bool MayAnswer => peer.Snapshot is { IsPortClosed: false } known && (known.Answers || known.IsFirstDial);

    /// <summary>A limit that the user has set counts all that waits, so it allows no objects.</summary>
    public bool MayHaveObjects => MayAnswer && !HasOwnLimit && !peer.Snapshot.UsesAkkaRemote;

    /// <summary>Whether the objects that wait may stay. Otherwise, each one must fit into the budget.</summary>
    public bool KeepsObjects =>
        Objects.AreKept && MayHaveObjects && !(IsSilent && memory.IsCrowded && memory.IsNextToGiveWay(this));

    /// <summary>Whether giving up what waits outside the send queues would help other peers.</summary>
    public bool HasMuch => !memory.IsSmall(Bytes) || _hasObjects;

    // Otherwise, the node's limit is stricter, and knows which messages share an array.
    private bool HasOwnLimit => Limit < memory.Budget.Limit;

    private long Limit { get; } = local.Settings.OverflowQueue;

    /// <summary>For a message that isn't sent, because an allocation has failed.</summary>
    public static Rejection NoMemory(Exception cause) => new(UnsentReason.QueueFull, "this process has run out of memory", cause);

    /// <summary>For a message that its connection refuses for good.</summary>
    public static Rejection TooLargeFor(PeerSnapshot known, in OutboundWireRecord record)
    {
        var size = record.Payload?.Length ?? 0;
        var largest = known.Link!.Connection.MaximumMessage(LaneIds.FirstOrdinary);
        if (size + record.PartsLength <= largest)
            return Rejection.TooLarge;
        return Rejection.TooLarge with
        {
            Text = $"{size} bytes exceed what its node accepts, {largest} bytes with the header. That is the node's "
                + "actor-udp.maximum-message-size, or a quarter of its memory",
        };
    }

    /// <summary>Whether a message is well within all limits, so that it needs no <see cref="TryReserve"/>.</summary>
    public bool HasRoomFor(int size, OutboundConnection connection) =>
        Bytes + connection.Memory.Bytes + size <= Limit && memory.Budget.HasRoomFor(size);

    /// <summary>Returns a record that shares its payload with the last one that began to wait, if they are equal.</summary>
    public OutboundWireRecord Share(in OutboundWireRecord record)
    {
        // The application may use its own array again when that message has arrived.
        if (!Counts(record) || ReferenceEquals(record.Message, record.Payload))
            return record;
        return record with { Payload = memory.Budget.Shared.Reuse(record.Payload) };
    }

    /// <param name="record">A record that begins to wait.</param>
    /// <param name="isForced">Whether it waits whatever the limits are.</param>
    /// <returns>Why it can't wait; null if it can.</returns>
    public Rejection? TryReserve(in OutboundWireRecord record, bool isForced)
    {
        if (!Counts(record))
            return null;
        var size = record.Size;
        if (!isForced && ExceedsOwnLimit(size))
        {
            var text = $"{SettingUnits.Format(Limit)} of messages already wait for this node (actor-udp.send-queue.overflow)";
            return new(UnsentReason.QueueFull, HasDeadLetters ? $"{text}, or for the subscribers to dead letters" : text);
        }
        if (memory.TryReserve(record, this, isForced) is { } refusal)
            return refusal;
        Count(size, sign: 1);
        return null;
    }

    /// <summary>Returns why one more object can't wait behind the others; null if it can.</summary>
    public Rejection? RefusalOfObject() => peer.Snapshot.UsesAkkaRemote || memory.HasHeapFor(this, size: 0)
        ? null
        : new(UnsentReason.QueueFull, "too many messages already wait for this node, and this process's memory is nearly full");

    /// <summary>
    /// Called in each turn of the sender. A peer that has stopped needs a while to become silent, but confirms nothing.
    /// </summary>
    public void NoteConfirmed(OutboundConnection connection)
    {
        var confirmed = connection.Transfer.Delivered;
        if (connection.IsDrained)
            _confirmedBefore = confirmed;
        _confirmsBacklog = confirmed != _confirmedBefore;
    }

    /// <summary>The sender's turn has moved what it could.</summary>
    /// <param name="hasRecords">Whether the overflow queue still has messages.</param>
    /// <param name="hasObjects">Whether messages wait that aren't serialized yet.</param>
    public void EndTurn(bool hasRecords, bool hasObjects)
    {
        if (!Objects.AreKept)
            return;
        _hasObjects = hasObjects;
        if (!hasRecords && !hasObjects)
            memory.OnDrained(this);
        Objects.Resume();
    }

    /// <summary>A record no longer waits.</summary>
    public void Release(in OutboundWireRecord record)
    {
        if (!Counts(record))
            return;
        Count(record.Size, sign: -1);
        memory.Release(record);
    }

    /// <summary>Returns a reserved record as it waits. In a long backlog, it only keeps the bytes of its message.</summary>
    public OutboundWireRecord Shrink(in OutboundWireRecord record, int lane)
    {
        var known = peer.Snapshot;
        if (known.UsesAkkaRemote || lane == LaneIds.Control)
            return record;
        var own = known.IsPortClosed ? local.Limits.ForClosedPorts : Limit;
        var isShort = Bytes <= own / PartWithObjects && memory.Bytes <= memory.Budget.Limit / PartWithObjects;
        return isShort || record.IsOverheadOn(lane) ? record : StoredMessages.Store(record);
    }

    /// <summary>Returns a record with the object of its message. It calls a serializer.</summary>
    /// <returns>A record without a payload if the message has become a dead letter.</returns>
    public OutboundWireRecord Restore(in OutboundWireRecord record)
    {
        if (stored.TryRestore(record, out var message) is not { } failure)
            return record with { Message = message };
        local.Counters.Count(UnsentReason.NotSerializable);
        Publish(message, record, Rejection.NotSerializable(failure));
        return new() { Kind = WireRecordKind.Message };
    }

    /// <summary>
    /// Publishes dead letters for waiting records, on another thread and in this order. Each message keeps its share of the
    /// limits until then, because subscribers may be slow.
    /// </summary>
    public void GiveUp(List<Waiting<OutboundWireRecord>> records, Rejection why)
    {
        records.RemoveAll(waiting => waiting.Message is not { HasMessage: true, Payload: not null });
        if (records.Count == 0)
            return;
        records.ForEach(_ => local.Counters.Count(why.Reason));
        if (local.IsShutDown)
            deadLetters.OnLeft(peer.Address, records.Count(waiting => !waiting.Message.IsOverheadOn(waiting.Lane)));
        memory.AddGivenUp(records.Sum(waiting => CountedSize(waiting.Message)));
        Interlocked.Increment(ref _unpublished);
        local.Services.Events.RunAlways(() =>
        {
            for (var i = 0; i < records.Count; i++)
            {
                var record = records[i].Message;
                records[i] = default;
                stored.TryRestore(record, out var message);
                Publish(message, record, why);
                Release(record);
                memory.AddGivenUp(-CountedSize(record));
            }

            if (IsSilent)
                memory.OnGivenWay();

            // The peer may be forgotten now.
            if (Interlocked.Decrement(ref _unpublished) == 0)
                peer.Wake();
        });
    }

    /// <summary>Gives the peer's sender a turn.</summary>
    public void Wake() => peer.Wake();

    // Each message has at most one marker or latch for each lane.
    private static bool Counts(in OutboundWireRecord record) =>
        record is { HasMessage: true, IsSystem: false, Payload: not null };

    private static long CountedSize(in OutboundWireRecord record) => Counts(record) ? record.Size : 0;

    private void Count(long size, int sign)
    {
        Interlocked.Add(ref _bytes, sign * size);
        if (size <= ByteLog.LeastCapacity)
            Interlocked.Add(ref _shortBytes, sign * size);
    }

    private bool ExceedsOwnLimit(long size)
    {
        if (!HasOwnLimit)
            return false;

        // The memory of the send queues is known at once, and is never less than their messages.
        var known = peer.Snapshot;
        if (Bytes + (known.Link?.Connection.Memory.Bytes ?? 0) + size <= Limit)
            return false;
        var own = AllBytes;
        if (!known.Responds || IsSilent)
            return own + size > Limit;

        // A peer that answers gets at least one full send queue, and a single message of any size.
        var oneQueue = local.Settings.OrdinarySendQueue;
        var isSingle = size > Limit && own < oneQueue;
        return !isSingle && own + size > Math.Max(Limit, oneQueue);
    }

    private void Publish(object message, in OutboundWireRecord record, Rejection why)
    {
        try
        {
            deadLetters.Publish(message, record.Sender, record.Recipient, why);
        }
        catch (Exception)
        {
            // A subscriber that isn't an actor has failed. The other messages must still be published.
        }
    }
}
