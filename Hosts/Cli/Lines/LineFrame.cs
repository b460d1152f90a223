using System.Buffers.Binary;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Cli.Lines;

/// <summary>The type of a <see cref="LineFrame"/>.</summary>
internal enum LineFrameKind : byte
{
    /// <summary>From the sender: a stream of lines begins. Without this frame, the node doesn't know the stream.</summary>
    Begin = 1,

    /// <summary>From the sender: the line with this number, counted from 1.</summary>
    Line = 2,

    /// <summary>
    /// From the sender: the stream has ended, because all lines are confirmed or the sender has given up. The node removes it.
    /// </summary>
    End = 3,

    /// <summary>From the sender: a request for a confirmation, because the node has been silent.</summary>
    Query = 4,

    /// <summary>From the node: all lines up to this number were printed and flushed.</summary>
    Confirm = 5,

    /// <summary>From the node: the stream is unknown, because the node has restarted since the stream began.</summary>
    Unknown = 6,

    /// <summary>From the node: the lines are refused. The text contains the reason.</summary>
    Refuse = 7,
}

/// <summary>
/// A frame of the line protocol: type (one byte), random ID of the stream (u64), number (u64), and the bytes of the line.
/// <see cref="LineFrameKind.Refuse"/> has UTF-8 text instead of a line. Numbers are little-endian. They reveal lost lines: a node
/// only prints the line that follows the previous one. After a restart, a node doesn't continue earlier streams.
/// </summary>
internal readonly record struct LineFrame(LineFrameKind Kind, ulong Stream, ulong Number, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>The number of bytes before the line.</summary>
    public const int HeaderLength = 1 + sizeof(ulong) + sizeof(ulong);

    public static void WriteHeader(Span<byte> target, LineFrameKind kind, ulong stream, ulong number)
    {
        target[0] = (byte)kind;
        BinaryPrimitives.WriteUInt64LittleEndian(target[1..], stream);
        BinaryPrimitives.WriteUInt64LittleEndian(target[9..], number);
    }

    public static byte[] Encode(LineFrameKind kind, ulong stream, ulong number, ReadOnlySpan<byte> bytes = default)
    {
        var frame = new byte[HeaderLength + bytes.Length];
        WriteHeader(frame, kind, stream, number);
        bytes.CopyTo(frame.AsSpan(HeaderLength));
        return frame;
    }

    /// <summary>
    /// Reads a frame. Returns false if the message isn't one. <see cref="Bytes"/> is a part of <paramref name="message"/>, not a
    /// copy.
    /// </summary>
    public static bool TryDecode(ReadOnlyMemory<byte> message, out LineFrame frame)
    {
        var reader = new SpanReader(message.Span);
        (var kind, var stream, var number) = ((LineFrameKind)reader.ReadByte(), reader.ReadUInt64(), reader.ReadUInt64());
        if (reader.Failed || kind is < LineFrameKind.Begin or > LineFrameKind.Refuse)
        {
            frame = default;
            return false;
        }
        frame = new LineFrame(kind, stream, number, message[HeaderLength..]);
        return true;
    }
}
