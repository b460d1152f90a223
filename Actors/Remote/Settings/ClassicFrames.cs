using System.Buffers;
using System.Buffers.Binary;
using Google.Protobuf;

namespace ActorUdp.Remote.Settings;

/// <summary>The frames of Akka's TCP transport: a length of four bytes, and a payload (docs/internals/wire.md).</summary>
/// <param name="Maximum">The longest payload in bytes.</param>
/// <param name="IsBigEndian">The byte order of the length.</param>
internal sealed record ClassicFrames(int Maximum, bool IsBigEndian)
{
    public const int HeadSize = sizeof(int);

    /// <summary>In place of a length: the sender writes nothing more until the TLS handshake was repeated.</summary>
    public const int Pause = -1;

    /// <summary>In place of a length: the listener asks the dialer to send <see cref="Pause"/>.</summary>
    public const int AskForPause = -2;

    /// <summary>Whether a connection begins with TLS. As a length, these bytes would be too much for a first frame.</summary>
    public static bool IsTls(ReadOnlySpan<byte> head) => head is [0x16, 3, >= 1 and <= 4, ..];

    public int LengthIn(ReadOnlySpan<byte> head) =>
        IsBigEndian ? BinaryPrimitives.ReadInt32BigEndian(head) : BinaryPrimitives.ReadInt32LittleEndian(head);

    public void Write(IBufferWriter<byte> target, int length, ReadOnlySpan<byte> payload)
    {
        var value = IsBigEndian ? BinaryPrimitives.ReverseEndianness(length) : length;
        BinaryPrimitives.WriteInt32LittleEndian(target.GetSpan(HeadSize), value);
        target.Advance(HeadSize);
        target.Write(payload);
    }

    public byte[] Of(ReadOnlySpan<byte> payload)
    {
        var frame = new ArrayBufferWriter<byte>();
        Write(frame, payload.Length, payload);
        return frame.WrittenSpan.ToArray();
    }

    /// <summary>Takes the next frame out of the bytes. Any bytes are allowed.</summary>
    /// <param name="bytes">What was received.</param>
    /// <param name="length">The value of its head.</param>
    /// <param name="payload">Null if that is no valid length. Only the head is taken then.</param>
    /// <returns>False if more bytes are needed.</returns>
    public bool TryRead(ref ReadOnlySequence<byte> bytes, out int length, out ByteString? payload)
    {
        (length, payload) = (0, null);
        if (bytes.Length < HeadSize)
            return false;
        Span<byte> head = stackalloc byte[HeadSize];
        bytes.Slice(0, HeadSize).CopyTo(head);
        length = LengthIn(head);
        if ((uint)length <= Maximum)
        {
            if (bytes.Length - HeadSize < length)
                return false;
            payload = UnsafeByteOperations.UnsafeWrap(bytes.Slice(HeadSize, length).ToArray());
        }
        bytes = bytes.Slice(HeadSize).Slice(payload?.Length ?? 0);
        return true;
    }
}
