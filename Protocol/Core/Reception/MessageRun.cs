using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>Messages that follow each other in the receive buffer. The last one may be incomplete.</summary>
/// <param name="records">The messages, each after its length.</param>
/// <param name="maximumMessage">The largest message that is allowed. The run ends before a larger one.</param>
internal ref struct MessageRun(ReadOnlySpan<byte> records, int maximumMessage)
{
    private readonly ReadOnlySpan<byte> _records = records;

    /// <summary>The size of the messages that were returned, with their lengths.</summary>
    public int Position { get; private set; }

    /// <summary>The messages from the first one to a <see cref="Position"/>, each after its length.</summary>
    public readonly ReadOnlySpan<byte> Until(int position) => _records[..position];

    /// <summary>Returns the next whole message.</summary>
    public bool TryNext(out ReadOnlySpan<byte> message)
    {
        var rest = _records[Position..];
        if (!VarInt.TryRead(rest, out var length, out var header)
            || length > (ulong)Math.Min(rest.Length - header, maximumMessage))
        {
            message = default;
            return false;
        }
        message = rest.Slice(header, (int)length);
        Position += header + (int)length;
        return true;
    }
}
