namespace ActorUdp.Specs.FastMessages.Samples;

internal static class RecordSamples
{
    public static object[] Create() =>
    [
        new Ping(),
        new AddItem("tea", 2), new AddItem("", 0), new AddItem(null!, -1),
        new CreateUser("ann", "ann@example.com", null), new CreateUser("bob", "", 42), new CreateUser("", "x", 0),
        new Shipment("7", new Address("Weg 1", "Bonn", "53111"), new Address("Weg 2", "Köln", null)),
        new Shipment(null, null, null),
        new Measurement(1.5, -0.0, double.NaN), new Measurement(0, double.MaxValue, double.NegativeInfinity),
        new Transfer(Guid.Parse("11111111-2222-3333-4444-555555555555"), 10.50m, "EUR"), new Transfer(Guid.Empty, 0m, "EUR"),
        new Point3(1, 2, 3), new Point3(0, 0, 0),
        new GetStatus { Id = "7" }, new GetStatus { Id = "7", IsVerbose = true, Timeout = TimeSpan.FromSeconds(3) },
        new Outer.Inner(5), new Outer.Inner(0),
        new Paged<Address>([new Address("a", "b", "c")], 1), new Paged<int>([1, 2], 0), new Paged<string>([], 0),
        new Notify("id"), new Notify("id", false, 0, null), new Notify("id", true, 7, "x"),
        new Renamed("a") { Text = "b" }, new Renamed(null!) { Text = null },
    ];
}

public sealed record Ping;

public sealed record AddItem(string Product, int Quantity);

public record CreateUser(string Name, string Email, int? Age);

public sealed record Address(string Street, string City, string? Code);

public sealed record Shipment(string? Id, Address? From, Address? To);

public sealed record Measurement(double Value, double Low, double High);

public readonly record struct Transfer(Guid Id, decimal Amount, string Currency);

public record struct Point3(int X, int Y, int Z);

public sealed record GetStatus
{
    public required string Id { get; init; }

    public bool IsVerbose { get; init; }

    public TimeSpan? Timeout { get; init; }
}

public static class Outer
{
    public sealed record Inner(int Value);
}

public sealed record Paged<T>(List<T> Items, int Page);

public sealed record Notify(string Id, bool IsLoud = true, int Priority = 5, string? Text = "none");

public sealed record Renamed(string Name)
{
    public string? Text { get; set; }
}
