using ActorUdp.FastMessages;
using ActorUdp.FastMessages.Packed;
using ActorUdp.Specs.FastMessages.Messages;
using MemoryPack;

namespace ActorUdp.Specs.FastMessages;

/// <summary>Types with the attribute of MemoryPack.</summary>
public sealed partial class PackedFormatSpec
{
    [Fact]
    public void A_record_returns_unchanged()
    {
        var format = new PackedFormat<PackedOrder>(new ActorPaths(null!), null);
        var order = new PackedOrder("7", 7, [new("tea", 2)], null);

        var copy = (PackedOrder)format.Deserialize(format.Serialize(order)!);

        Assert.Equal(order with { Lines = copy.Lines }, copy);
        Assert.Equal(order.Lines, copy.Lines);
    }

    [Fact]
    public void The_bytes_of_a_message_are_not_copied_to_keep_them()
    {
        var format = new PackedFormat<PackedOrder>(new ActorPaths(null!), null);

        var bytes = format.Lend(new PackedOrder("7", 7, [new("tea", 2)], null)).Bytes;

        Assert.True(bytes.Span.Overlaps(bytes.Keep()));
    }

    [Fact]
    public void Only_nodes_with_the_same_members_in_the_same_order_use_it()
    {
        string[] schemas =
            [.. new[] { typeof(First), typeof(Reordered), typeof(Extended), typeof(OtherInner) }.Select(PackedSchema.Of)];

        Assert.Equal(schemas.Length, schemas.Distinct().Count());
        Assert.Equal(schemas[0], PackedSchema.Of(typeof(SameAsFirst)));
    }

    [Fact]
    public void Types_with_cycles_are_refused() => Assert.Throws<UnfitTypeException>(() => PackedSchema.Of(typeof(PackedNode)));

    [Fact]
    public void Messages_with_derived_objects_are_refused()
    {
        var format = new PackedFormat<WithBase>(new ActorPaths(null!), null);

        Assert.NotNull(format.Serialize(new WithBase(new PackedBase(1))));
        Assert.Null(format.Serialize(new WithBase(new PackedDerived(1, 2))));
    }

    [MemoryPackable]
    public sealed partial record First(int A, int B, Inner C);

    [MemoryPackable]
    public sealed partial record SameAsFirst(int A, int B, Inner C);

    [MemoryPackable]
    public sealed partial record Reordered(int B, int A, Inner C);

    [MemoryPackable]
    public sealed partial record Extended(int A, int B, Inner C, int D);

    [MemoryPackable]
    public sealed partial record OtherInner(int A, int B, PackedLine C);

    [MemoryPackable]
    public sealed partial record Inner(int X);

    [MemoryPackable]
    public sealed partial record WithBase(PackedBase Member);

    [MemoryPackable]
    public partial record PackedBase(int X);

    [MemoryPackable]
    public sealed partial record PackedDerived(int X, int Y) : PackedBase(X);

    [MemoryPackable]
    public sealed partial record PackedNode(List<PackedNode> Children);
}
