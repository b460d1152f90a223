using System.Diagnostics;
using ActorUdp.Remote.Messages;

namespace ActorUdp.Specs.Remote;

/// <summary>The bytes of a trace, as docs/internals/wire.md describes them.</summary>
public sealed class TraceFormatSpec
{
    private const string Ids = "4BF92F3577B34DA6A3CE929D0E0E4736" + "00F067AA0BA902B7";

    // The IDs, the depth 5, the state a=b, and the item k=v.
    private const string WithoutFlags = Ids + "05" + "03613D62" + "016B0176";

    private static readonly MessageTrace _random =
        new(ActivityContext.Parse($"00-{Ids[..32]}-{Ids[32..]}-03".ToLowerInvariant(), "a=b"), [new("k", "v")], Depth: 5);

    [Theory]
    [InlineData(false, WithoutFlags)]
    [InlineData(true, WithoutFlags + "0002")]
    public void Only_a_receiver_with_the_feature_gets_flags(bool allowsFlags, string bytes) =>
        Assert.Equal(bytes, Convert.ToHexString(Write(_random, allowsFlags)));

    [Theory]
    [InlineData("", ActivityTraceFlags.Recorded)]
    [InlineData("0002", ActivityTraceFlags.Recorded | ActivityTraceFlags.RandomTraceId)]
    [InlineData("00FD", ActivityTraceFlags.Recorded)]
    [InlineData("00", null)]
    [InlineData("000200", null)]
    [InlineData("0002016B0176", null)]
    public void Flags_end_a_trace_and_unknown_ones_are_cleared(string end, ActivityTraceFlags? flags) =>
        Assert.Equal(flags, TraceFormat.Read(Convert.FromHexString(WithoutFlags + end))?.Parent.TraceFlags);

    [Theory]
    [InlineData(0)]
    [InlineData(TraceFormat.MaximumItems)]
    public void The_largest_trace_fits_into_its_room_and_is_read(int items)
    {
        var parent = new ActivityContext(_random.Parent.TraceId, _random.Parent.SpanId, _random.Parent.TraceFlags, new('s', 512));
        var item = KeyValuePair.Create<string, string?>(new('k', 64), new('v', 64));

        var read = TraceFormat.Read(Write(new(parent, [.. Enumerable.Repeat(item, items)], Depth: 0), allowsFlags: true))!;

        Assert.Equal((parent.TraceFlags, parent.TraceState), (read.Parent.TraceFlags, read.Parent.TraceState));
        Assert.Equal(items, read.Baggage.Length);
    }

    /// <returns>What follows the kind and the length.</returns>
    private static byte[] Write(MessageTrace trace, bool allowsFlags)
    {
        var bytes = new byte[TraceFormat.RoomFor(trace)];
        var writer = new SpanWriter(bytes);
        TraceFormat.Write(ref writer, trace, allowsFlags);
        return bytes[(1 + sizeof(ushort))..writer.Position];
    }
}
