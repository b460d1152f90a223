using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// The length before each message in a log, a <see cref="VarInt"/>. Its first byte is never 0, because 0 marks a record that is
/// not committed yet. The length of an empty message is therefore encoded in two bytes.
/// </summary>
internal static class RecordHeader
{
    /// <summary>The size of the longest one in bytes.</summary>
    public const int MaximumLength = VarInt.MaximumLength;

    private const int TwoBytes = 0x40;
    private const int FourBytes = 0x80;
    private const byte EightBytes = 0xC0;

    public static int LengthFor(int payload) => payload == 0 ? 2 : VarInt.Length((ulong)payload);

    public static byte FirstByte(int header, int payload) => header switch
    {
        1 => (byte)payload,
        2 => (byte)(TwoBytes | (payload >> 8)),
        4 => (byte)(FourBytes | (payload >> 24)),
        _ => EightBytes,
    };

    /// <summary>Writes all bytes of the header except for the first.</summary>
    public static void WriteAfterFirstByte(Span<byte> record, int header, int payload)
    {
        var rest = (ulong)payload;
        for (var i = header - 1; i > 0; i--, rest >>= 8)
            record[i] = (byte)rest;
    }

    /// <summary>Writes a record except for its first byte.</summary>
    /// <param name="record">The record.</param>
    /// <param name="header">The size of the header in bytes.</param>
    /// <param name="payload">The size of the message in bytes.</param>
    /// <param name="head">The first part of the message.</param>
    /// <param name="body">The second part, or empty if it isn't in the record.</param>
    public static void WriteRecordAfterFirstByte(
        Span<byte> record, int header, int payload, ReadOnlySpan<byte> head, ReadOnlySpan<byte> body)
    {
        WriteAfterFirstByte(record, header, payload);
        head.CopyTo(record[header..]);
        body.CopyTo(record[(header + head.Length)..]);
    }

    /// <summary>Reads the header of a committed record.</summary>
    /// <param name="record">The record, from its first byte.</param>
    /// <param name="header">The size of the header in bytes.</param>
    /// <returns>The size of the message in bytes.</returns>
    public static int Read(ReadOnlySpan<byte> record, out int header)
    {
        var first = record[0];
        if (first < TwoBytes)
        {
            header = 1;
            return first;
        }
        var isComplete = VarInt.TryRead(record, out var payload, out header);
        Invariant.Check(isComplete, "a committed record has a complete header");
        return (int)payload;
    }
}
