using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Decides whether a message in a peer's overflow queue is an object or bytes, and limits their memory. Thread-safe.
/// </summary>
/// <remarks>
/// <list type="bullet">
/// <item><b>For a peer that confirms its backlog</b>, only a small part is bytes. The rest are objects, and don't count.</item>
/// <item>
/// <b>For any other peer</b>, each message counts towards the budget. It is an object if its process or its format isn't known
/// yet. It is also one in the last part of the budget, because objects may share their parts. Otherwise, it is bytes.
/// </item>
/// </list>
/// The limits cover the send queues, too, but only what is outside is counted here. The sender's turn counts system messages.
/// </remarks>
internal sealed class WaitingMessages(
    LocalNode local, KnownPeer peer, WaitingMemory memory, StoredMessages stored, DeadLetterLog deadLetters)
{
    // An object may be many times as large as its bytes. So records only keep theirs below this part of each limit.
    private const int PartWithObjects = 64;

    private static readonly WaitingObject _uncounted = new();

    // The parts of the objects that count. It keeps them alive, so it ends when one of them leaves.
    private volatile ObjectSizes? _sizes;
    private long _bytes;
    private long _shortBytes;
    private int _unpublished;
    private volatile bool _isSilent;
    private int _objects;
    private volatile bool _confirmsBacklog;

    // What the peer had confirmed when its send queues were last empty, and when nothing last waited before them.
    private long _confirmedBefore;
    private long _emptyAt;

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

    /// <summary>When the peer was last heard, in nanoseconds.</summary>
    public long HeardAt => peer.Snapshot.Link?.Connection.Heard.At.Value ?? PeerSnapshot.Never;

    /// <summary>How many messages are objects.</summary>
    public int Objects => Volatile.Read(ref _objects);

    /// <summary>Whether waiting objects may be serialized although earlier bytes still wait.</summary>
    public bool HasRoomForBytes => memory.Budget.Admits(0);

    /// <summary>Whether the send queues have little left to send.</summary>
    public bool IsNearlyDrained => memory.IsSmall(AllBytes - Bytes);

    /// <summary>Whether the peer isn't known to be unreachable. Its answer may be overdue.</summary>
    public bool MayAnswer => peer.Snapshot is { IsPortClosed: false } known && (known.Answers || known.IsFirstDial);

    private bool ConfirmsBacklog => _confirmsBacklog && !IsSilent && peer.Snapshot.Answers;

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
        Bytes + connection.Memory.Bytes + size <= Limit && memory.Budget.HasRoomFor(size) && !NeedsAnswer(size);

    /// <summary>
    /// Whether a message may only enter a send queue when its peer has answered. It can't be given up there, so peers that have
    /// just stopped would keep the memory that others need.
    /// </summary>
    public bool NeedsAnswer(long size) => size > ByteLog.LeastCapacity && !memory.Budget.FitsIntoQueues(size);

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
        CountObject(record, 1);
        if (!Counts(record))
            return null;
        var size = record.Size;

        // An object was admitted when its size was estimated.
        isForced |= record.AsObject is not null;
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

    /// <summary>Returns null if a message must be serialized now.</summary>
    /// <param name="message">The message.</param>
    /// <param name="isBackedUp">Whether messages wait before the send queue of its lane.</param>
    public WaitingObject? TryKeepObject(object message, bool isBackedUp)
    {
        var known = peer.Snapshot;
        if (known.UsesAkkaRemote)
            return _uncounted;
        if (ConfirmsBacklog)
            return isBackedUp && !memory.IsSmall(Bytes) && !HasOwnLimit ? _uncounted : null;
        if (known is { Incarnation: null, IsPortClosed: false } && memory.Budget.IsRoomy && !HasOwnLimit)
            return TryAddObject(message);
        return isBackedUp && memory.Budget.IsTight ? TryAvoidBytes(message) : null;
    }

    /// <summary>Returns null if a message whose bytes may not fit into the budget can't wait as an object either.</summary>
    public WaitingObject? TryAvoidBytes(object message) => HasOwnLimit || !MayAnswer ? null : TryAddObject(message);

    /// <summary>Returns null if a message can't wait as an object until its format is known.</summary>
    public WaitingObject? TryAwaitFormat(object message) => IsSilent || !MayAnswer ? null : TryAddObject(message);

    /// <summary>
    /// Called in each turn of the sender. A peer that has stopped needs a while to become silent. But it confirms nothing, and
    /// isn't heard after its backlog has begun.
    /// </summary>
    public void NoteConfirmed(OutboundConnection connection, bool hasWaiting, MonotonicNanos now)
    {
        var confirmed = connection.Transfer.Delivered;
        if (connection.IsDrained)
            _confirmedBefore = confirmed;
        if (!hasWaiting)
            _emptyAt = now.Value;
        var isHeard = memory.IsSmall(Bytes) ? HeardAt > _emptyAt : connection.HasAnsweredOrAsk(_emptyAt + 1);
        _confirmsBacklog = isHeard && confirmed != _confirmedBefore;
    }

    /// <summary>A record no longer waits.</summary>
    public void Release(in OutboundWireRecord record)
    {
        CountObject(record, -1);
        if (record.AsObject is { Size: not null })
            _sizes = null;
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
        return Lose(record with { Message = message }, Rejection.NotSerializable(failure));
    }

    /// <summary>Makes a dead letter of a record that doesn't wait, and returns it without a payload.</summary>
    public OutboundWireRecord Lose(in OutboundWireRecord record, Rejection why)
    {
        local.Counters.Count(why.Reason);
        Publish(record.Message, record, why);
        return new() { Kind = record.Kind, Checkpoint = record.Checkpoint };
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
                memory.WakeSilent();

            // The peer may be forgotten now.
            if (Interlocked.Decrement(ref _unpublished) == 0)
                peer.Wake();
        });
    }

    /// <summary>Gives the peer's sender a turn.</summary>
    public void Wake() => peer.Wake();

    // Each message has at most one marker or latch for each lane.
    private static bool Counts(in OutboundWireRecord record) =>
        record is { HasMessage: true, IsSystem: false, AsObject: not { Size: null }, Payload: not null };

    private static long CountedSize(in OutboundWireRecord record) => Counts(record) ? record.Size : 0;

    private WaitingObject? TryAddObject(object message)
    {
        if (ConfirmsBacklog)
            return _uncounted;
        var sizes = _sizes ??= new();
        return sizes.TryAdd(message, memory.Budget.Limit / 2, Fits) is { } size ? new() { Size = size } : null;

        bool Fits(long bytes) => memory.Admits(bytes + OutboundWireRecord.Overhead, this);
    }

    private void CountObject(in OutboundWireRecord record, int count)
    {
        if (record.AsObject is not null)
            Interlocked.Add(ref _objects, count);
    }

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
