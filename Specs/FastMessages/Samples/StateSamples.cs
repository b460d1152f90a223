namespace ActorUdp.Specs.FastMessages.Samples;

/// <summary>Private state, and setters and constructors that change or check values.</summary>
internal static class StateSamples
{
    public static object[] Create() =>
    [
        new Email("  Ann@Example.COM "), new Email("bob"),
        new Percent(50), new Percent(0),
        new Prefixed("7"), new Prefixed(""),
        new NormalizingSetter { Name = " a " }, new NormalizingSetter(),
        new ClampingSetter { Volume = 500 }, new ClampingSetter { Volume = 0 }, new ClampingSetter(),
        new PositiveAmount(5), new PositiveAmount(1),
        new CheckedSetter { Name = "a" }, new CheckedSetter { Name = "b", Count = 3 },
        new DependentSetters { Width = 2, Height = 3 }, new DependentSetters(),
        new OrderOfSetters { Maximum = 200, Value = 150 }, new OrderOfSetters { Value = 5 },
        Counter.After(3), Counter.After(0),
        Account.With("ann", 100, 50), Account.With("ann"),
        new CachedText(5).Used(), new CachedText(5),
        new FieldBehindOtherType { Day = 3 }, new FieldBehindOtherType(),
        new UsesFieldKeyword { Name = " a " }, new UsesFieldKeyword(),
        Status.Open, Status.Closed,
        new HasStatus(Status.Open, "id"), new HasStatus(Status.Closed, null),
        new OrderId(7), new OrderId(0), new HasOrderId(new OrderId(7), new CustomerId("ann")),
        new HasOrderId(default, new CustomerId("")),
        Option<int>.Some(5), Option<int>.None, new HasOption(Option<string>.Some("a"), Option<int>.None),
        new HasOption(Option<string>.None, Option<int>.Some(0)),
        Either<string, int>.OfLeft("a"), Either<string, int>.OfRight(0),
        new Money2(10.50m, "EUR"), new Money2(0m, "USD"),
        new Price(new Money2(1m, "EUR"), 0.19m), new Price(new Money2(0m, "EUR"), 0m),
        new CountsCreations("a"), new CountsCreations("b"),
        new TimeOfCreation("a", new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc)), new TimeOfCreation("a", null),
        new GeneratedId { Id = Guid.Empty }, new GeneratedId { Id = new Guid("11111111-2222-3333-4444-555555555555") },
        new ThrowingGetter { Name = "a" }, new ThrowingGetter { Name = "a", Value = "b" },
        new ComputedInit { First = "a", Last = "b" }, new ComputedInit(),
    ];
}

public sealed class Email(string value)
{
    public string Value { get; } = value.Trim().ToLowerInvariant();
}

/// <summary>The constructor can't be called with the value of the property.</summary>
public sealed class Percent(double value)
{
    public double Value { get; } = value / 100;
}

public sealed class Prefixed(string id)
{
    public string Id { get; } = $"order-{id}";
}

public sealed class NormalizingSetter
{
    private string _name = "initial";

    public string Name
    {
        get => _name;
        set => _name = value.Trim();
    }
}

public sealed class ClampingSetter : ILikeDotNetty
{
    private int _volume = 50;

    public int Volume
    {
        get => _volume;
        set => _volume = Math.Clamp(value, 0, 100);
    }
}

public sealed class PositiveAmount(int amount)
{
    public int Amount { get; } = amount > 0 ? amount : throw new ArgumentOutOfRangeException(nameof(amount));
}

public sealed class CheckedSetter
{
    private string? _name;
    private int _count = 1;

    public string? Name
    {
        get => _name;
        set => _name = value ?? throw new ArgumentNullException(nameof(value));
    }

    public int Count
    {
        get => _count;
        set => _count = value > 0 ? value : throw new ArgumentOutOfRangeException(nameof(value));
    }
}

public sealed class DependentSetters
{
    private int _width = 1;
    private int _height = 1;

    public int Width
    {
        get => _width;
        set
        {
            _width = value;
            Area = _width * _height;
        }
    }

    public int Height
    {
        get => _height;
        set
        {
            _height = value;
            Area = _width * _height;
        }
    }

    public int Area { get; private set; } = 1;
}

