using ActorUdp.FastMessages;
using ActorUdp.FastMessages.Records;
using MessagePack;
using MessagePack.Resolvers;

namespace ActorUdp.Specs.FastMessages;

/// <summary>The values that records write and read without MessagePack's help have MessagePack's bytes and meaning.</summary>
public sealed class DirectValuesSpec
{
    private static readonly MessagePackSerializerOptions _library =
        MessagePackSerializerOptions.Standard.WithResolver(CompositeResolver.Create(
            NativeDateTimeResolver.Instance, NativeGuidResolver.Instance,
            NativeDecimalResolver.Instance, ContractlessStandardResolver.Instance));

    private readonly RecordFormat<Values> _format = new(new ActorPaths(null!), null);
    private readonly Random _random = new(1);

    [Theory]
    [InlineData(byte.MaxValue)]
    [InlineData(sbyte.MinValue)]
    [InlineData(short.MinValue)]
    [InlineData(ushort.MaxValue)]
    [InlineData(uint.MaxValue)]
    [InlineData(ulong.MaxValue)]
    [InlineData(float.MaxValue)]
    [InlineData('é')]
    [InlineData(Unsigned.Last)]
    public void A_member_of_each_other_simple_type_returns_unchanged<T>(T value)
    {
        var format = new RecordFormat<List<One<T>>>(new ActorPaths(null!), null);
        List<One<T>> items = [new(value), new(default!)];

        Assert.Equal(items, format.Deserialize(format.Serialize(items)!));
    }

    [Fact]
    public void Any_values_have_the_same_bytes_and_return_unchanged()
    {
        for (var i = 0; i < 2_000; i++)
        {
            var values = Draw();

            var bytes = _format.Serialize(values)!;

            Assert.Equal(MessagePackSerializer.Serialize(values, _library), bytes);
            Assert.Equal(values, _format.Deserialize(bytes));
        }
    }

    [Fact]
    public void Damaged_bytes_mean_the_same_or_are_refused_by_both()
    {
        for (var i = 0; i < 2_000; i++)
        {
            var bytes = _format.Serialize(Draw())!;
            bytes[_random.Next(1, bytes.Length)] = (byte)_random.Next(256);
            bytes = i % 4 == 0 ? bytes[.._random.Next(1, bytes.Length)] : bytes;

            var expected = WrittenAgain(() => MessagePackSerializer.Deserialize<Values>(bytes, _library));

            Assert.Equal(expected, WrittenAgain(() => (Values)_format.Deserialize(bytes)));
        }
    }

    [Fact]
    public void Lists_and_arrays_of_flat_records_have_the_same_bytes_and_meaning()
    {
        var format = new RecordFormat<Lists>(new ActorPaths(null!), null);
        for (var i = 0; i < 500; i++)
        {
            var lists = new Lists { List = [.. DrawFlat()], Array = i % 10 == 0 ? null : [.. DrawFlat()] };

            var bytes = format.Serialize(lists)!;

            Assert.Equal(MessagePackSerializer.Serialize(lists, _library), bytes);
            Assert.Equal(bytes, WrittenAgain(() => (Lists)format.Deserialize(bytes)));

            // A number in the place of a record would refer to an earlier one, which the library can't.
            bytes[_random.Next(1, bytes.Length)] = (byte)_random.Next(0xA0, 0xCC);
            var expected = WrittenAgain(() => MessagePackSerializer.Deserialize<Lists>(bytes, _library));
            if (expected is not null)
                Assert.Equal(expected, WrittenAgain(() => (Lists)format.Deserialize(bytes)));
        }
    }

    [Fact]
    public void A_flat_record_that_occurs_twice_arrives_as_one_object()
    {
        var format = new RecordFormat<Lists>(new ActorPaths(null!), null);
        List<Flat?> items = [.. Enumerable.Range(0, 100).Select(count => new Flat { Count = count })];

        var read = (Lists)format.Deserialize(format.Serialize(new Lists { List = items, Array = [items[70], new(), items[3]] })!);

        Assert.Same(read.List[70], read.Array![0]);
        Assert.Equal(new Flat(), read.Array[1]);
        Assert.Same(read.List[3], read.Array[2]);
    }

    [Fact]
    public void Half_of_a_surrogate_pair_in_a_flat_record_is_still_refused()
    {
        var format = new RecordFormat<Lists>(new ActorPaths(null!), null);

        Assert.Null(format.Serialize(new Lists { List = [new(), new() { Text = "a\uD800" }] }));
    }

    private static byte[]? WrittenAgain<T>(Func<T> read)
    {
        byte[]? bytes = null;
        _ = Record.Exception(() => bytes = MessagePackSerializer.Serialize(read(), _library));
        return bytes;
    }

    private long DrawNumber() => (_random.NextInt64() >> _random.Next(64)) * (_random.Next(4) == 0 ? -1 : 1);

    private IEnumerable<Flat?> DrawFlat() =>
        Enumerable.Range(0, _random.Next(40)).Select(_ => Draw()).Select(values => values.Small % 16 == 5
            ? null
            : new Flat
            {
                Text = values.Text,
                Count = values.Count,
                Number = values.Number,
                IsOn = values.IsOn,
                Day = values.Day,
                Ratio = values.Ratio,
                Price = values.Price,
                Identity = values.Identity,
                Time = values.Time,
                ADurationWithANameOfMoreThanOneVector = values.ADurationWithANameOfMoreThanOneVector,
            });

    private Values Draw() => new()
    {
        Text = _random.Next(8) == 0
            ? null
            : new string('a', _random.Next(2) == 0 ? _random.Next(40) : _random.Next(300))
                + _random.GetItems(["", "ß", "😀"], 1)[0],
        Count = (int)DrawNumber(),
        Number = DrawNumber(),
        IsOn = _random.Next(2) == 0,
        Day = (DayOfWeek)DrawNumber(),
        Ratio = _random.NextDouble(),
        Price = DrawNumber() / 100m,
        Identity = new((int)DrawNumber(), 1, 2, BitConverter.GetBytes(DrawNumber())),
        Time = new(_random.NextInt64(DateTime.MaxValue.Ticks), (DateTimeKind)_random.Next(2)),
        ADurationWithANameOfMoreThanOneVector = new(DrawNumber()),
        Small = (short)DrawNumber(),
    };

    public enum Unsigned : uint
    {
        None,
        Last = uint.MaxValue,
    }

    public sealed record One<T>(T Value);

    public sealed record Lists
    {
        public List<Flat?> List { get; set; } = [];
        public Flat?[]? Array { get; set; }
    }

    public sealed record Flat
    {
        public string? Text { get; set; }
        public int Count { get; set; }
        public long Number { get; set; }
        public bool IsOn { get; set; }
        public DayOfWeek Day { get; set; }
        public double Ratio { get; set; }
        public decimal Price { get; set; }
        public Guid Identity { get; set; }
        public DateTime Time { get; set; }
        public TimeSpan ADurationWithANameOfMoreThanOneVector { get; set; }
    }

    public sealed record Values
    {
        public string? Text { get; set; }
        public int Count { get; set; }
        public long Number { get; set; }
        public bool IsOn { get; set; }
        public DayOfWeek Day { get; set; }
        public double Ratio { get; set; }
        public decimal Price { get; set; }
        public Guid Identity { get; set; }
        public DateTime Time { get; set; }
        public TimeSpan ADurationWithANameOfMoreThanOneVector { get; set; }
        public short Small { get; set; }
    }
}
