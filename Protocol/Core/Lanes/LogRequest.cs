namespace ActorUdp.Protocol;

/// <summary>A message to append to a <see cref="ByteLog"/>. Sizes are in bytes.</summary>
internal readonly struct LogRequest(int payload, ReadOnlyMemory<byte> borrowed, ulong epoch)
{
    /// <summary>The size of the message.</summary>
    public int Payload { get; } = payload;

    /// <summary>The last part of the message, which is not copied.</summary>
    public ReadOnlyMemory<byte> Borrowed { get; } = borrowed;

    /// <summary>The required epoch, or 0 for any.</summary>
    public ulong Epoch { get; } = epoch;

    /// <inheritdoc cref="OutboundMessage.IsOverhead"/>
    public bool IsOverhead { get; init; }

    /// <inheritdoc cref="OutboundMessage.FurtherMessages"/>
    public int FurtherMessages { get; init; }

    /// <summary>The size of the record header.</summary>
    public int Header { get; } = RecordHeader.LengthFor(payload);

    /// <summary>The size of the record.</summary>
    public int Size => Header + Payload;

    /// <summary>Whether the record may share a segment with others.</summary>
    public bool IsSmall => Size <= SegmentState.MaximumSharedRecord;

    public LogReservation ReserveIn(LogSegment segment, int at, bool crossesHighWatermark) =>
        new(segment.Buffer.AsSpan(at, Size - Borrowed.Length), Header, Payload, crossesHighWatermark);
}
