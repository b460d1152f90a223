using Akka.Actor;
using Newtonsoft.Json;

namespace ActorUdp.Compatibility;

/// <summary>A message of an application, in Akka's default format. Its members have the types that people use.</summary>
internal sealed record Order(
    int Number,
    string Customer,
    decimal Total,
    double Weight,
    long? Discount,
    bool IsPaid,
    Guid Id,
    DateTime Placed,
    DateTimeOffset Delivered,
    TimeSpan Patience,
    Payment Payment,
    IReadOnlyList<Item> Items,
    Dictionary<string, object> Remarks,
    byte[] Signature) : IToEntity
{
    public string Entity => Customer;

    public static Order Create(int number) => new(
        number,
        $"customer {number % 20} \"É\" 漢字\n",
        number + 0.25m,
        number / 3.0,
        number % 2 == 0 ? number : null,
        IsPaid: true,
        new Guid(number, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11),
        new DateTime(2026, 12, 19, 8, 30, 0, 123, DateTimeKind.Utc),
        new DateTimeOffset(2026, 12, 20, 8, 30, 0, TimeSpan.FromHours(9)),
        TimeSpan.FromMilliseconds(number),
        Payment.Card,
        new List<Item> { new("tea", 2), new GiftItem("cup", 1, "Paris") },
        new Dictionary<string, object> { ["floor"] = 3, ["door"] = "left", ["weight"] = 1.5 },
        [1, 2, 3]);

    /// <summary>Everything that the order contains, with the types of its items.</summary>
    public string ToText() => JsonConvert.SerializeObject(this) + string.Join(',', Items.Select(item => item.GetType().Name));
}

internal enum Payment
{
    Cash,
    Card,
}

internal record Item(string Name, int Count);

internal sealed record GiftItem(string Name, int Count, string For) : Item(Name, Count);

/// <summary>A message to a sharded entity.</summary>
internal interface IToEntity
{
    string Entity { get; }
}

/// <summary>The answer to an order.</summary>
/// <param name="Order">The order as it arrived.</param>
/// <param name="Text">Its text there.</param>
/// <param name="Node">The address of the node that has the entity.</param>
/// <param name="Clerk">An actor there.</param>
internal sealed record Receipt(Order Order, string Text, string Node, IActorRef Clerk);

/// <summary>Asks an actor for the <see cref="SeenSpan"/> of this message.</summary>
internal sealed record ShowSpan;

/// <summary>The span in which an actor has handled a message.</summary>
/// <param name="Context">The trace, the parent, the trace state and the baggage; empty without a span.</param>
/// <param name="Names">Its source, kind and name, and the names of its attributes.</param>
internal sealed record SeenSpan(string Context, string[] Names);

/// <summary>A message that Hyperion serializes.</summary>
internal sealed record Parcel(string Content, int Weight);
