namespace ActorUdp.Specs.Remote.Json;

// Structs with initial values.
public record struct Retry()
{
    public int Limit { get; set; } = 3;

    public string? Name { get; set; } = "";
}

public record struct Window(string? Name, int Size = 4)
{
    public TimeSpan Time { get; init; } = TimeSpan.FromSeconds(1);

    public List<int>? Steps { get; } = [1];
}

public struct Started
{
    public long Count = 5;
    public string? Name = "started";

    public Started()
    {
    }

    public DateTime At { get; private set; } = DateTime.UnixEpoch;
}

public struct Seeded
{
    public Seeded() => Seed = 9;

    public Seeded(int seed) => Seed = seed;

    public int Seed { get; }

    public string? Text { get; set; }
}

public readonly struct Section(int from, int to)
{
    public int From { get; } = from;

    public int To { get; } = to;

    public int Length => To - From;
}

public struct Plain
{
    public int Number;
    public string? Text;

    public readonly double Half => Number / 2.0;
}

public sealed record Retries(
    Retry One, Retry? Maybe, List<Retry>? Many, Retry[]? Array, Dictionary<string, Retry>? Table,
    object? Any, Window Window, Window? Last, Started Started);

public sealed class RetryHolder
{
    public Retry One { get; set; }

    public Retry? Maybe { get; set; } = new Retry { Limit = 8 };

    public Window Window { get; set; } = new("w");

    public Started Started;

    public Section Range { get; set; } = new(1, 2);

    public Plain Plain { get; set; }

    public Seeded? Seeded { get; set; }
}

public sealed record PlainStructs(
    Plain Plain, Plain? Maybe, Section Range, List<Section>? Ranges, (int, string?) Pair, Money? Money);

// Initial values.
public sealed class Initial
{
    public int Number = 3;
    public readonly int Fixed = 4;
    public string? Text = "text";

    public bool Enabled { get; set; } = true;

    public bool? Maybe { get; set; } = true;

    public int? Count { get; set; } = 7;

    public double Ratio { get; init; } = 0.5;

    public Color Color { get; private set; } = Color.Green;

    public List<string?>? Tags { get; set; } = ["initial"];

    public Line? Line { get; set; } = new("initial", 1, 2);

    public object? Any { get; set; } = 5;

    public Dictionary<string, int>? Table { get; set; } = new() { ["initial"] = 1 };
}

public sealed record InitialRecord(
    string Id, int Count = 5, string? Text = "default", double? Ratio = 0.5, Color Color = Color.Green)
{
    public bool Enabled { get; init; } = true;

    public int? Limit { get; set; } = 9;

    public required string Needed { get; init; }

    public string Joined => Id + Text;

    public List<int> Numbers { get; init; } = [1, 2];
}
