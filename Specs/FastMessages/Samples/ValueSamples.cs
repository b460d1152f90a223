using System.Globalization;
using System.Net;
using System.Numerics;
using System.Text;
using System.Text.RegularExpressions;

namespace ActorUdp.Specs.FastMessages.Samples;

/// <summary>Values of .NET.</summary>
internal static class ValueSamples
{
    private static readonly DateTime _utc = new DateTime(2026, 7, 1, 12, 30, 15, 123, DateTimeKind.Utc).AddTicks(4567);

    public static object[] Create() =>
    [
        new Integers(1, -1, 2, -2, 3, -3, 4, -4), new Integers(0, 0, 0, 0, 0, 0, 0, 0),
        new Integers(
            byte.MaxValue, sbyte.MinValue, ushort.MaxValue, short.MinValue, uint.MaxValue,
            int.MinValue, ulong.MaxValue, long.MinValue),
        new Fractions(0.1f, 0.1, 0.10m), new Fractions(float.NaN, double.PositiveInfinity, decimal.MaxValue),
        new Fractions(0, 0, 0), new Fractions(1, 1, 1.000m),
        new Letters('a', 'ß', '\0', '\n'), new Letters('"', '\\', '\ud800', ' '),
        new TextMessage("a\0b\r\n\t\"\\/<>&'\u2028"), new TextMessage("Grüße, 世界, 🙂"),
        new TextMessage("\ud83d"), new TextMessage(" "), new TextMessage(""),
        new TextMessage("2026-05-01T12:00:00+02:00"), new TextMessage("$ref"),
        new Times(_utc, _utc.ToLocalTime(), new DateTime(2026, 7, 1, 12, 0, 0, DateTimeKind.Unspecified)),
        new Times(default, default, default),
        new Times(DateTime.MinValue, DateTime.MaxValue, new DateTime(1900, 1, 1, 0, 0, 0, DateTimeKind.Utc)),
        new OptionalTimes(_utc.ToLocalTime(), new DateTimeOffset(_utc)), new OptionalTimes(null, null),
        new OffsetTime(new DateTimeOffset(2026, 7, 1, 12, 0, 0, TimeSpan.FromHours(-5))),
        new OffsetTime(default),
        new OffsetTime(DateTimeOffset.MaxValue),
        new DayAndTime(new DateOnly(2026, 7, 1), new TimeOnly(23, 59, 59, 999)), new DayAndTime(default, default),
        new Durations(TimeSpan.FromTicks(1), null),
        new Durations(TimeSpan.Zero, TimeSpan.Zero),
        new Durations(TimeSpan.MinValue, TimeSpan.FromDays(-400)),
        new TimeList([_utc, _utc.ToLocalTime()], new() { ["a"] = _utc.ToLocalTime() }), new TimeList([], []),
        new Identifiers(new Guid("11111111-2222-3333-4444-555555555555"), null), new Identifiers(Guid.Empty, Guid.Empty),
        new Links(new Uri("https://example.com/a?b=c#d"), new Uri("/relative", UriKind.Relative)),
        new Links(null, new Uri("HTTP://Example.com:80/ä b")),
        new Versions(new Version(1, 2, 3, 4), new Version(1, 0)), new Versions(null, null),
        new LargeNumbers(BigInteger.Pow(10, 40), Int128.MaxValue, UInt128.MaxValue), new LargeNumbers(0, 0, 0),
        new HalfNumber((Half)1.5), new HalfNumber(default),
        new ComplexNumber(new Complex(1, 2), new Vector3(1, 2, 3)), new ComplexNumber(default, default),
        new RuneAndIndex(new Rune('a'), ^1, 1..^2), new RuneAndIndex(default, default, default),
        new Network(IPAddress.Parse("10.0.0.1"), new IPEndPoint(IPAddress.IPv6Loopback, 80)), new Network(null, null),
        new HostPort(new DnsEndPoint("example.com", 443)), new HostPort(null),
        new Region(CultureInfo.GetCultureInfo("de-DE"), TimeZoneInfo.Utc), new Region(CultureInfo.InvariantCulture, null),
        new TypeReference(typeof(TextMessage), typeof(List<int>)), new TypeReference(null, typeof(int)),
        new Failed("id", new InvalidOperationException("outer", new ArgumentException("inner"))), new Failed("id", null),
        new FailedWithOwnError(new OrderException("7", "no tea")), new FailedWithOwnError(new OrderException("", "")),
        new Pattern(new Regex("^a+$", RegexOptions.IgnoreCase)), new Pattern(null),
        new Builder(new StringBuilder("abc")), new Builder(null),
        new Tuples((1, "a"), Tuple.Create(2, "b"), (1, (2, 3))), new Tuples(default, null!, default),
        new NamedTuple((Name: "a", Count: 1)), new NamedTuple(default),
        new LongTuple((1, 2, 3, 4, 5, 6, 7, 8, 9)), new LongTuple(default),
        new Pairs(new("a", 1), new(1, null)), new Pairs(default, default),
        new Enums(Priority.High, Access.Read | Access.Write, Small.B, Unsigned.Max, null),
        new Enums(Priority.Normal, Access.None, 0, 0, Priority.Low),
        new Enums((Priority)77, (Access)(-1), (Small)200, (Unsigned)5, (Priority)0),
        new InitialEnum { Value = Priority.Normal }, new InitialEnum(),
        new OptionalValues { A = 0, B = false, C = 0.0, D = DayOfWeek.Sunday },
        new OptionalValues(),
        new OptionalValues { A = null, B = null, C = null, D = null },
        new Bits(new System.Collections.BitArray([true, false, true])), new Bits(null),
        new LazyValue(new Lazy<int>(5)), new Callback(() => 5, "id"),
        new WithToken("id", CancellationToken.None), new WithTask("id", Task.CompletedTask),
        new Document(System.Text.Json.JsonDocument.Parse("""{"a":1}""").RootElement.Clone()),
        new Token(Newtonsoft.Json.Linq.JObject.Parse("""{"a":1}""")),
        new Pointer(5, 6),
    ];
}

