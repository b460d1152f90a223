using System.Diagnostics.CodeAnalysis;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// A message between the sender and the receiver of a stream: a type byte, the ID of the stream, and fields.
/// docs/internals/wire.md describes them. <see cref="Chunk"/> isn't a record, because chunks are written and read in place. The
/// format is frozen.
/// </summary>
/// <param name="Id">
/// Chosen by the sender for each send. Only the receiver learns it, so that others can't forge its answers.
/// </param>
internal abstract record StreamFrame(Guid Id)
{
    /// <summary>The length of a SHA-256 in bytes.</summary>
    public const int HashLength = 32;

    /// <summary>The longest name in bytes of UTF-8.</summary>
    public const int MaximumName = 1_024;

    /// <summary>The longest metadata in bytes.</summary>
    public const int MaximumMetadata = 4_096;

    /// <summary>The longest explanation in bytes of UTF-8. Longer ones are truncated.</summary>
    public const int MaximumText = 1_024;

    private const int IdLength = 16;

    // The longest frame is an offer; its other fields are fixed or short.
    private const int MaximumLength = MaximumName + MaximumMetadata + 128;

    private enum Kind : byte
    {
        Offer = 1,
        Accept = 2,
        Chunk = 3,
        Progress = 4,
        Finish = 5,
        Completed = 6,
        Refuse = 7,
        Cancel = 8,
        Query = 9,
        OfferAgain = 10,
    }

    /// <summary>Encodes the frame.</summary>
    public byte[] Encode()
    {
        Span<byte> buffer = stackalloc byte[MaximumLength];
        var writer = new SpanWriter(buffer);
        writer.WriteByte((byte)KindOf(this));
        Id.TryWriteBytes(writer.Reserve(IdLength));
        switch (this)
        {
            case Offer frame:
                writer.WriteUInt32(frame.Attempt);
                frame.Content.TryWriteBytes(writer.Reserve(IdLength));
                writer.WriteUInt64((ulong)frame.Length);
                WriteText(ref writer, frame.Name, MaximumName);
                writer.WriteUInt16((ushort)frame.Metadata.Length);
                writer.WriteBytes(frame.Metadata.Span);
                break;
            case Accept frame:
                writer.WriteUInt32(frame.Attempt);
                writer.WriteUInt64((ulong)frame.Offset);
                writer.WriteUInt64((ulong)frame.Stored);
                writer.WriteUInt32(frame.Window);
                break;
            case Progress frame:
                writer.WriteUInt64((ulong)frame.Stored);
                break;
            case Finish frame:
                writer.WriteUInt64((ulong)frame.Length);
                writer.WriteBytes(frame.Hash.Span);
                break;
            case Refuse frame:
                writer.WriteByte((byte)frame.Reason);
                WriteText(ref writer, frame.Text, MaximumText);
                break;
            case Cancel frame:
                WriteText(ref writer, frame.Text, MaximumText);
                break;
            case Query frame:
                writer.WriteUInt64((ulong)frame.Sent);
                break;
        }
        return buffer[..writer.Position].ToArray();
    }

    /// <summary>Decodes a frame other than a chunk. Returns false if it is invalid.</summary>
    /// <param name="message">The message.</param>
    /// <param name="frame">The frame.</param>
    public static bool TryDecode(ReadOnlySpan<byte> message, [NotNullWhen(true)] out StreamFrame? frame)
    {
        var reader = new SpanReader(message);
        var kind = (Kind)reader.ReadByte();
        var idBytes = reader.ReadBytes(IdLength);
        var id = reader.Failed ? default : new Guid(idBytes);
        frame = kind switch
        {
            Kind.Offer => ReadOffer(id, ref reader),
            Kind.Accept => new Accept(
                id, reader.ReadUInt32(), ReadPosition(ref reader), ReadPosition(ref reader), reader.ReadUInt32()),
            Kind.Progress => new Progress(id, ReadPosition(ref reader)),
            Kind.Finish => new Finish(id, ReadPosition(ref reader), reader.ReadBytes(HashLength).ToArray()),
            Kind.Completed => new Completed(id),
            Kind.Refuse => new Refuse(id, (StreamRefusal)reader.ReadByte(), ReadText(ref reader, MaximumText)),
            Kind.Cancel => new Cancel(id, ReadText(ref reader, MaximumText)),
            Kind.Query => new Query(id, ReadPosition(ref reader)),
            Kind.OfferAgain => new OfferAgain(id),
            _ => null,
        };
        if (reader.Failed || reader.Rest.Length > 0 || frame is Refuse { Reason: 0 or > StreamRefusal.Superseded })
            frame = null;
        return frame is not null;
    }

