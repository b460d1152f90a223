namespace ActorUdp.Remote.Internals;

/// <summary>Knows the actors of Akka.Cluster.Sharding by their paths. Thread-safe.</summary>
internal sealed class ShardInternals(Config config)
{
    private const string Coordinator = "Coordinator/singleton/coordinator";

    private readonly string _guardian = $"/system/{config.GetString("akka.cluster.sharding.guardian-name", "sharding")}/";

    public static AkkaEntry Paths() =>
        AkkaEntry.Later($"the paths NAME, NAMEProxy and NAME{Coordinator} in /system/sharding", AkkaEntry.Sharding);

    /// <summary>Whether a path is that of a region, or of its proxy. Both paths have no address.</summary>
    public static bool IsRegionOrProxy(string path, string region) =>
        path.StartsWith(region, StringComparison.Ordinal) && path.AsSpan(region.Length) is "" or "Proxy";

    /// <summary>Whether a path, without an address, is that of a coordinator, of a region, or of an actor beside it.</summary>
    public bool IsSharding(string path) => path.StartsWith(_guardian, StringComparison.Ordinal)
        && (path.IndexOf('/', _guardian.Length) < 0 || path.EndsWith(Coordinator, StringComparison.Ordinal));

    /// <summary>
    /// Whether a path is below the guardian of sharding. Its next elements are the region, a shard and an entity.
    /// </summary>
    public bool IsBelowGuardian(string path) => path.StartsWith(_guardian, StringComparison.Ordinal);

    /// <summary>Whether a path is that of a region, of a proxy, or of an actor beside them.</summary>
    public bool IsChildOfGuardian(ActorPath path) =>
        path is { Depth: 3, Parent: { Parent.Name: RemotingInternals.Guardian } parent }
            && _guardian.AsSpan()[(RemotingInternals.Guardian.Length + 2)..^1].SequenceEqual(parent.Name);

    /// <summary>Whether a sender is a coordinator, or one of its children, which move the shards.</summary>
    public bool IsOfCoordinator(IActorRef? sender) => sender?.Path is { Depth: 5 or 6 } path
        && path.ToStringWithoutAddress() is var text
        && text.StartsWith(_guardian, StringComparison.Ordinal) && text.Contains(Coordinator, StringComparison.Ordinal);
}
