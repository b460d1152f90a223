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

        var both = Add(shape(bytes), 2 * Size) + Add(shape(bytes), Size / 2);

        Assert.InRange(both!.Value, Size, Size + 4_000);
    }

    [Fact]
    public void A_refused_message_leaves_nothing_that_others_could_share()
    {
        var bytes = new byte[Size];

        Assert.Null(Add((bytes, 1), Size / 2));
        Assert.Null(_sizes.TryAdd((bytes, 2), long.MaxValue, _ => false));

        Assert.InRange(Add((bytes, 3), long.MaxValue)!.Value, Size, Size + 4_000);
    }

    [Fact]
    public void A_long_chain_needs_no_stack()
    {
        var size = Add(new LinkedList<int>(Enumerable.Range(0, Size)), long.MaxValue);

        Assert.InRange(size!.Value, 40L * Size, 100L * Size);
    }

    private long? Add(object message, long limit) => _sizes.TryAdd(message, limit, _ => true);

    private sealed class Failure(byte[] bytes) : Exception
    {
        public byte[] Bytes => bytes;
    }
}
