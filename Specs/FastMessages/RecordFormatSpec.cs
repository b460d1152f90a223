using System.Collections.Immutable;
using System.Numerics;
using ActorUdp.FastMessages;
using ActorUdp.FastMessages.Records;
using ActorUdp.Specs.FastMessages.Messages;

namespace ActorUdp.Specs.FastMessages;

/// <summary>Unchanged records as MessagePack.</summary>
public sealed class RecordFormatSpec
{
    private static readonly ActorPaths _actors = new(null!);

    [Fact]
    public void A_record_returns_unchanged()
    {
        var order = OrderPlaced.Create(7);

        Assert.Equal(order, Pass(order));
    }

    [Fact]
    public void Members_of_all_kinds_return_unchanged()
    {
        var all = new AllKinds
        {
            Time = new DateTime(2026, 12, 21, 1, 2, 3, DateTimeKind.Unspecified),
            Times =
            [
                new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc),
                new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Unspecified),
            ],
            Zone = new DateTimeOffset(2026, 12, 21, 1, 2, 3, TimeSpan.FromHours(-5)),
            Day = new DateOnly(2026, 12, 21),
            Duration = TimeSpan.FromTicks(12345),
            Id = Guid.NewGuid(),
            Price = 1.10m,
            Letter = 'ß',
            Large = BigInteger.Pow(10, 40),
            Maybe = null,
            Number = 3,
            Bytes = [1, 2, 3],
            Ids = [Guid.NewGuid(), Guid.NewGuid()],
            Names = ["b", "a"],
            Prices = new Dictionary<Currency, Money> { [Currency.Dollar] = new(1, Currency.Dollar) },
            Pair = ("x", 5),
            Text = null,
        };

        Assert.Equivalent(all, Pass(all), strict: true);
        Assert.Equal(all.Times.Select(time => time.Kind), Pass(all).Times!.Select(time => time.Kind));
    }

    [Fact]
    public void Objects_are_created_as_by_the_default_serializer()
    {
        Assert.Equal("set", Pass(new WithPrivateSetter("set")).Text);
        Assert.Equal((1, 2), Pass(new Derived(1) { Other = 2 }) is var derived ? (derived.Number, derived.Other) : default);
        Assert.Equal(new Internal(3), Pass(new Internal(3)));
        Assert.Equal(new Money(2, Currency.Dollar), Pass(new Money(2, Currency.Dollar)));
        Assert.NotNull(Pass(new Empty()));
    }

    [Fact]
    public void Computed_collections_are_computed_again() =>
        Assert.Equal([2], Pass(new WithComputedList(new List<int> { 1, 2 })).Even);

    [Fact]
    public void Versions_with_other_members_understand_each_other()
    {
        var old = new RecordFormat<Version1.Order>(_actors, null);
        var now = new RecordFormat<Version2.Order>(_actors, null);

        Assert.True(old.Understands(now.Schema) && now.Understands(old.Schema));
        Assert.Equal(
            new Version2.Order(new Version2.Address(null, "Bonn"), "7") { Note = "none" },
            now.Deserialize(old.Serialize(new Version1.Order("7", 5, new Version1.Address("Bonn", "Weg 1")))!));
        Assert.Equal(
            new Version1.Order("7", 0, new Version1.Address("Bonn", null)),
            old.Deserialize(now.Serialize(new Version2.Order(new Version2.Address("D", "Bonn"), "7") { Note = "new" })!));
    }

    [Fact]
    public void Versions_with_other_kinds_of_values_use_the_default_format()
    {
        var old = new RecordFormat<Version1.Order>(_actors, null);

        Assert.False(old.Understands(new RecordFormat<Version3.Order>(_actors, null).Schema));

        // A property that is only computed now, and that the old version reads.
        Assert.False(old.Understands(new RecordFormat<Version4.Order>(_actors, null).Schema));
        Assert.All(["x", "Id", "\t", "Id\tinteger"], schema => Assert.False(old.Understands(schema)));
    }

    [Theory]
    [InlineData(typeof(WithAddress), "Inner is of type System.Net.IPAddress")]
    [InlineData(typeof(TwoConstructors), "constructor")]
    [InlineData(typeof(OtherParameter), "the parameter text of the constructor")]
    [InlineData(typeof(Dictionary<Money, int>), "no hash code")]
    [InlineData(typeof(Action), "is of type System.Action")]
    [InlineData(typeof(WithFilledList), "would lose its field <Items>k__BackingField")]
    [InlineData(typeof(WithHiddenList), "would lose its field _items")]
    public void Types_that_do_not_fit_are_refused_with_the_reason(Type type, string reason) =>
        Assert.Contains(
            reason, Assert.Throws<UnfitTypeException>(() => new RecordSchema(type)).Message, StringComparison.Ordinal);

    [Fact]
    [Trait("Category", "Slow")]
    public void Invalid_bytes_only_throw()
    {
        var format = new RecordFormat<OrderPlaced>(_actors, null);
        var valid = format.Serialize(OrderPlaced.Create(1))!;
        var random = new Random(1);
        for (var i = 0; i < 20_000; i++)
        {
            byte[] bytes = [.. valid];
            for (var changes = random.Next(1, 4); changes > 0; changes--)
                bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            _ = Record.Exception(() => format.Deserialize(bytes[..random.Next(bytes.Length + 1)]));
        }

        // A map with four billion members.
        Assert.ThrowsAny<Exception>(() => format.Deserialize([0xDF, 0xFF, 0xFF, 0xFF, 0xFF]));
    }

    private static T Pass<T>(T message)
        where T : notnull
    {
        var format = new RecordFormat<T>(_actors, null);
        return (T)format.Deserialize(format.Serialize(message)!);
    }

    public sealed class AllKinds
    {
        public DateTime Time { get; set; }

        public DateTime[]? Times { get; set; }

        public DateTimeOffset Zone { get; set; }

        public DateOnly Day { get; set; }

        public TimeSpan Duration { get; set; }

        public Guid Id { get; set; }

        public decimal Price { get; set; }

        public char Letter { get; set; }

        public BigInteger Large { get; set; }

        public int? Maybe { get; set; } = 5;

        public float? Number { get; set; }

        public byte[]? Bytes { get; set; }

        public IEnumerable<Guid>? Ids { get; set; }

        public ImmutableArray<string> Names { get; set; }

        public IReadOnlyDictionary<Currency, Money>? Prices { get; set; }

        public (string, int) Pair { get; set; }

        public string? Text { get; set; } = "default";
    }

    public sealed class WithPrivateSetter
    {
        public WithPrivateSetter(string text) => Text = text;

        private WithPrivateSetter()
        {
        }

        public string? Text { get; private set; }
    }

    public abstract class Base(int number)
    {
        public int Number { get; } = number;
    }

    public sealed class Derived(int number) : Base(number)
    {
        public int Other;
    }

    internal sealed record Internal(int Number);

    public sealed record Empty;

    public sealed record WithAddress(System.Net.IPAddress Inner);

    public sealed class TwoConstructors
    {
        public TwoConstructors(int number) => Number = number;

        public TwoConstructors(int number, int other) => Number = number + other;

        public int Number { get; }
    }

    public sealed class OtherParameter(string text)
    {
        public int Length { get; } = text.Length;
    }

    public sealed class WithFilledList(string text)
    {
        public string Text { get; } = text;

        public List<int> Items { get; } = [];
    }

    public sealed class WithHiddenList(string text)
    {
        private readonly List<int> _items = [];

        public string Text { get; } = text;

        public IEnumerable<int> Items => _items;
    }

    public sealed record WithComputedList(IReadOnlyList<int> Numbers)
    {
        public List<int> Even => [.. Numbers.Where(number => number % 2 == 0)];
    }

    private static class Version1
    {
        public sealed record Order(string Id, int Count, Address To);

        public sealed record Address(string? City, string? Street);
    }

    private static class Version2
    {
        public sealed record Order(Address To, string Id)
        {
            public string Note { get; init; } = "none";
        }

        public sealed record Address(string? Country, string? City);
    }

    private static class Version3
    {
        public sealed record Order(string Id, string Count);
    }

    private static class Version4
    {
        public sealed record Order(string Id)
        {
            public int Count => Id.Length;
        }
    }
}
