using System.Collections.ObjectModel;

namespace ActorUdp.Specs.FastMessages.Samples;

/// <summary>Collections without a setter, which are filled after the constructor.</summary>
internal static class FilledCollectionSamples
{
    public static object[] Create() =>
    [
        new Cart { Items = { "tea", "cup" } }, new Cart(),
        new CartOf("ann") { Items = { "tea" } }, new CartOf("ann"),
        new CartWithMap("ann") { Prices = { ["tea"] = 3 }, Codes = { 1 } }, new CartWithMap("ann"),
        new CartWithInitialItems { Items = { "second" } }, new CartWithInitialItems(), Cleared(),
        new CartWithInitialItemsAndSetter { Items = ["second"] },
        new CartWithInitialItemsAndSetter(),
        new CartWithInitialItemsAndSetter { Items = [] },
        Guarded("tea", "cup"), Guarded(),
        GuardedOf("ann", "tea"), GuardedOf("ann"),
        new CopiedItems(["a", "b"]), new CopiedItems([]),
        new CopiedToPrivateList(["a"]), new CopiedToPrivateList([]),
        new FieldCollection { Items = { 1, 2 } }, new FieldCollection(),
        new ReadOnlyView("n", ["a"]), new ReadOnlyView("n", []),
        new CartOfObjects("id") { Lines = { new CartLine("tea", 2) } }, new CartOfObjects("id"),
    ];

    private static CartWithInitialItems Cleared()
    {
        var message = new CartWithInitialItems();
        message.Items.Clear();
        return message;
    }

    private static GuardedCart Guarded(params string[] items)
    {
        var message = new GuardedCart();
        Array.ForEach(items, message.Add);
        return message;
    }

    private static GuardedCartOf GuardedOf(string customer, params string[] items)
    {
        var message = new GuardedCartOf(customer);
        Array.ForEach(items, message.Add);
        return message;
    }
}

public sealed class Cart
{
    public List<string> Items { get; } = [];
}

public sealed class CartOf(string customer)
{
    public string Customer { get; } = customer;

    public List<string> Items { get; } = [];
}

public sealed record CartWithMap(string Customer)
{
    public Dictionary<string, int> Prices { get; } = [];

    public HashSet<int> Codes { get; } = [];
}

public sealed class CartWithInitialItems
{
    public List<string> Items { get; } = ["first"];
}

public sealed class CartWithInitialItemsAndSetter
{
    public List<string> Items { get; set; } = ["first"];
}

public sealed class GuardedCart
{
    private readonly List<string> _items = [];

    public IReadOnlyList<string> Items => _items;

    public void Add(string item) => _items.Add(item);
}

public sealed class GuardedCartOf(string customer)
{
    private readonly List<string> _items = [];

    public string Customer { get; } = customer;

    public ReadOnlyCollection<string> Items => _items.AsReadOnly();

    public void Add(string item) => _items.Add(item);
}

public sealed class CopiedItems(IEnumerable<string> items)
{
    public IReadOnlyList<string> Items { get; } = items.ToList();
}

public sealed class CopiedToPrivateList(IEnumerable<string> items)
{
    private readonly List<string> _items = [.. items];

    public IEnumerable<string> Items => _items;
}

public sealed class FieldCollection
{
    public readonly List<int> Items = [];
}

public sealed class ReadOnlyView(string name, List<string> items)
{
    public string Name { get; } = name;

    public IReadOnlyCollection<string> Items => items;
}

public sealed record CartLine(string Product, int Quantity);

public sealed class CartOfObjects(string id)
{
    public string Id { get; } = id;

    public IList<CartLine> Lines { get; } = new List<CartLine>();
}
