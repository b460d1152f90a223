namespace ActorUdp.Remote.Messages;

/// <summary>Messages that must stay in order, and that may change their lane together. Others have the default value.</summary>
/// <param name="Region">The path of a shard region; null for the answers to an <c>Ask</c>.</param>
/// <param name="Name">The shard, or the name of the caller. Null: the message follows all shards of the region.</param>
/// <param name="Entity">The entity of one message, for statistics. It doesn't distinguish sequences.</param>
internal readonly record struct Sequence(string? Region, string? Name, string? Entity = null)
{
    /// <summary>The entity of a message that a region has buffered. Only another call of the extractor could name it.</summary>
    public const string UnknownEntity = "";

    public bool IsNone => Region is null && Name is null;

    public bool IsShard => Region is not null && Name is not null;

    public bool Equals(Sequence other) => Name == other.Name && Region == other.Region;

    // Paths are long, and a node has few regions.
    public override int GetHashCode() => HashCode.Combine(Name, Region?.Length);
}
