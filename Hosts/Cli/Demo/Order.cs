namespace ActorUdp.Cli.Demo;

/// <summary>A typical message of an application. Akka's default serializer writes it without any configuration.</summary>
internal sealed record Order(
    long Number, string Customer, string City, string Note, double Total, DateTime Placed, List<OrderLine> Lines)
{
    /// <summary>An order with three lines.</summary>
    public static Order Example { get; } = new(
        1_000_001, "Ada Miller", "São Paulo", "gift", 129.95, new DateTime(2026, 12, 19, 8, 30, 0, DateTimeKind.Utc),
        [new OrderLine("lamp", 1), new OrderLine("bulb", 4), new OrderLine("cable", 2)]);
}

/// <summary>A line of an <see cref="Order"/>.</summary>
internal sealed record OrderLine(string Item, int Count);
