using System.Runtime.CompilerServices;
using System.Runtime.Serialization;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Measures how deeply the parts of a serialized message are nested. Akka's serializers call themselves for each message inside
/// another one, so that a message with enough levels would overflow the stack and end the process.
/// </summary>
internal static class Nesting
{
    // Two for each message inside another one. Protobuf itself allows 100 inside a message.
    private const int MaximumDepth = 1_200;

    // Any thread's stack has room for a failure at this depth (see DeepStack).
    private const int Shallow = 128;

    // Smaller messages aren't measured. They have room for 250 envelopes at most.
    private const int MinimumLength = 2_000;

    // Serializers copy what is inside a message, and keep the copies of all levels at the same time.
    private const long MaximumCopied = 1 << 30;

    /// <summary>
    /// Whether Protobuf messages need a <see cref="DeepStack"/>. Takes every field that may be a message for one. Other formats
    /// end at the first byte that isn't valid.
    /// </summary>
    /// <exception cref="SerializationException">They are nested too deeply for that, too.</exception>
    [SkipLocalsInit]
    public static bool IsDeep(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < MinimumLength)
            return false;
        Span<int> ends = stackalloc int[MaximumDepth];
        ends[0] = bytes.Length;
        var depth = 1;
        var isDeep = false;
        var position = 0;
        long copied = 0;
        var maximumCopied = Math.Max(MaximumCopied, 16L * bytes.Length);
        while (depth > 0)
        {
            var end = ends[depth - 1];
            if (position == end)
            {
                depth--;
            }
            else if (!TrySkipField(bytes[..end], ref position, out var length))
            {
                // Protobuf rejects the whole part before anything inside it is deserialized.
                position = end;
            }
            else if (length > 0)
            {
                copied += length;
                if (depth == MaximumDepth)
                    throw new SerializationException($"it has more than {MaximumDepth} levels of Protobuf");
                if (copied > maximumCopied)
                    throw new SerializationException($"its envelopes would need more than {maximumCopied} bytes of copies");
                isDeep |= depth == Shallow;
                ends[depth++] = position + length;
            }
        }
        return isDeep;
    }

    /// <summary>Skips a field, but only the head of one that has a length.</summary>
    private static bool TrySkipField(ReadOnlySpan<byte> bytes, ref int position, out int length)
    {
        length = 0;
        if (!TryReadVarInt(bytes, ref position, out var tag) || tag < 8)
            return false;
        switch (tag % 8)
        {
            case 0:
                return TryReadVarInt(bytes, ref position, out _);
            case 1:
                position += sizeof(ulong);
                break;
            case 2 when TryReadVarInt(bytes, ref position, out var size) && size <= bytes.Length - position:
                length = (int)size;
                break;
            case 3 or 4:
                // The beginning or end of a group, whose fields follow.
                break;
            case 5:
                position += sizeof(uint);
                break;
            default:
                return false;
        }
        return position <= bytes.Length;
    }

    /// <summary>Reads up to ten bytes and ignores all but the lower 32 bits, as Protobuf does.</summary>
    private static bool TryReadVarInt(ReadOnlySpan<byte> bytes, ref int position, out uint value)
    {
        value = 0;
        for (var shift = 0; shift < 70 && position < bytes.Length; shift += 7)
        {
            var next = bytes[position++];
            value |= shift < 32 ? (uint)(next & 0x7F) << shift : 0;
            if (next < 0x80)
                return true;
        }
        return false;
    }
}