    private static Offer ReadOffer(Guid id, ref SpanReader reader)
    {
        var attempt = reader.ReadUInt32();
        var content = reader.ReadBytes(IdLength);
        var contentId = reader.Failed ? default : new Guid(content);
        var length = (long)reader.ReadUInt64();
        var name = ReadText(ref reader, MaximumName);
        var metadata = reader.ReadUInt16();
        if (length < Offer.UnknownLength || metadata > MaximumMetadata)
            reader.Fail();
        return new Offer(id, attempt, contentId, length, name, reader.ReadBytes(metadata).ToArray());
    }

    private static long ReadPosition(ref SpanReader reader)
    {
        var position = (long)reader.ReadUInt64();
        if (position < 0)
            reader.Fail();
        return position;
    }

    private static string ReadText(ref SpanReader reader, int maximum)
    {
        var length = reader.ReadUInt16();
        var text = reader.ReadBytes(length);
        if (length > maximum || !WireText.IsValid(text))
        {
            reader.Fail();
            return "";
        }
        return WireText.Decode(text);
    }

    private static void WriteText(ref SpanWriter writer, string text, int maximum)
    {
        var length = writer.Reserve(sizeof(ushort));
        Span<byte> utf8 = stackalloc byte[maximum];
        var written = WireText.Encode(text, utf8);
        BitConverter.TryWriteBytes(length, (ushort)written);
        writer.WriteBytes(utf8[..written]);
    }

    private static Kind KindOf(StreamFrame frame) => frame switch
    {
        Offer => Kind.Offer,
        Accept => Kind.Accept,
        Progress => Kind.Progress,
        Finish => Kind.Finish,
        Completed => Kind.Completed,
        Refuse => Kind.Refuse,
        Cancel => Kind.Cancel,
        Query => Kind.Query,
        _ => Kind.OfferAgain,
    };

    /// <summary>Sender: begins a stream, or continues it after the connection was lost.</summary>
    /// <param name="Id">The stream.</param>
    /// <param name="Attempt">
    /// Counts the offers of a stream, and may have the <see cref="PublicBit"/>. The answer repeats it.
    /// </param>
    /// <param name="Content">Identifies the content, so that a new send can continue where an earlier one ended.</param>
    /// <param name="Length">The number of bytes, or <see cref="UnknownLength"/>.</param>
    /// <param name="Name">The name.</param>
    /// <param name="Metadata">Bytes for the receiving application.</param>
    public sealed record Offer(Guid Id, uint Attempt, Guid Content, long Length, string Name, ReadOnlyMemory<byte> Metadata)
        : StreamFrame(Id)
    {
        /// <summary>The content's end isn't known yet.</summary>
        public const long UnknownLength = -1;

        /// <summary>The bit of <see cref="Attempt"/> which says that everybody may read the content.</summary>
        public const uint PublicBit = 1u << 31;
    }

