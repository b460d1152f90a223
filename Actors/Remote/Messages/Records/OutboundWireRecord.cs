using ActorUdp.Messaging;
using ActorUdp.Protocol.Wire;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Messages;

/// <summary>A message to an actor of another node, or a marker, latch or barrier between such messages.</summary>
internal readonly struct OutboundWireRecord
{
    /// <summary>What a waiting record uses beside its payload, in bytes.</summary>
    public const int Overhead = 256;

    public required WireRecordKind Kind { get; init; }

    /// <summary>The checkpoint that the record belongs to. Null for <see cref="WireRecordKind.Message"/>.</summary>
    public Checkpoint? Checkpoint { get; init; }

    /// <summary>The message, or a <see cref="StoredMessage"/> if the record only keeps its bytes.</summary>
    public object Message { get; init; }

    /// <summary>The sender, which is a <see cref="TracedSender"/> if the message has a trace.</summary>
    public IActorRef? Sender { get; init; }

    public UdpActorRef Recipient { get; init; }

    /// <summary>The sender's path; null if there is none.</summary>
    public EnvelopePart? SenderPath { get; init; }

    /// <summary>Serializer and manifest.</summary>
    public EnvelopePart Type { get; init; }

    public byte[] Payload { get; init; }

    /// <summary>The compressed payload, for a node that allows it; null if there is none.</summary>
    public byte[]? Compressed { get; init; }

    /// <summary>
    /// The only process that may get the payload, because others may get messages of this type in another format; null: any.
    /// </summary>
    public Incarnation? Reader { get; init; }

    /// <summary>Set while the message isn't serialized. <see cref="Payload"/> is then empty.</summary>
    public WaitingObject? AsObject { get; init; }

    /// <summary>
    /// Whether the message is one of Akka's system messages, which must not be lost while both nodes live, or a marker for one.
    /// </summary>
    public bool IsSystem { get; init; }

    /// <summary>Whether the record contains a message.</summary>
    public bool HasMessage => Kind < WireRecordKind.Marker;

    public bool IsSystemMessage => IsSystem && HasMessage;

    /// <summary>The process that the record is for; null if its recipient only names an address.</summary>
    public PeerProcess? Process => Checkpoint?.Recipient?.Process ?? Recipient?.Process;

    /// <inheritdoc cref="UdpActorRef.AskerOf"/>
    public Asker? Asker => Message is StoredMessage { Asker: { } stored } ? stored : Recipient?.AskerOf(Message);

    /// <summary>The length of recipient, sender and type in bytes.</summary>
    public int PartsLength =>
        HasMessage ? Recipient.Encoded.Bytes.Length + (SenderPath?.Bytes.Length ?? 0) + Type.Bytes.Length : 0;

    /// <summary>The memory that the record uses while it waits. An object only counts if its size is estimated.</summary>
    public long Size => Overhead + (Payload?.Length ?? 0) + (Compressed?.Length ?? 0) + (AsObject?.Size ?? 0);

    /// <summary>Whether it has no message of the application. Reports of losses leave it out.</summary>
    public bool IsOverheadOn(int lane)
    {
        if (lane == LaneIds.Control || !HasMessage)
            return true;

        // The cheapest messages need no lookup. Only the application's are stored as bytes.
        if (ReferenceEquals(Message, Payload) || Message is string or int or long or StoredMessage)
            return false;
        return OwnMessages.Include(Message);
    }

    /// <summary>Its lane at another peer, where nothing has moved to a side lane.</summary>
    public int HomeOf(int lane)
    {
        if (!HasMessage)
            return lane;
        return Message is StoredMessage { Lane: { } stored } ? stored : Recipient.LaneFor(Message);
    }

    /// <summary>A record whose message is only serialized when it can leave.</summary>
    public static OutboundWireRecord OfObject(object message, IActorRef? sender, UdpActorRef recipient, WaitingObject waiting) =>
        new()
        {
            Kind = WireRecordKind.Message,
            Message = message,
            Sender = sender,
            Recipient = recipient,
            Payload = [],
            AsObject = waiting,
            IsSystem = message is ISystemMessage,
        };
}

/// <summary>What is known about a message that waits as an object.</summary>
internal sealed record WaitingObject
{
    /// <summary>The estimated bytes that it adds to the earlier objects for its node; null: it doesn't count.</summary>
    public long? Size { get; init; }

    /// <summary>Says whether a process has said which format it accepts for it; null: no question is open.</summary>
    public Func<Incarnation, bool>? IsFormatKnown { get; init; }

    /// <summary>Counts it when its size is known; null: nothing does.</summary>
    public IStatistics? Statistics { get; init; }

    public Sequence Sequence { get; init; }
}

/// <summary>Stands for the object of a waiting message, which can be created again from the payload.</summary>
/// <param name="Lane">The lane of a selection; null: that of the recipient.</param>
/// <param name="Asker">The asker of a selection; null: that of the recipient.</param>
internal sealed record StoredMessage(int? Lane = null, Asker? Asker = null)
{
    /// <summary>For all messages but selections.</summary>
    public static readonly StoredMessage Ordinary = new();
}

/// <summary>
/// A message that concerns several lanes, and its markers or latches on the other lanes. They are useful only on the same
/// connection: a receiver must not wait for what was lost with an earlier one. Owned by the sender's turn. The two parts of a
/// barrier may be queued by different threads, one after the other.
/// </summary>
internal sealed class Checkpoint
{
    private ulong _epoch;

    // Whether some part isn't on the same connection as the others.
    private bool _isSplit;

    /// <summary>From 1; 0 until the sender has the first part.</summary>
    public ulong Number { get; set; }

    /// <summary>For a barrier: the lane of its first part, which the second one waits for.</summary>
    public int Lane { get; init; }

    /// <summary>That of the message. Its markers and latches go where the message goes.</summary>
    public UdpActorRef? Recipient { get; init; }

    /// <summary>Whether the first part was queued on a connection.</summary>
    public bool IsQueued => Volatile.Read(ref _epoch) != 0;

    /// <summary>A part was queued on a connection.</summary>
    public void OnQueued(ulong epoch)
    {
        _isSplit = !IsValidOn(epoch);
        Volatile.Write(ref _epoch, epoch);
    }

    /// <summary>The message isn't sent, so no lane may wait for it.</summary>
    public void Cancel() => _isSplit = true;

    /// <summary>Whether no part was queued on another connection.</summary>
    public bool IsValidOn(ulong epoch) => !_isSplit && (_epoch == 0 || _epoch == epoch);
}

/// <summary>Numbers the checkpoints for all peers, because two addresses may mean the same node. Thread-safe.</summary>
internal sealed class CheckpointNumbers
{
    private ulong _last;

    public ulong Next() => Interlocked.Increment(ref _last);
}
