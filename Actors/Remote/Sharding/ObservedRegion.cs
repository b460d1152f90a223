namespace ActorUdp.Remote.Sharding;

/// <summary>Knows the shard of the messages that a local region or proxy is forwarding. Owned by that actor.</summary>
/// <param name="type">The type of its entities.</param>
internal sealed class ObservedRegion(string type)
{
    private readonly string _name = Uri.EscapeDataString(type);

    // The extractor's last result, and the number of the region's message that it is for.
    private (string? Shard, string? Entity) _chosen;
    private int _turn = -1;

    /// <summary>Null until the region has chosen its first shard.</summary>
    public ActorCell? Cell { get; set; }

    public void OnChosen(string? shard, string entity)
    {
        _chosen = (shard, entity);
        _turn = Cell!.CurrentEnvelopeId;
    }

    /// <returns>No shard unless the region forwards the message to another region of its type.</returns>
    public (string? Shard, string? Entity) ShardOf(object message, ActorPath recipient)
    {
        if (Cell!.CurrentMessage is not { } handled || recipient.Name != _name)
            return default;
        if (Cell.CurrentEnvelopeId == _turn)
            return _chosen;
        if (ExtractorInternals.ReleasedBy(handled) is { } shard)
            return (shard, ExtractorInternals.EntityIn(message) ?? Sequence.UnknownEntity);
        return default;
    }
}
