namespace ActorUdp.Json;

/// <summary>The content of a type whose JSON can't be read, or only describes it, as that of a <c>Memory</c> does.</summary>
/// <param name="Parts">The types of its parts. Their order is a part of the stored format.</param>
/// <param name="Take">Returns the parts of a value. Those that are null aren't written.</param>
/// <param name="Create">Creates a value from its parts.</param>
/// <param name="IsPlain">Whether the parts have all state, and no code of the application runs for them.</param>
internal sealed record Substitute(Type[] Parts, Func<object, object?[]> Take, Func<object?[], object> Create, bool IsPlain = true)
{
    /// <summary>The names of the parts in JSON, which begin with a dollar sign.</summary>
    public string[] Names { get; init; } = [.. Parts.Select((_, i) => $"${i}")];

    /// <summary>Whether Akka's reader restores some members, which are therefore still written.</summary>
    public bool KeepsMembers { get; init; }

    /// <summary>A substitute with one part.</summary>
    public static Substitute Of<T, TPart>(Func<T, TPart> take, Func<TPart, T> create, bool isPlain = true)
        where T : notnull => new([typeof(TPart)], value => [take((T)value)], parts => create((TPart)parts[0]!), isPlain);
}
