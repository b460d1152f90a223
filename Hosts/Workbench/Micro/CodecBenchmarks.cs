using ActorUdp.Protocol.Wire;
using BenchmarkDotNet.Attributes;

namespace ActorUdp.Workbench.Micro;

/// <summary>A datagram of one stream frame, as large as it may be, written and read with its checksum.</summary>
public class CodecBenchmarks
{
    private byte[] _datagram = [];
    private byte[] _written = [];

    [Params(100, 1_200, 65_507)]
    public int Size { get; set; }

    [GlobalSetup]
    public void SetUp()
    {
        _datagram = new byte[Size];
        _written = new byte[Size];
        if (Write(_written) != Size)
            throw new InvalidOperationException("the datagram is not as large as it may be");
    }

    [Benchmark]
    public uint Checksum() => Crc32C.Compute(_written);

    [Benchmark]
    public int Write() => Write(_datagram);

    [Benchmark]
    public ulong Read()
    {
        if (Datagram.Open(_written, out _, out var body) != Verdict.Ok)
            throw new InvalidOperationException("the datagram does not open");
        var frames = new FrameReader(body);
        ulong sum = 0;
        while (frames.TryNext(out var frame, out _))
            sum += frame.Offset;
        return sum;
    }

    private static int Write(byte[] target)
    {
        var writer = new DatagramWriter(target, 7, 9);
        writer.TryStream(LaneIds.FirstOrdinary, 1 << 20, writer.Remaining, out _);
        return writer.Finish();
    }
}
