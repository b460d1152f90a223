namespace ActorUdp;

/// <summary>The known bug that is active in this process (docs/internals/simulation.md#mutations).</summary>
internal static class Mutation
{
    /// <summary>The names of all mutations. Only special builds contain any: Mutations.targets inserts them here.</summary>
    public static IReadOnlyList<string> Names { get; } = [];

    /// <summary>The name of the active mutation, or null. Don't change it while a simulation runs.</summary>
    public static string? Active { get; set; }

    /// <summary>Whether this mutation is active.</summary>
    public static bool Is(string name) => Active == name;
}
