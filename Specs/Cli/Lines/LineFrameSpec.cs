using ActorUdp.Cli.Lines;
using FsCheck;
using FsCheck.Fluent;

namespace ActorUdp.Specs.Cli.Lines;

public class LineFrameSpec
{
    [Fact]
    public void A_line_has_the_documented_bytes() => Assert.Equal(
        "02" + "8877665544332211" + "0500000000000000" + "6869",
        Convert.ToHexString(LineFrame.Encode(LineFrameKind.Line, 0x1122334455667788, 5, "hi"u8)));

    [Fact]
    public void Every_frame_survives_a_round_trip()
    {
        foreach (var kind in Enum.GetValues<LineFrameKind>())
        {
            Assert.True(LineFrame.TryDecode(LineFrame.Encode(kind, ulong.MaxValue, 7, "x\r"u8), out var frame));
            Assert.Equal(
                (kind, ulong.MaxValue, 7ul, "x\r"),
                (frame.Kind, frame.Stream, frame.Number, System.Text.Encoding.UTF8.GetString(frame.Bytes.Span)));
        }
    }

    [Fact]
    public void Short_frames_and_unknown_kinds_are_invalid()
    {
        var whole = LineFrame.Encode(LineFrameKind.Begin, 1, 0);
        for (var length = 0; length < whole.Length; length++)
            Assert.False(LineFrame.TryDecode(whole[..length], out _));

        foreach (var kind in (byte[])[0, 8, 255])
        {
            whole[0] = kind;
            Assert.False(LineFrame.TryDecode(whole, out _));
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Any_bytes_are_decoded_or_refused() => Check.One(
        Config.QuickThrowOnFailure.WithReplay(SpecSeed.Value, SpecSeed.Gamma),
        Prop.ForAll(ArbMap.Default.ArbFor<byte[]>(), bytes =>
            LineFrame.TryDecode(bytes, out var frame)
            == (bytes.Length >= LineFrame.HeaderLength && Enum.IsDefined((LineFrameKind)bytes[0]))
            && (frame == default || frame.Bytes.Length == bytes.Length - LineFrame.HeaderLength)));
}
