namespace Shop;

/// <summary>A small request to an entity. The answer is the same record, or a <see cref="Catalog"/>.</summary>
public sealed partial record Query(string Entity, long Number, bool WantsList)
{
    /// <summary>Creates a request for each of so many entities.</summary>
    public static Query[] ForAll(int entities, bool wantsList) =>
        [.. Enumerable.Range(0, entities).Select(entity => new Query($"cart-{entity}", entity, wantsList))];
}

/// <summary>An answer with a list of small records.</summary>
public sealed partial record Catalog(List<Article> Articles)
{
    public const int Length = 200;

    public static Catalog Instance { get; } =
        new([.. Enumerable.Range(1, Length).Select(number => new Article($"article-{number}", number, 9.95m + number))]);
}

/// <summary>An item of a <see cref="Catalog"/>.</summary>
public sealed partial record Article(string Name, int Count, decimal Price);
