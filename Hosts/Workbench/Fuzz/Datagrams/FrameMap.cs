using ActorUdp.Protocol.Wire;

namespace ActorUdp.Workbench.Fuzz.Datagrams;

/// <summary>The frames of a datagram, and the positions of their variable-length integers. Mutations use them.</summary>
internal sealed class FrameMap
{
    /// <param name="body">It is read up to the first frame that is unknown or incomplete.</param>
    public FrameMap(byte[] body)
    {
        var reader = new SpanReader(body);
        while (!reader.Rest.IsEmpty)
        {
            var rest = reader.Rest;
            Pass(ref reader, body.Length, FieldsOf((FrameType)reader.ReadByte()));
            Frames.Add(rest[..^reader.Rest.Length].ToArray());
            IsComplete = !reader.Failed;
        }
    }

    /// <summary>Together, these are the body. The last one may be invalid.</summary>
    public List<byte[]> Frames { get; } = [];

    public List<(int Start, int Length, ulong Value)> Numbers { get; } = [];

    public bool IsComplete { get; }

    // b: a byte; n: a number; d: a length and data; r: the number of ranges of an ACK, and the ranges.
    private static string? FieldsOf(FrameType type) => type switch
    {
        FrameType.Padding or FrameType.Ping or FrameType.FlowStuck => "",
        FrameType.Ack => "nnr",
        FrameType.Window or FrameType.Blocked => "bn",
        FrameType.PathChallenge or FrameType.PathResponse => "bbbbbbbb",
        FrameType.Budget => "nn",
        FrameType.Stream => "bnd",
        FrameType.Datagram => "d",
        FrameType.Close => "b",
        _ => null,
    };

    private void Pass(ref SpanReader reader, int end, string? fields)
    {
        if (fields is null)
            reader.Fail();
        foreach (var field in fields ?? "")
        {
            var start = end - reader.Rest.Length;
            var value = field == 'b' ? reader.ReadByte() : reader.ReadVarInt();
            if (field != 'b' && !reader.Failed)
                Numbers.Add((start, end - reader.Rest.Length - start, value));
            if (field == 'd')
                reader.ReadBytes(value);
            else if (field == 'r')
                Pass(ref reader, end, new string('n', 1 + (2 * (int)Math.Min(value, 256))));
        }
    }
}
