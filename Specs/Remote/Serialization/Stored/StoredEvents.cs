using System.Collections.Frozen;
using System.Collections.Immutable;

// The golden files name these types, so they never change.
namespace ActorUdp.Specs.Remote.Json.Stored;

/// <summary>The events in the golden files.</summary>
public static class StoredEvents
{
    public static object[] All() =>
    [
        new Booked("room 4", 0, 2.50m),
        new Changed { SendsMail = false, Retries = 0, Name = null },
        new Stamped(Guid.AllBitsSet, [new("a", 1, 2)]),
        new Paid<Payment>(new Card("4242")),
        new Paid<Payment>(Guid.AllBitsSet),
        new Paid<Memory<byte>>(new byte[] { 1, 2 }),
        new Paid<Stack<int>>(new([1, 2])),
        new Paid<IReadOnlyList<int>>([1, 2]),
        new Paid<ImmutableDictionary<string, int>>(ImmutableDictionary<string, int>.Empty.Add("a", 1)),
        new Paid<Dictionary<Card, int>>(new() { [new("4242")] = 1 }),
        new Paid<FrozenSet<int>>([1]),
        new Paid<System.Numerics.Decimal64>(System.Numerics.Decimal64.Parse("19.99")),
        new Paid<TimeOnly>(new(9, 8, 7)),
        new Paid<Exception>(new ArgumentException("Too late.", "day")),
    ];
}

public union Payment(Card, Guid);

public sealed record Card(string Number);

public sealed record Booked(string Room, int Nights, decimal Price);

public sealed record Paid<T>(T How);

public sealed record Changed
{
    public bool SendsMail { get; init; } = true;

    public int Retries { get; init; } = 3;

    public string? Name { get; init; } = "none";
}

public sealed class Stamped
{
    public Stamped()
    {
    }

    internal Stamped(Guid id, List<Booked> bookings)
    {
        Id = id;
        Bookings = bookings;
    }

    public Guid Id { get; }

    public List<Booked> Bookings { get; } = [];
}
