using System.Buffers;
using ActorUdp.Remote.Internals;
using ActorUdp.Remote.Settings;
using ActorUdp.Remote.Tcp;
using ActorUdp.Sockets;
using ActorUdp.Workbench.Fuzz.Datagrams;
using ActorUdp.Workbench.Fuzz.Engine;
using Google.Protobuf;
using static ActorUdp.Workbench.Fuzz.Engine.FuzzTrail;

namespace ActorUdp.Workbench.Fuzz.Targets;

/// <summary>
/// What ActorUdp's TCP transport reads after <see cref="AkkaTcpTarget"/>'s greeting, and as a dialer. The first byte of an input
/// says in which pieces the others arrive.
/// </summary>
internal static class TcpTransportTargets
{
    private const int MaximumFrame = 300;

    private static readonly TcpSettings _settings = new(ConfigurationFactory.ParseString("port = 0"), SystemNetwork.Instance);
    private static readonly Address _asked = new("akka.tcp", "shop", "a", 9_000);

    public static FuzzTarget Frames { get; } = new("tcp-frames", NewFrames, ReadFrames, AllocationBound: 256 << 10);

    public static FuzzTarget NameAnswer { get; } = new("name-answer", NewAnswer, ReadAnswer, AllocationBound: 128 << 10);

    private static ClassicFrames FormatOf(byte first) => new(MaximumFrame, IsBigEndian: first % 2 == 1);

    private static PiecewiseStream StreamOf(byte[] input) =>
        new(input is [] ? [] : input[1..], piece: 1 + input.FirstOrDefault());

    private static byte[] NewFrames(Random random)
    {
        var first = random.Byte();
        var bytes = new ArrayBufferWriter<byte>();
        for (var count = random.Between(1, 6); count > 0; count--)
        {
            var length = random.OneIn(6)
                ? random.Pick([ClassicFrames.Pause, ClassicFrames.AskForPause, 0, MaximumFrame, MaximumFrame + 1, int.MinValue])
                : random.Next(MaximumFrame);
            FormatOf(first).Write(bytes, length, random.Bytes(Math.Max(length, 0)));
        }
        return [first, .. bytes.WrittenSpan];
    }

    // The reader stops at each head that is no length, except for AskForPause.
    private static void ReadFrames(byte[] input, FuzzTrail trail)
    {
        var format = FormatOf(input.FirstOrDefault());
        using var stream = StreamOf(input);
        List<ByteString> read = [];
        var reading = FrameReader.ReadAsync(stream, format, read.Add, isPause: head => head != ClassicFrames.AskForPause);
        Must.Hold(reading.IsCompleted, "the reader only waits for the network");
        var hasStopped = reading.GetAwaiter().GetResult();

        var expected = Split(stream.ToArray(), format, out var mustStop);
        trail.Count(hasStopped ? "Stopped" : "Closed");
        trail.See(1, read.Count, Magnitude(input.FirstOrDefault()));
        Must.Equal(mustStop, hasStopped, "the reader stops at a head that is no length");
        Must.Hold(read.SequenceEqual(expected), "the frames don't depend on the pieces in which they arrive");
    }

    private static List<ByteString> Split(ReadOnlySpan<byte> bytes, ClassicFrames format, out bool stops)
    {
        List<ByteString> payloads = [];
        stops = false;
        while (!stops && bytes.Length >= ClassicFrames.HeadSize)
        {
            var length = format.LengthIn(bytes);
            bytes = bytes[ClassicFrames.HeadSize..];
            if (length is < 0 or > MaximumFrame)
            {
                stops = length != ClassicFrames.AskForPause;
                continue;
            }
            if (length > bytes.Length)
                break;
            if (length > 0)
                payloads.Add(ByteString.CopyFrom(bytes[..length]));
            bytes = bytes[length..];
        }
        return payloads;
    }

    private static byte[] NewAnswer(Random random) => [random.Byte(), .. _settings.Frames.Of(FirstFrameForge.Next(random))];

    private static void ReadAnswer(byte[] input, FuzzTrail trail)
    {
        using var stream = StreamOf(input);
        var asking = NameQuestion.AskAsync(_settings, stream, _asked, new(_asked.Host!, _asked.Port!.Value));
        Must.Hold(asking.IsCompleted, "the question only waits for the network");
        var other = asking.GetAwaiter().GetResult();

        trail.Count(other is null ? "NoObjection" : other == 0 ? "OtherAddress" : "OtherNode");
        trail.See(1, stream.Written, Magnitude(stream.Position));
        Must.BeAtMost(stream.Written, 128, "an answer causes no long reply");
        if (other > 0)
        {
            var frame = input.AsSpan(1 + ClassicFrames.HeadSize);
            Must.Hold(frame.StartsWith(PduInternals.OtherNode(other.Value)), "only the answer of another node has a UID");
        }
    }
}
