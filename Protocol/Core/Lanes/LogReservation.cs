namespace ActorUdp.Protocol;

/// <summary>
/// Reserved space for one record of a <see cref="ByteLog"/>. The thread that reserved it fills it and then commits it once.
/// </summary>
/// <param name="record">The space, without the borrowed part of the message.</param>
/// <param name="headerLength">The size of the record header in bytes.</param>
/// <param name="payload">The size of the message in bytes.</param>
/// <param name="crossedHighWatermark">Whether this message raises the log to its high watermark.</param>
internal readonly ref struct LogReservation(Span<byte> record, int headerLength, int payload, bool crossedHighWatermark)
{
    public bool CrossedHighWatermark { get; } = crossedHighWatermark;

    private Span<byte> Record { get; } = record;

    /// <summary>Writes the record except for its first byte.</summary>
    /// <param name="head">The first part of the message.</param>
    /// <param name="body">The second part, or empty if it is borrowed.</param>
    public void Fill(ReadOnlySpan<byte> head, ReadOnlySpan<byte> body) =>
        RecordHeader.WriteRecordAfterFirstByte(Record, headerLength, payload, head, body);

    /// <summary>Makes the record readable as soon as all records before it are committed.</summary>
    public void Commit() => Volatile.Write(ref Record[0], RecordHeader.FirstByte(headerLength, payload));
}
