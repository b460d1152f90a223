namespace Shop;

// Orleans generates serializers for types with this attribute. An immutable message isn't copied before it is sent.
[GenerateSerializer]
[Immutable]
public sealed partial record Order;

[GenerateSerializer]
[Immutable]
public sealed partial record Line;

[GenerateSerializer]
[Immutable]
public sealed partial record Query;

[GenerateSerializer]
[Immutable]
public sealed partial record Catalog;

[GenerateSerializer]
[Immutable]
public sealed partial record Article;