public sealed record Integers(byte A, sbyte B, ushort C, short D, uint E, int F, ulong G, long H);

public sealed record Fractions(float Single, double Double, decimal Decimal);

public sealed record Letters(char A, char B, char C, char D);

public sealed record TextMessage(string Text);

public sealed record Times(DateTime Utc, DateTime Local, DateTime Unspecified);

public sealed record OptionalTimes(DateTime? Local, DateTimeOffset? Offset);

public sealed record OffsetTime(DateTimeOffset Time);

public sealed record DayAndTime(DateOnly Day, TimeOnly Time);

public sealed record Durations(TimeSpan Time, TimeSpan? Optional);

public sealed record TimeList(List<DateTime> Times, Dictionary<string, DateTime> ByName);

public sealed record Identifiers(Guid Id, Guid? Parent);

public sealed record Links(Uri? Absolute, Uri Other);

public sealed record Versions(Version? Full, Version? Short);

public sealed record LargeNumbers(BigInteger Big, Int128 Signed, UInt128 Unsigned);

public sealed record HalfNumber(Half Value);

public sealed record ComplexNumber(Complex Number, Vector3 Vector);

public sealed record RuneAndIndex(Rune Rune, Index Index, Range Range);

public sealed record Network(IPAddress? Address, IPEndPoint? EndPoint);

public sealed record HostPort(EndPoint? EndPoint);

public sealed record Region(CultureInfo Culture, TimeZoneInfo? Zone);

public sealed record TypeReference(Type? Type, Type Other);

public sealed record Failed(string Id, Exception? Error);

public sealed class OrderException(string orderId, string message) : Exception(message)
{
    public string OrderId { get; } = orderId;
}

public sealed record FailedWithOwnError(OrderException Error);

public sealed record Pattern(Regex? Regex);

public sealed record Builder(StringBuilder? Text);

public sealed record Tuples((int, string) Value, Tuple<int, string> Reference, (int, (int, int)) Nested);

public sealed record NamedTuple((string Name, int Count) Item);

public sealed record LongTuple((int, int, int, int, int, int, int, int, int) Numbers);

public sealed record Pairs(KeyValuePair<string, int> First, KeyValuePair<int, string?> Second);

public enum Small : byte
{
    A,
    B,
}

public enum Unsigned : ulong
{
    None,
    Max = ulong.MaxValue,
}

public sealed record Enums(Priority Priority, Access Access, Small Small, Unsigned Unsigned, Priority? Optional);

public sealed class InitialEnum
{
    public Priority Value { get; set; } = Priority.High;
}

public sealed class OptionalValues
{
    public int? A { get; set; } = 5;

    public bool? B { get; set; } = true;

    public double? C { get; set; } = 1.5;

    public DayOfWeek? D { get; set; } = DayOfWeek.Monday;
}

public sealed record Bits(System.Collections.BitArray? Flags);

public sealed record LazyValue(Lazy<int> Value);

public sealed record Callback(Func<int> Compute, string Id);

public sealed record WithToken(string Id, CancellationToken Token);

public sealed record WithTask(string Id, Task Done);

public sealed record Document(System.Text.Json.JsonElement Content);

public sealed record Token(Newtonsoft.Json.Linq.JObject Content);

public sealed record Pointer(nint Address, nuint Size);
