using ActorUdp.Protocol.Wire;

namespace ActorUdp.Workbench.Numbers;

/// <summary>
/// Identifies a stream of numbered messages. The transport guarantees order and single delivery only within a stream.
/// </summary>
/// <param name="Origin">The number of the sending node.</param>
/// <param name="Series">
/// Distinguishes the streams of a node. Each new process of the node, and each new start of a series, uses another number.
/// </param>
/// <param name="Channel">The kind of channel that carries the messages.</param>
internal readonly record struct NumberStream(ushort Origin, ushort Series, ChannelKind Channel);

/// <summary>
/// A numbered message of any size. It contains its stream, its number from 1, the number of messages in the stream, its length,
/// and a pattern. The pattern depends on the stream and the number, so it reveals messages that are damaged, cut or mixed up.
/// </summary>
internal static class NumberMessage
{
    /// <summary>The length of the shortest message, which has no pattern.</summary>
    public const int MinimumLength = (2 * sizeof(ushort)) + 1 + (3 * sizeof(int));

    /// <summary>Writes a message that fills <paramref name="target"/>.</summary>
    public static void Write(Span<byte> target, NumberStream stream, int number, int count)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(target.Length, MinimumLength, nameof(target));
        var writer = new SpanWriter(target);
        writer.WriteUInt16(stream.Origin);
        writer.WriteUInt16(stream.Series);
        writer.WriteByte((byte)stream.Channel);
        foreach (var field in (ReadOnlySpan<int>)[number, count, target.Length])
            writer.WriteUInt32((uint)field);
        var seed = Seed(stream, number);
        for (var i = MinimumLength; i < target.Length; i++)
            target[i] = PatternAt(i, seed);
    }

    /// <summary>Reads a message. Returns false if it is damaged.</summary>
    public static bool TryRead(ReadOnlySpan<byte> message, out NumberStream stream, out int number, out int count)
    {
        var reader = new SpanReader(message);
        stream = new NumberStream(reader.ReadUInt16(), reader.ReadUInt16(), (ChannelKind)reader.ReadByte());
        (number, count) = (reader.ReadInt32(), reader.ReadInt32());
        if (number < 1 || number > count || reader.ReadInt32() != message.Length)
            return false;
        var seed = Seed(stream, number);
        for (var i = MinimumLength; i < message.Length; i++)
        {
            if (message[i] != PatternAt(i, seed))
                return false;
        }

        return true;
    }

    private static int Seed(NumberStream stream, int number) =>
        unchecked((number * 31) + stream.Origin + (stream.Series * 13) + ((int)stream.Channel * 5));

    private static byte PatternAt(int index, int seed) => unchecked((byte)(seed + (index * 7)));
}
