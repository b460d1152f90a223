using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using Akka.Cluster;

namespace ActorUdp.Remote;

/// <summary>
/// The feature <c>lossless-hand-off</c> in one actor system. It gives the actors of Akka.Cluster.Sharding their gates, and
/// reports the waits that reach their limit. Thread-safe.
/// </summary>
internal sealed class HandOffContext(UdpRemoting remoting)
{
    private const int MaximumNamed = 5;

    private readonly ReplicatorExit _exit = new(remoting.System, TransportEnvironment.Of(remoting.System).Time);

    public UdpRemoting Remoting => remoting;

    public TimeProvider Time => remoting.Core.Clock.Provider;

    public MonotonicNanos Now => remoting.Core.Clock.Now;

    /// <summary>Creates an actor with a gate, as Akka's provider would without one. Null: it isn't such an actor.</summary>
    public IInternalActorRef? TryCreate(ActorSystemImpl system, Props props, IInternalActorRef supervisor, ActorPath path)
    {
        var kind = HandOffInternals.ActorOf(props, path);
        if (kind == ShardingActor.None)
            return null;
        if (HandOffInternals.RemembersWithReplicators(props))
            _exit.OnRemembersEntities();
        var dispatcher = system.Dispatchers.Lookup(props.Dispatcher);

        // Inside the queue for traces, which calls the actor itself.
        var mailbox = ActorTraces.Inside(
            system.Mailboxes.GetMailboxType(props, dispatcher.Configurator.Config),
            inner => new GatedQueue.Type(inner, actor => kind switch
            {
                ShardingActor.Region => new RegionGate(this, actor),
                ShardingActor.Shard => new ShardGate(this, actor),
                ShardingActor.Replicator => _exit.NewGate(this, actor),
                _ => new CoordinatorGate(this, actor),
            }));
        return new LocalActorRef(system, props, dispatcher, mailbox, supervisor, path);
    }

    /// <param name="wait">The wait that has reached its limit.</param>
    /// <param name="region">The path of the region.</param>
    /// <param name="shard">The shard; null if the wait concerns the whole region.</param>
    /// <param name="entities">The names of the entities that haven't finished.</param>
    public void OnTimeout(HandOffWait wait, ActorPath region, string? shard, string[] entities)
    {
        var type = Uri.UnescapeDataString(region.Name);
        var named = string.Join(", ", entities.Take(MaximumNamed).Select(Uri.UnescapeDataString))
            + (entities.Length > MaximumNamed ? $" and {entities.Length - MaximumNamed} more" : "");
        var problem = wait switch
        {
            HandOffWait.Fence => $"The owner of shard {shard} hasn't confirmed this node's messages",
            HandOffWait.Start => $"Shard {shard} must move, but hasn't started",
            HandOffWait.Drain when entities is [] => $"Shard {shard} must move, but hasn't passed all messages to its entities",
            HandOffWait.Drain => $"Shard {shard} must move, but the entities {named} haven't finished their messages",
            _ => "This region stops, but the coordinator or another region hasn't confirmed its last messages",
        };
        remoting.Log.Warning(
            "{ShardType}: {Problem} within {Seconds} s. The hand-off continues, and messages may be lost (docs/deployments.md).",
            type, problem, wait.Limit() / MonotonicNanos.PerSecond);
        TransportMetrics.CountHandOffTimeout(remoting.Core.Metered, wait, type, shard);
    }

    /// <summary>
    /// A coordinator whose node is leaving begins no rebalancing. Its successor wouldn't know about a shard that is half moved.
    /// </summary>
    private sealed class CoordinatorGate(HandOffContext context, IActorRef coordinator) : MailboxGate(context, coordinator)
    {
        protected override bool Passes(in Envelope envelope) => !HandOffInternals.IsRebalanceTick(envelope.Message)
            || (CoordinatedShutdown.Get(Cell.System).ShutdownReason is null
                && Cluster.Get(Cell.System).SelfMember.Status is not (MemberStatus.Leaving or MemberStatus.Exiting));
    }
}
