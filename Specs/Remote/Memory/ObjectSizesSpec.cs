using ActorUdp.Remote.Messages;

namespace ActorUdp.Specs.Remote;

public sealed class ObjectSizesSpec
{
    private const int Size = 100_000;

    private readonly ObjectSizes _sizes = new();

    public static TheoryData<Func<byte[], object>> Shapes =>
    [
        bytes => bytes,
        bytes => (1, (ReadOnlyMemory<byte>?)bytes),
        bytes => new Dictionary<int, byte[]> { [1] = bytes, [2] = bytes },
        bytes => new object?[,] { { null, 1.5m }, { DayOfWeek.Monday, bytes } },
        bytes => new LinkedList<object>([bytes, ActorRefs.Nobody, typeof(int)]),
        bytes => new InvalidOperationException("", new Failure(bytes)),
    ];

    [Theory]
    [MemberData(nameof(Shapes))]
    public void A_part_counts_once_wherever_it_is(Func<byte[], object> shape)
    {
        var bytes = new byte[Size];

        Assert.True(_sizes.TryAdd(shape(bytes), 2 * Size) && _sizes.TryAdd(shape(bytes), Size / 2));

        Assert.InRange(_sizes.Bytes, Size, Size + 4_000);
    }

    [Fact]
    public void A_refused_message_leaves_nothing_that_others_could_share()
    {
        var bytes = new byte[Size];

        Assert.False(_sizes.TryAdd((bytes, 1), Size / 2) || _sizes.TryAdd((bytes, 2), Size / 2));

        Assert.Equal(0, _sizes.Bytes);
    }

    [Fact]
    public void A_long_chain_needs_no_stack()
    {
        Assert.True(_sizes.TryAdd(new LinkedList<int>(Enumerable.Range(0, Size)), long.MaxValue));

        Assert.InRange(_sizes.Bytes, 40L * Size, 100L * Size);
    }

    private sealed class Failure(byte[] bytes) : Exception
    {
        public byte[] Bytes => bytes;
    }
}
