using System.Runtime.CompilerServices;

namespace ActorUdp.Remote;

/// <summary>
/// Finds the shard of a message that a region forwards. Types are known by name, because the application may lack the package.
/// Thread-safe.
/// </summary>
internal sealed class ShardInternals(Config config, ILoggingAdapter log)
{
    private const string Sharding = AkkaEntry.Sharding;
    private const string Region = $"{Sharding}.ShardRegion";
    private const string Extractor = $"{Sharding}.IMessageExtractor";
    private const string Envelope = $"{Sharding}.ShardingEnvelope";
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
        AkkaEntry.Type(Envelope, Sharding),
        AkkaEntry.Method(typeof(ActorCell), "get_Actor", typeof(ActorBase)),

        // SlowSerializerSpec fails without them.
        AkkaEntry.Later("the paths /system/sharding/NAME and /system/sharding/NAMECoordinator/singleton/coordinator", Sharding));

    /// <summary>Whether a path, without an address, is that of a coordinator, of a region, or of an actor beside it.</summary>
    public bool IsSharding(string path) => path.StartsWith(_guardian, StringComparison.Ordinal)
        && (path.IndexOf('/', _guardian.Length) < 0 || path.EndsWith("/singleton/coordinator", StringComparison.Ordinal));

    /// <returns>Null unless the calling thread runs a region or proxy that forwards a message of the application.</returns>
    public string? ShardOf(object message, ActorPath recipient)
    {
        try
        {
            if (InternalCurrentActorCellKeeper.Current is not { } cell || TraceInternals.ActorOf(cell) is not { } actor)
                return null;
            if (!_regions.TryGetValue(actor, out var region))
                _regions.Add(actor, region = actor.GetType().FullName == Region && _works.Value ? new(actor) : null);
            return region?.ShardOf(message, recipient);
        }
        catch (Exception)
        {
            // The extractor belongs to the application. Without a shard, the message stays in order with all others.
            return null;
        }
    }

    private static Type? TypeOf(string field) => AkkaEntry.FindType(Region, Sharding)?.GetField(field, AkkaEntry.Any)?.FieldType;

    /// <summary>Owned by the region's turn.</summary>
    private sealed class LocalRegion(ActorBase region)
    {
        private readonly string _name = Uri.EscapeDataString((string)Read(region, NameField));
        private readonly Func<object, string?> _entityOf = Method<Func<object, string?>>(region, "EntityId");
        private readonly Func<string, object, string?> _shardOf = Method<Func<string, object, string?>>(region, "ShardId");

        // That of the last message of the application. Most regions get few types.
        private Type? _ordinary;

        public string? ShardOf(object message, ActorPath recipient)
        {
            var type = message.GetType();
            if (recipient.Name != _name || (type != _ordinary && IsInternal(type)))
                return null;
            _ordinary = type;
            return _entityOf(message) is { } entity ? _shardOf(entity, message) : null;
        }

        private static object Read(ActorBase owner, string field) =>
            owner.GetType().GetField(field, AkkaEntry.Any)!.GetValue(owner)!;

        private static T Method<T>(ActorBase owner, string name)
            where T : Delegate =>
            TypeOf(ExtractorField)!.GetMethod(name, typeof(T).GenericTypeArguments[..^1])!
                .CreateDelegate<T>(Read(owner, ExtractorField));

        // Some extractors find an entity for every message.
        private bool IsInternal(Type type) => type.Assembly == region.GetType().Assembly
            ? type.FullName != Envelope
            : type.Assembly == typeof(Identify).Assembly || type.Assembly == typeof(ShardInternals).Assembly;
    }
}
