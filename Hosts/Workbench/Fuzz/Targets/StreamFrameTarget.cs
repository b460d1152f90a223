using ActorUdp.Protocol;
using ActorUdp.Workbench.Fuzz.Engine;

namespace ActorUdp.Workbench.Fuzz.Targets;

/// <summary>
/// The messages of streams. They must have the same bytes when encoded again, and a receiver must accept any sequence of them.
/// </summary>
internal static class StreamFrameTarget
{
    private const uint Window = 512 << 10;

    public static readonly Guid Id = new("00112233-4455-6677-8899-aabbccddeeff");

    private static readonly StreamFrame[] _samples =
    [
        new StreamFrame.Offer(Id, 1, Id, 1 << 20, "file.bin", default),
        new StreamFrame.Offer(Id, 2, Id, StreamFrame.Offer.UnknownLength, "straße.txt", "metadata"u8.ToArray()),
        new StreamFrame.Accept(Id, 1, 65_536, 1_024, Window),
        new StreamFrame.Progress(Id, 4_096),
        new StreamFrame.Finish(Id, 10, new byte[StreamFrame.HashLength]),
        new StreamFrame.Completed(Id),
        new StreamFrame.Refuse(Id, StreamRefusal.DiskFull, "no"),
        new StreamFrame.Cancel(Id, "over"),
        new StreamFrame.Query(Id, 70_000),
        new StreamFrame.OfferAgain(Id),
    ];

    // The memory is for a frame with its texts, and the same for the encoded form.
    public static FuzzTarget Target { get; } = new("stream", Generate, Run, 64 << 10) { MaximumLength = 6_000 };

    // A sample, or a type, an ID and any fields.
    private static byte[] Generate(Random random) => random.OneIn(2)
        ? random.Pick(_samples).Encode()
        : [(byte)random.Next(12), .. random.Bytes(16), .. new byte[16 * random.Next(2)], .. random.Bytes(random.Next(64))];

    private static void Run(byte[] input, FuzzTrail trail)
    {
        if (StreamFrame.Chunk.TryRead(input, out var id, out var offset, out var bytes))
        {
            trail.Count("Chunk");
            Must.Hold(
                offset >= 0 && offset + bytes.Length >= 0 && bytes.Length == input.Length - StreamFrame.Chunk.HeaderLength,
                "a chunk has a valid range");
            Span<byte> header = stackalloc byte[StreamFrame.Chunk.HeaderLength];
            StreamFrame.Chunk.WriteHeader(header, id, offset);
            Must.Hold(header.SequenceEqual(input.AsSpan(0, header.Length)), "a chunk's header is written as it was read");
            var length = bytes.Length;
            Receive(stream => stream.OnChunk(offset, length));
            return;
        }
        if (!StreamFrame.TryDecode(input, out var frame))
        {
            trail.Count("Refused");
            return;
        }
        trail.Count(frame.GetType().Name);
        trail.See(1, input[0], FuzzTrail.Magnitude(input.Length));
        Must.Hold(input.SequenceEqual(frame.Encode()), "a frame that is encoded again has the same bytes");
        Receive(stream => stream.OnFrame(frame));
        var sender = new OutgoingStream(frame.Id, Id, "name", 100_000, default, TimeSpan.FromSeconds(30), default);
        sender.PollFrame(default);
        sender.OnFrame(frame, default);
        Must.Hold(
            sender.Position is >= 0 and <= 100_000 && sender.Stored <= sender.Position && sender.Room >= 0,
            "a receiver can't move a sender beyond its content");
    }

    private static void Receive(Action<IncomingStream> input)
    {
        var stream = new IncomingStream((StreamFrame.Offer)_samples[0], Window);
        stream.OnOpened(100);
        input(stream);
        Must.Hold(stream.Received - stream.Stored is >= 0 and <= Window, "a sender can't exceed the window");
        while (stream.PollFrame() is not null)
        {
        }
    }
}