    /// <summary>Receiver: chunks may follow.</summary>
    /// <param name="Id">The stream.</param>
    /// <param name="Attempt">The offer that this answers.</param>
    /// <param name="Offset">The first byte to send.</param>
    /// <param name="Stored">The number of bytes that are stored.</param>
    /// <param name="Window">The number of bytes that may be sent before they are stored.</param>
    public sealed record Accept(Guid Id, uint Attempt, long Offset, long Stored, uint Window) : StreamFrame(Id);

    /// <summary>Receiver: bytes are stored, although not yet durably.</summary>
    /// <param name="Id">The stream.</param>
    /// <param name="Stored">The number of bytes from the beginning of the content.</param>
    public sealed record Progress(Guid Id, long Stored) : StreamFrame(Id);

    /// <summary>Sender: all bytes were sent.</summary>
    /// <param name="Id">The stream.</param>
    /// <param name="Length">The length of the content in bytes.</param>
    /// <param name="Hash">Its SHA-256.</param>
    public sealed record Finish(Guid Id, long Length, ReadOnlyMemory<byte> Hash) : StreamFrame(Id);

    /// <summary>Receiver: the whole content is verified and durable.</summary>
    /// <param name="Id">The stream.</param>
    public sealed record Completed(Guid Id) : StreamFrame(Id);

    /// <summary>Receiver: the stream has ended without success.</summary>
    /// <param name="Id">The stream.</param>
    /// <param name="Reason">The reason.</param>
    /// <param name="Text">The explanation, for users.</param>
    public sealed record Refuse(Guid Id, StreamRefusal Reason, string Text) : StreamFrame(Id);

    /// <summary>Sender: the stream has ended without success.</summary>
    /// <param name="Id">The stream.</param>
    /// <param name="Text">The explanation, for users.</param>
    public sealed record Cancel(Guid Id, string Text) : StreamFrame(Id);

    /// <summary>Sender: asks for an answer after silence.</summary>
    /// <param name="Id">The stream.</param>
    /// <param name="Sent">
    /// The number of bytes that were sent from the beginning of the content. 0 before the offer is accepted.
    /// </param>
    public sealed record Query(Guid Id, long Sent) : StreamFrame(Id);

    /// <summary>Receiver: the stream is unknown, or bytes are missing. The sender has to offer it again.</summary>
    /// <param name="Id">The stream.</param>
    public sealed record OfferAgain(Guid Id) : StreamFrame(Id);

    /// <summary>Bytes of the content. The header is written before them into the same buffer.</summary>
    public static class Chunk
    {
        /// <summary>The length of the header: type, stream, offset.</summary>
        public const int HeaderLength = 1 + IdLength + sizeof(ulong);

        /// <summary>Writes the header.</summary>
        /// <param name="target">At least <see cref="HeaderLength"/> bytes.</param>
        /// <param name="id">The stream.</param>
        /// <param name="offset">The position of the first byte in the content.</param>
        public static void WriteHeader(Span<byte> target, Guid id, long offset)
        {
            var writer = new SpanWriter(target);
            writer.WriteByte((byte)Kind.Chunk);
            id.TryWriteBytes(writer.Reserve(IdLength));
            writer.WriteUInt64((ulong)offset);
        }

        /// <summary>Reads a chunk without copying it. Returns false if the message is another frame or invalid.</summary>
        /// <param name="message">The message.</param>
        /// <param name="id">The stream.</param>
        /// <param name="offset">The position of the first byte in the content.</param>
        /// <param name="bytes">The bytes.</param>
        public static bool TryRead(ReadOnlySpan<byte> message, out Guid id, out long offset, out ReadOnlySpan<byte> bytes)
        {
            id = default;
            offset = 0;
            bytes = default;
            if (message.Length <= HeaderLength || message[0] != (byte)Kind.Chunk)
                return false;
            var reader = new SpanReader(message[1..]);
            id = new Guid(reader.ReadBytes(IdLength));
            offset = (long)reader.ReadUInt64();
            bytes = reader.Rest;
            return offset >= 0 && offset <= long.MaxValue - bytes.Length;
        }
    }
}
