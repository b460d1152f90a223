using System.Buffers.Binary;
using Google.Protobuf;

namespace ActorUdp.Remote.Tcp;

/// <summary>
/// The first frames of a connection to Akka's TCP port that is a shortcut (docs/internals/wire.md). Only <see cref="TrainFrames"/> of
/// the dialer follow. Any bytes are allowed. The format is frozen.
/// </summary>
internal static class ShortcutFrames
{
    // No message of Protocol Buffers begins with it.
    private const byte Mark = 1;

    public static ByteString Request(ulong connectionId) => Of(connectionId);

    /// <returns>The connection ID; null if it is another frame.</returns>
    public static ulong? RequestIn(ByteString first) => NumberIn(first);

    public static ByteString Acceptance(long maximumFrame) => Of((ulong)maximumFrame);

    /// <returns>The largest frame that the listener reads; null if it is another frame.</returns>
    public static ulong? AcceptanceIn(ByteString first) => NumberIn(first);

    private static ByteString Of(ulong number)
    {
        Span<byte> frame = stackalloc byte[1 + sizeof(ulong)];
        frame[0] = Mark;
        BinaryPrimitives.WriteUInt64LittleEndian(frame[1..], number);
        return ByteString.CopyFrom(frame);
    }

    private static ulong? NumberIn(ByteString frame) =>
        frame.Span is [Mark, .. { Length: >= sizeof(ulong) } number] ? BinaryPrimitives.ReadUInt64LittleEndian(number) : null;
}
