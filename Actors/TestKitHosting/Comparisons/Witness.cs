using Akka.Cluster;
using Akka.Event;

namespace ActorUdp.TestKit.Comparisons;

/// <summary>Notes what happens in the nodes of a run: changes of the cluster, and discarded messages. Thread-safe.</summary>
internal sealed class Witness
{
    private readonly SimulatedNetwork _network;
    private readonly List<(TimeSpan At, string Text)> _events = [];
    private readonly HashSet<string> _told = [];

    /// <summary>Call it before the first node starts.</summary>
    public Witness(SimulatedNetwork network)
    {
        _network = network;
        network.NodeAdded += Watch;
        network.Story.Told += text =>
        {
            lock (_events)
                _events.Add((network.Elapsed, text));
        };
    }

    public (TimeSpan At, string Text)[] Events
    {
        get
        {
            lock (_events)
                return [.. _events];
        }
    }

    private void Watch(SimulatedNode node)
    {
        EventTap.Watch<AllDeadLetters>(node.System, letter => OnDeadLetter(node, letter));
        if (node.HasCluster)
            WatchCluster(node);
    }

    // A method of its own, because it needs Akka.Cluster.
    private void WatchCluster(SimulatedNode node)
    {
        EventTap.Watch<ClusterEvent.IMemberEvent>(node.System, change =>
        {
            if (change is ClusterEvent.MemberUp)
                Tell(change.Member, "is up");

            // A node that ends sees all members removed.
            var isDowned = change is ClusterEvent.MemberRemoved { PreviousStatus: MemberStatus.Down };
            if (isDowned && !Cluster.Get(node.System).IsTerminated)
                Tell(change.Member, "is downed and removed");
        });
        EventTap.Watch<ClusterEvent.UnreachableMember>(node.System, change =>
        {
            if (change.Member.Status != MemberStatus.Exiting)
                Tell(change.Member, "is regarded as unreachable");
        });
    }

    // Each node publishes it, and the first one counts.
    private void Tell(Member member, string what)
    {
        lock (_events)
        {
            if (_told.Add($"{member.UniqueAddress} {what}"))
                _events.Add((_network.Elapsed, $"{member.Address.Host} {what}"));
        }
    }

    private void OnDeadLetter(SimulatedNode node, AllDeadLetters letter)
    {
        if (node.IsAlive && letter is DeadLetter or Dropped)
            _network.Discards!.OnDeadLetter(letter);
    }
}
