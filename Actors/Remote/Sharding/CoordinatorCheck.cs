using ActorUdp.Diagnostics;
using Akka.Cluster;

namespace ActorUdp.Remote.Sharding;

/// <summary>
/// Waits until another member is up, and warns that the coordinator of a shard region keeps its state in memory. That is Akka's
/// default, and harmless on a single node.
/// </summary>
internal sealed class CoordinatorCheck(ILoggingAdapter log, string type, string journal) : UntypedActor
{
    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private bool _isDone;

    public static bool Works(LocalNode local) =>
        local.Checks.Works(CoordinatorInternals.Feature(), "There is no warning about the in-memory journal.");

    /// <summary>Starts such an actor if a new region needs it.</summary>
    public static void OnRegionCreated(LocalNode local, IActorRef region, Props props)
    {
        if (Works(local) && CoordinatorInternals.MemoryJournalOf(props, local.System.Settings.Config) is { } journal)
        {
            var check = AkkaProps.Create<CoordinatorCheck>(local.Log, Uri.UnescapeDataString(region.Path.Name), journal);
            local.System.SystemActorOf(check.WithDeploy(Deploy.Local), $"actor-udp-coordinator-check-{region.Path.Uid}");
        }
    }

    protected override void PreStart() =>
        _cluster.Subscribe(Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.MemberUp));

    // The actor doesn't stop, because events that are on their way would become dead letters.
    protected override void OnReceive(object message)
    {
        if (_isDone || message is not ClusterEvent.MemberUp up || up.Member.Address.Equals(_cluster.SelfAddress))
            return;
        _isDone = true;
        _cluster.Unsubscribe(Self);
        log.Warning(
            "{ShardType}: The shard coordinator keeps its state in the in-memory journal {Journal}. When the coordinator moves "
                + "to another node, that state is lost, and entities can run on two nodes at once. Set "
                + "akka.cluster.sharding.state-store-mode = ddata (with Akka.Hosting: ShardOptions.StateStoreMode), or use a "
                + "journal that all nodes share. Stop all nodes for this change ({Help}).",
            type, journal, Manual.At("docs/guide/deployments.md#prepare-sharding"));
    }
}
