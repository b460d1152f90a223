using System.Buffers;
using System.Diagnostics;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// A message that a lane has read and not delivered. One thread deserializes it, and the lane's thread does the rest.
/// </summary>
internal sealed record PendingMessage(InboundPart Recipient, InboundPart? Sender, InboundPart Type, ArraySegment<byte> Payload)
{
    private volatile bool _isDeserialized = Type.IsBytes;

    /// <summary>Reads the payload, whose array is then rented; null: the payload is a whole array of its own.</summary>
    private IPayloadReader? Reader { get; init; }

    /// <summary>How much memory the payload needs in addition to the lane's buffers.</summary>
    public int Copied { get; init; }

    /// <summary>Whether only the lane's thread deserializes it, in its node's turn. Its array isn't rented.</summary>
    public bool NeedsTurn { get; init; }

    /// <summary>Of those that are read ahead, only one that needs the turn may concern a checkpoint.</summary>
    public WireRecordKind Kind { get; init; } = WireRecordKind.Message;

    public ulong Checkpoint { get; init; }

    /// <summary>The trace that it continues; null: none.</summary>
    public MessageTrace? Trace { get; init; }

    /// <summary>How long its deserialization should take, in ticks of <see cref="Stopwatch"/>.</summary>
    public long Expected { get; } = Type.IsBytes ? 0 : Type.Cost.Expected;

    /// <summary>The buffers to release when it is delivered, in bytes.</summary>
    public long Buffers { get; set; }

    /// <summary>Whether the following properties have their values.</summary>
    public bool IsDeserialized => _isDeserialized;

    public object? Message { get; private set; } = Type.IsBytes ? Payload.Array : null;

    /// <summary>Why the message can't be deserialized; null if it can.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>How long it took, in ticks of <see cref="Stopwatch"/>.</summary>
    public long Elapsed { get; private set; }

    /// <summary>
    /// Copies a payload from the lane's buffer. A new array is slower, because its memory isn't in the processor's cache.
    /// </summary>
    public static PendingMessage Copy(in MessageParts parts, ReadOnlySpan<byte> payload)
    {
        if (parts.Type.Reader is not { } reader)
            return new(parts.Recipient, parts.Sender, parts.Type, Payloads.Copy(payload)) { Copied = payload.Length };
        var rented = ArrayPool<byte>.Shared.Rent(payload.Length);
        payload.CopyTo(rented);
        return Rented(parts, new(rented, 0, payload.Length), reader, copied: rented.Length);
    }

    /// <summary>Takes over a rented array.</summary>
    public static PendingMessage Rented(
        in MessageParts parts, ArraySegment<byte> payload, IPayloadReader reader, int copied = 0) =>
        new(parts.Recipient, parts.Sender, parts.Type, payload) { Reader = reader, Copied = copied };

    /// <summary>Called once, when the message is delivered or reported.</summary>
    public void Release()
    {
        if (Reader is not null)
            ArrayPool<byte>.Shared.Return(Payload.Array!);
    }

    public void Deserialize(Delivery delivery)
    {
        var started = Stopwatch.GetTimestamp();
        try
        {
            Message = Reader is null ? delivery.Deserialize(Type, Payload.Array!) : Reader.Read(Payload);
        }
        catch (Exception e)
        {
            // It is reported when it is this message's turn.
            Failure = e;
        }
        Elapsed = Stopwatch.GetTimestamp() - started;
        _isDeserialized = true;
    }
}
