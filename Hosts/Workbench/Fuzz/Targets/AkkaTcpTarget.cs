using System.Buffers;
using System.IO.Pipelines;
using ActorUdp.Configuration;
using ActorUdp.Remote.Settings;
using ActorUdp.Remote.Tcp;
using ActorUdp.Security;
using ActorUdp.Workbench.Fuzz.Datagrams;
using ActorUdp.Workbench.Fuzz.Engine;

namespace ActorUdp.Workbench.Fuzz.Targets;

/// <summary>What a dialer first sends to a node's TCP port, with or without a mode. The TLS library isn't a part of it.</summary>
internal static class AkkaTcpTarget
{
    private static readonly ClassicFrames _frames = new(Maximum: 300, IsBigEndian: false);
    private static readonly PeerAddress _source = new("127.0.0.1", 1);
    private static readonly Lazy<TransportTls?[]> _nodes = new(() => [null, NewNode(TlsMode.Accept), NewNode(TlsMode.Require)]);

    public static FuzzTarget Target { get; } = new("akka-tcp", Generate, Run, AllocationBound: 256 << 10);

    private static TransportTls NewNode(TlsMode mode)
    {
        var (settings, secret) = (new UdpSettings { TlsMode = mode }, Secret.Create());
        return TransportTls.Create(settings, TlsOptions.FromSecret(() => secret), Akka.Event.NoLogger.Instance,
            TimeProvider.System)!;
    }

    private static byte[] Generate(Random random)
    {
        var parts = Enumerable.Range(0, random.Between(1, 5)).Select(_ => random.Bytes(random.Next(120)));
        if (random.OneIn(4))
            return [.. parts.SelectMany(part => (byte[])[0x16, 3, 1, 0, (byte)part.Length, .. part])];
        return [.. parts.Prepend(FirstFrameForge.Next(random)).SelectMany(part => _frames.Of(part))];
    }

    // All streams complete at once.
    private static void Run(byte[] input, FuzzTrail trail) =>
        (ClassicFrames.IsTls(input) ? ReadRecordsAsync(input, trail) : ReadFramesAsync(input, trail)).GetAwaiter().GetResult();

    private static async Task ReadRecordsAsync(byte[] input, FuzzTrail trail)
    {
        using var stream = new MemoryStream(input);
        using var carrier = new TlsInnerStream(stream);
        carrier.BeginHandshake(PipeScheduler.Inline);
        var (read, count) = (new byte[input.Length], 0);
        try
        {
            while (count < input.Length)
            {
                count += await carrier.ReadAsync(read.AsMemory(count));
                Must.Equal(count, stream.Position, "nothing is read beyond a record");
            }
            trail.Count("Records");
        }
        catch (IOException)
        {
            trail.Count("NoRecord");
        }
        Must.Hold(input.AsSpan().StartsWith(read.AsSpan(0, count)), "records arrive unchanged");
    }

    private static async Task ReadFramesAsync(byte[] input, FuzzTrail trail)
    {
        foreach (var node in _nodes.Value)
        {
            using var stream = new PiecewiseStream(input, piece: 7);
            var (first, _, refusal, _, _) =
                await TcpGreeting.ReadAsync(stream, _source, node, _frames, core: null, CancellationToken.None);
            trail.Count(first is not null ? "Admitted" : refusal is not null ? "Refused" : "Ended");
            Must.Hold(first is null || node?.Node.AcceptsPlain != false, "require admits nobody without TLS");
            Must.BeAtMost(stream.Written, 32, "a dialer that isn't admitted gets no long reply");
            Must.Hold(refusal?.Text.Any(char.IsControl) != true, "a refusal is one line");
        }
        var (bytes, written) = (new ReadOnlySequence<byte>(input), new ArrayBufferWriter<byte>());
        while (_frames.TryRead(ref bytes, out var length, out var payload))
        {
            trail.See(1, FuzzTrail.Magnitude(length));
            Must.BeAtMost(payload?.Length ?? 0, _frames.Maximum, "no payload exceeds the limit");
            _frames.Write(written, length, payload is null ? [] : payload.Span);
        }
        Must.Hold(input.AsSpan(..^(int)bytes.Length).SequenceEqual(written.WrittenSpan),
            "frames are the same when written again");
    }
}
