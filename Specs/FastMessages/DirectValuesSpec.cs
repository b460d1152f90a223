using ActorUdp.FastMessages;
using ActorUdp.FastMessages.Records;
using MessagePack;
using MessagePack.Resolvers;

namespace ActorUdp.Specs.FastMessages;

/// <summary>The values that records write and read without MessagePack's help have MessagePack's bytes and meaning.</summary>
public sealed class DirectValuesSpec
{
    private static readonly MessagePackSerializerOptions _library = MessagePackSerializerOptions.Standard.WithResolver(CompositeResolver.Create(
        NativeDateTimeResolver.Instance, NativeGuidResolver.Instance, NativeDecimalResolver.Instance, ContractlessStandardResolver.Instance));

    private readonly RecordFormat<Values> _format = new(new ActorPaths(null!), null);
    private readonly Random _random = new(1);

    [Fact]
    public void Any_values_have_the_same_bytes_and_return_unchanged()
    {
        for (var i = 0; i < 2_000; i++)
        {
            var values = Draw();

            var bytes = _format.Serialize(values).Bytes!;

            Assert.Equal(MessagePackSerializer.Serialize(values, _library), bytes);
            Assert.Equal(values, _format.Deserialize(bytes));
        }
    }

    [Fact]
    public void Damaged_bytes_mean_the_same_or_are_refused_by_both()
    {
        for (var i = 0; i < 2_000; i++)
        {
            var bytes = _format.Serialize(Draw()).Bytes!;
            bytes[_random.Next(1, bytes.Length)] = (byte)_random.Next(256);
            bytes = i % 4 == 0 ? bytes[.._random.Next(1, bytes.Length)] : bytes;

            var expected = WrittenAgain(() => MessagePackSerializer.Deserialize<Values>(bytes, _library));

            Assert.Equal(expected, WrittenAgain(() => (Values)_format.Deserialize(bytes)));
        }
    }

    private static byte[]? WrittenAgain(Func<Values> read)
    {
        byte[]? bytes = null;
        _ = Record.Exception(() => bytes = MessagePackSerializer.Serialize(read(), _library));
        return bytes;
    }

    private long DrawNumber() => (_random.NextInt64() >> _random.Next(64)) * (_random.Next(4) == 0 ? -1 : 1);

    private Values Draw() => new()
    {
        Text = _random.Next(8) == 0 ? null : new string('a', _random.Next(2) == 0 ? _random.Next(40) : _random.Next(300)) + _random.GetItems(["", "ß", "😀"], 1)[0],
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