public sealed class OrderOfSetters
{
    private int _value = 1;

    public int Value
    {
        get => _value;
        set => _value = Math.Min(value, Maximum);
    }

    public int Maximum { get; set; } = 100;
}

/// <summary>No member shows the state.</summary>
public sealed class Counter
{
    private int _count;

    public static Counter After(int increments)
    {
        var counter = new Counter();
        while (increments-- > 0)
            counter._count++;
        return counter;
    }

    public bool IsAbove(int limit) => _count > limit;
}

public sealed class Account
{
    private readonly List<decimal> _bookings = [];

    public string? Owner { get; private set; }

    public decimal Balance => _bookings.Sum();

    public static Account With(string owner, params decimal[] bookings)
    {
        var account = new Account { Owner = owner };
        account._bookings.AddRange(bookings);
        return account;
    }
}

public sealed record CachedText(int Number)
{
    private string? _text;

    public CachedText Used()
    {
        _text ??= $"number {Number}";
        return this;
    }
}

public sealed class FieldBehindOtherType
{
    private DayOfWeek _day = DayOfWeek.Friday;

    public int Day
    {
        get => (int)_day;
        set => _day = (DayOfWeek)value;
    }
}

public sealed class UsesFieldKeyword
{
    public string Name
    {
        get;
        set => field = value.Trim();
    } = "initial";
}

/// <summary>A closed set of objects instead of an enumeration.</summary>
public sealed class Status
{
    public static readonly Status Open = new(1, "open");
    public static readonly Status Closed = new(2, "closed");

    private Status(int id, string name) => (Id, Name) = (id, name);

    public int Id { get; }

    public string Name { get; }
}

public sealed record HasStatus(Status Status, string? Id);

public readonly record struct OrderId(long Value);

public readonly record struct CustomerId(string Value);

public sealed record HasOrderId(OrderId Id, CustomerId Customer);

public readonly struct Option<T> : IPartlyPrivate
{
    private readonly T _value;

    private Option(T value) => (_value, HasValue) = (value, true);

    public static Option<T> None => default;

    public bool HasValue { get; }

    public static Option<T> Some(T value) => new(value);

    public T OrElse(T other) => HasValue ? _value : other;

    public object WithoutPrivateState() => HasValue ? Some(default!) : None;
}

public sealed record HasOption(Option<string> Text, Option<int> Number) : IPartlyPrivate
{
    public object WithoutPrivateState() =>
        new HasOption((Option<string>)Text.WithoutPrivateState(), (Option<int>)Number.WithoutPrivateState());
}

public abstract record Either<TLeft, TRight>
{
    public static Either<TLeft, TRight> OfLeft(TLeft value) => new Left(value);

    public static Either<TLeft, TRight> OfRight(TRight value) => new Right(value);

    public sealed record Left(TLeft Value) : Either<TLeft, TRight>;

    public sealed record Right(TRight Value) : Either<TLeft, TRight>;
}

public sealed record Money2(decimal Amount, string Currency)
{
    public static Money2 operator +(Money2 a, Money2 b) => a with { Amount = a.Amount + b.Amount };
}

public sealed class Price(Money2 net, decimal tax)
{
    public Money2 Net { get; } = net;

    public decimal Tax { get; } = tax;

    public Money2 Gross { get; } = net with { Amount = net.Amount * (1 + tax) };
}

public sealed class CountsCreations(string name)
{
    private static int _count;

    public static int Count => _count;

    public string Name { get; } = Interlocked.Increment(ref _count) > 0 ? name : "";
}

public sealed class TimeOfCreation(string name, DateTime? at)
{
    public string Name { get; } = name;

    public DateTime At { get; } = at ?? new DateTime(2026, 12, 31, 0, 0, 0, DateTimeKind.Utc);
}

public sealed class GeneratedId
{
    public Guid Id { get; set; } = Guid.NewGuid();
}

public sealed class ThrowingGetter
{
    public string? Name { get; set; }

    public string? Value { private get; set; }

    public string Checked => Value ?? throw new InvalidOperationException("no value");
}

public sealed record ComputedInit
{
    public string First { get; init; } = "x";

    public string Last { get; init; } = "y";

    public string Full => $"{First} {Last}";
}
