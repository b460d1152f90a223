using ActorUdp.Diagnostics;

namespace ActorUdp.Remote.Statistics;

/// <summary>
/// The names under which messages are counted. Only the names of entities contain the ID of an
/// entity. Other nodes choose some of these names, so each is a short line of text. Thread-safe.
/// </summary>
internal sealed class Labels(ShardInternals sharding)
{
    /// <summary>The type of a message without its envelopes.</summary>
    public static Type TypeOf(object message) => Envelopes.Open(message)?.GetType() ?? typeof(object);

    // A region keeps changing its cell, which is therefore slow to read. Applications send nothing to the actors beside it.
    public bool IsRegion(ActorRefWithCell actor) => sharding.IsChildOfGuardian(actor.Path);

    public bool IsSharded(string path) => sharding.IsBelowGuardian(path);

    /// <summary>What <see cref="OfRecipient"/> needs. It is cheap, and doesn't keep the message alive.</summary>
    public static object TargetOf(object message, IActorRef recipient) =>
        message is ActorSelectionMessage selection ? new Selection(recipient.Path, selection.Elements) : recipient;

    public static string Of(Type type) => ShortText.Of(type, static plain =>
        plain.DeclaringType is { } outer && ActorInternals.IsOfApplication(plain) ? $"{outer.Name}.{plain.Name}" : plain.Name);

    public static string Of(Address? node) => node is null ? MessageReport.ThisNode : ShortText.Of($"{node.Host}:{node.Port}");

    /// <summary>A type of entity, or the path of a top-level actor. The names of its descendants may be IDs.</summary>
    public string OfRecipient(object target)
    {
        // The name of a proxy differs from that of its region. One that has stopped has no arguments.
        if (target is ActorRefWithCell { Underlying.Props: { Arguments: [string type, ..] } } actor && IsRegion(actor))
            return ShortText.Of(type);
        var path = target switch
        {
            IActorRef other => other.Path.ToStringWithoutAddress(),
            ActorSelection selection => $"{new Selection(selection.Anchor.Path, selection.Path)}",
            ICanTell => target.GetType().Name,
            _ => $"{target}",
        };
        return ShortText.Of(path.Split('/', 5) switch
        {
            [_, RemotingInternals.Temporary, ..] => "(callers of Ask)",
            [_, var daemon, _, _, var deployer] when $"/{daemon}" == RemotingInternals.Daemon && target is not string =>
                OfRecipient($"/{deployer}"),
            [_, _, _, var region, ..] when sharding.IsBelowGuardian(path) => Uri.UnescapeDataString(region),
            [_, var guardian, ['$', ..], ..] when target is ActorRefWithCell or string => $"/{guardian}/(unnamed)",
            [_, var guardian, var top, _, ..] => $"/{guardian}/{Uri.UnescapeDataString(top)}/*",
            _ => Uri.UnescapeDataString(path),
        });
    }

    /// <summary>The entity that a region forwards a message to, or else the local one that sends it; null: none.</summary>
    public (string Shard, string Entity)? OfEntity(in Outgoing message, string recipient) =>
        message.Sequence is { Name: { } shard, Entity: { } entity } ? Join(recipient, shard, entity)
        : TracedSender.Remove(message.Sender) is ActorRefWithCell sender ? EntityAt(sender)
        : null;

    /// <summary>The entity that a message from another node is for, or else the one that has sent it; null: none.</summary>
    public (string Shard, string Entity)? OfReceived(IActorRef sender, IActorRef recipient) => recipient switch
    {
        IRequest { State: { Shard: { } shard, Entity: { } entity, Recipient: { } region } } =>
            Join(OfRecipient(region), shard, entity),
        _ => EntityAt(recipient) ?? EntityAt(sender),
    };

    /// <summary>The names of a shard and of an entity in it.</summary>
    public static (string Shard, string Entity) Join(string type, string shard, string entity)
    {
        // Some extractors give each entity a shard with the same name. Hashing extractors number their shards.
        var isKnown = entity != Sequence.UnknownEntity;
        var mayNameEntity = (!isKnown || shard == entity) && !ushort.TryParse(shard, out _);
        var shardName = ShortText.Of($"{type}/{(mayNameEntity ? "*" : shard)}");
        return (shardName, isKnown ? ShortText.Of($"{type}/{shard}/{entity}") : MessageReport.Others);
    }

    private (string, string)? EntityAt(IActorRef actor) =>
        actor.Path.Depth >= 5 && actor.Path.ToStringWithoutAddress() is var path && sharding.IsBelowGuardian(path)
        && !sharding.IsOfCoordinator(actor)
        && Array.ConvertAll(path.Split('/', 7), Uri.UnescapeDataString) is [_, _, _, var region, var shard, var entity, ..]
            ? Join(region, shard, entity)
            : null;

    private sealed record Selection(ActorPath Anchor, SelectionPathElement[] Elements)
    {
        public override string ToString() => UdpActorRef.PathOf(new(this, Elements), Anchor.ToStringWithoutAddress());
    }
}
