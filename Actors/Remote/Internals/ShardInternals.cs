using System.Runtime.CompilerServices;

namespace ActorUdp.Remote.Internals;

/// <summary>
/// Finds the shard that a message to a region belongs to. Types are known by name, because the application may lack the
/// package. Thread-safe.
/// </summary>
internal sealed class ShardInternals(Config config, ILoggingAdapter log)
{
    private const string Sharding = AkkaEntry.Sharding;
    private const string Region = $"{Sharding}.ShardRegion";
    private const string Extractor = $"{Sharding}.IMessageExtractor";
    private const string StartEntity = $"{Region}+StartEntity";
    private const string HandOff = $"{Sharding}.ShardCoordinator+HandOff";
    private const string Coordinator = "Coordinator/singleton/coordinator";
    private const string ExtractorField = "_messageExtractor";
    private const string NameField = "_typeName";

    private readonly string _guardian = $"/system/{config.GetString("akka.cluster.sharding.guardian-name", "sharding")}/";
    private readonly ConditionalWeakTable<ActorBase, LocalRegion?> _regions = [];

    // With the first region, because the check loads the package.
    private readonly Lazy<bool> _works = new(() => Feature().CheckOrWarn(log, "A large message delays all shards of a region."));

    public static AkkaFeature Feature() => new(
        "The separation of shards",
        AkkaEntry.That($"the field {Region}.{ExtractorField}", () => TypeOf(ExtractorField)?.FullName == Extractor, Sharding),
        AkkaEntry.That($"the field {Region}.{NameField}", () => TypeOf(NameField) == typeof(string), Sharding),
        AkkaEntry.Member(Extractor, "EntityId", Sharding),
        AkkaEntry.Member(Extractor, "ShardId", Sharding),
        HandOffInternals.Field(StartEntity, "EntityId", typeof(string)),
        HandOffInternals.Field(HandOff, "Shard", typeof(string)),
        AkkaEntry.Method(typeof(ActorCell), "get_Actor", typeof(ActorBase)),

        // SlowSerializerSpec fails without them.
        AkkaEntry.Later($"the paths NAME, NAMEProxy and NAME{Coordinator} in /system/sharding", Sharding));

    /// <summary>Whether a path is that of a region, or of its proxy. Both paths have no address.</summary>
    public static bool IsRegionOrProxy(string path, string region) =>
        path.StartsWith(region, StringComparison.Ordinal) && path.AsSpan(region.Length) is "" or "Proxy";

    /// <summary>Whether a path, without an address, is that of a coordinator, of a region, or of an actor beside it.</summary>
    public bool IsSharding(string path) => path.StartsWith(_guardian, StringComparison.Ordinal)
        && (path.IndexOf('/', _guardian.Length) < 0 || path.EndsWith(Coordinator, StringComparison.Ordinal));

    /// <summary>Whether a path is below the guardian of sharding. Its next elements are the region, a shard and an entity.</summary>
    public bool IsBelowGuardian(string path) => path.StartsWith(_guardian, StringComparison.Ordinal);

    /// <summary>Whether a path is that of a region, of a proxy, or of an actor beside them.</summary>
    public bool IsChildOfGuardian(ActorPath path) => path is { Depth: 3, Parent: { Parent.Name: RemotingInternals.Guardian } parent }
        && _guardian.AsSpan()[(RemotingInternals.Guardian.Length + 2)..^1].SequenceEqual(parent.Name);

    private static Type? TypeOf(string field) => AkkaEntry.FindType(Region, Sharding)?.GetField(field, AkkaEntry.Any)?.FieldType;

    /// <summary>Whether a sender is a coordinator, or one of its children, which move the shards.</summary>
    public bool IsOfCoordinator(IActorRef? sender) => sender?.Path is { Depth: 5 or 6 } path
        && path.ToStringWithoutAddress() is var text
        && text.StartsWith(_guardian, StringComparison.Ordinal) && text.Contains(Coordinator, StringComparison.Ordinal);

    /// <returns>No shard unless the calling thread runs a region or proxy that forwards the message, or moves a shard.</returns>
    public (string? Shard, string? Entity) ShardOf(object message, ActorPath recipient) =>
        ShardOf(InternalCurrentActorCellKeeper.Current, message, recipient);

    /// <summary>The shard that a local region will give a message to.</summary>
    public (string? Shard, string? Entity) ShardAt(ActorRefWithCell region, object message) =>
        ShardOf(region.Underlying as ActorCell, message, region.Path);

    private (string? Shard, string? Entity) ShardOf(ActorCell? cell, object message, ActorPath recipient)
    {
        try
        {
            if (cell is null || ActorInternals.ActorOf(cell) is not { } actor)
                return default;
            if (!_regions.TryGetValue(actor, out var region))
                _regions.TryAdd(actor, region = actor.GetType().FullName == Region && _works.Value ? new(actor) : null);
            return region is not null ? region.ShardOf(message, recipient)
                : message.GetType().FullName == HandOff && _works.Value ? (HandOffInternals.ShardOf(message), null)
                : default;
        }
        catch (Exception)
        {
            // The extractor belongs to the application. Without a shard, the message follows all others.
            return default;
        }
    }

    /// <summary>Thread-safe, because a region shares its extractor with all its shards.</summary>
    private sealed class LocalRegion(ActorBase region)
    {
        private readonly string _name = Uri.EscapeDataString((string)Read(region, NameField));
        private readonly Func<object, string?> _entityOf = Method<Func<object, string?>>(region, "EntityId");
        private readonly Func<string, object, string?> _shardOf = Method<Func<string, object, string?>>(region, "ShardId");
        private readonly Type _startEntity = AkkaEntry.FindType(StartEntity, Sharding)!;

        public (string? Shard, string? Entity) ShardOf(object message, ActorPath recipient)
        {
            if (recipient.Name != _name)
                return default;
            var entity = message.GetType() == _startEntity
                ? HandOffInternals.Read<string>(message, "EntityId")
                : _entityOf(message);
            return entity is null ? default : (_shardOf(entity, message), entity);
        }

        private static object Read(ActorBase owner, string field) =>
            owner.GetType().GetField(field, AkkaEntry.Any)!.GetValue(owner)!;

        private static T Method<T>(ActorBase owner, string name)
            where T : Delegate =>
            TypeOf(ExtractorField)!.GetMethod(name, typeof(T).GenericTypeArguments[..^1])!
                .CreateDelegate<T>(Read(owner, ExtractorField));
    }
}
