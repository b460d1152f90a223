using System.Buffers.Binary;

namespace ActorUdp.Simulation.Checks;

/// <summary>
/// Generates and compares the bytes of messages. They depend only on the account, the lane and the number.
/// </summary>
internal static class MessageContent
{
    /// <summary>Messages of at least this length start with their account, lane and number.</summary>
    public const int HeaderSize = 20;

    // A prime number, so that bytes displaced by a power of two don't match.
    private const int BlockSize = 65_521;

    private static readonly byte[] _block = MakeBlock();

    public static void Write(Span<byte> target, int account, int lane, long number)
    {
        var at = Start(account, lane, number);
        var rest = target;
        if (target.Length >= HeaderSize)
        {
            WriteHeader(target, account, lane, number);
            rest = target[HeaderSize..];
        }
        Fill(rest, at);
    }

    /// <summary>Generates a part of the content of a stream.</summary>
    public static void WritePart(Span<byte> target, int stream, int position) =>
        Fill(target, (Start(stream, 0, 0) + position) % BlockSize);

    public static bool Matches(ReadOnlySpan<byte> message, int account, int lane, long number)
    {
        var at = Start(account, lane, number);
        if (message.Length >= HeaderSize)
        {
            Span<byte> header = stackalloc byte[HeaderSize];
            WriteHeader(header, account, lane, number);
            // The caller compares the length.
            if (!message[..HeaderSize].SequenceEqual(header))
                return false;
            message = message[HeaderSize..];
        }
        while (!message.IsEmpty)
        {
            var piece = _block.AsSpan(at, Math.Min(message.Length, BlockSize - at));
            if (!message[..piece.Length].SequenceEqual(piece))
                return false;
            message = message[piece.Length..];
            at = 0;
        }
        return true;
    }

    /// <summary>Describes a message for an error message.</summary>
    public static string Describe(ReadOnlySpan<byte> message)
    {
        if (message.Length < HeaderSize)
            return $"{message.Length} bytes";
        var account = BinaryPrimitives.ReadInt32LittleEndian(message);
        var lane = BinaryPrimitives.ReadInt32LittleEndian(message[4..]);
        var number = BinaryPrimitives.ReadInt64LittleEndian(message[8..]);
        return $"{message.Length} bytes with the header of message {number} on channel {lane} of account {account}";
    }

    /// <summary>Reads the number from the header of a message.</summary>
    public static long NumberOf(ReadOnlySpan<byte> message) => BinaryPrimitives.ReadInt64LittleEndian(message[8..]);

    private static void Fill(Span<byte> target, int at)
    {
        while (!target.IsEmpty)
        {
            var piece = _block.AsSpan(at, Math.Min(target.Length, BlockSize - at));
            piece.CopyTo(target);
            target = target[piece.Length..];
            at = 0;
        }
    }

    private static void WriteHeader(Span<byte> target, int account, int lane, long number)
    {
        BinaryPrimitives.WriteInt32LittleEndian(target, account);
        BinaryPrimitives.WriteInt32LittleEndian(target[4..], lane);
        BinaryPrimitives.WriteInt64LittleEndian(target[8..], number);
        BinaryPrimitives.WriteInt32LittleEndian(target[16..], 0x55AA);
    }

    private static int Start(int account, int lane, long number)
    {
        var mixed = unchecked((ulong)number * 0x9E37_79B9_7F4A_7C15 + (ulong)(account * 131 + lane + 1) * 0xC2B2_AE3D_27D4_EB4F);
        return (int)((mixed >> 32) % BlockSize);
    }

    private static byte[] MakeBlock()
    {
        var block = new byte[BlockSize];
        new Random(20_260_101).NextBytes(block);
        return block;
    }
}
