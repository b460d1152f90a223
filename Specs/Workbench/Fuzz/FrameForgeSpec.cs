using ActorUdp.Protocol.Wire;
using ActorUdp.Workbench.Fuzz.Datagrams;

namespace ActorUdp.Specs.Workbench.Fuzz;

public sealed class FrameForgeSpec
{
    [Fact]
    public void The_fuzzer_writes_every_type_of_frame_and_finds_its_end()
    {
        var forge = new FrameForge(new Random(1), ConnectionSide.Dialer);
        foreach (var type in Enum.GetValues<FrameType>())
        {
            var frame = Enumerable.Range(0, 1_000).Select(_ => forge.Frame(type)).FirstOrDefault(bytes => IsFrame(bytes, type));
            Assert.True(frame is not null, $"FrameForge.Frame writes no valid {type}.");
            Assert.True(new FrameMap(frame) is { IsComplete: true, Frames.Count: 1 }, $"FrameMap.FieldsOf is wrong for {type}.");
        }
    }

    private static bool IsFrame(ReadOnlySpan<byte> body, FrameType type)
    {
        var reader = new FrameReader(body);
        var count = 0;
        Verdict verdict;
        while (reader.TryNext(out _, out verdict))
            count++;
        // The reader skips padding.
        return verdict == Verdict.Ok && count == (type == FrameType.Padding ? 0 : 1);
    }
}
