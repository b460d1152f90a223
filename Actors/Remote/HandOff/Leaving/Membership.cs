using ActorUdp.Protocol;
using Akka.Cluster;

namespace ActorUdp.Remote.HandOff;

/// <summary>What a leaving node needs to know about the cluster. Akka's view may be a moment late. Thread-safe.</summary>
internal sealed class Membership(LocalNode local)
{
    private volatile Member[] _last = [];
    private long _unhurriedExit = long.MinValue;

    public Cluster Cluster => field ??= Cluster.Get(local.System);

    public bool IsUp => !Cluster.IsTerminated && Cluster.SelfMember.Status == MemberStatus.Up;

    /// <summary>Whether this node is Leaving or Exiting.</summary>
    public bool HasLeft => Cluster.SelfMember.Status is MemberStatus.Leaving or MemberStatus.Exiting;

    /// <summary>Whether this node has begun to shut down, or will.</summary>
    public bool Leaves => HasLeft || CoordinatedShutdown.Get(local.System).ShutdownReason is not null;

    public bool AreAllReachable => Cluster.State.Unreachable.Count == 0;

    /// <summary>Whether an unreachable member keeps the leader from making others Exiting.</summary>
    public bool IsStuck =>
        Cluster.State.Unreachable.Any(member => member.Status is not (MemberStatus.Down or MemberStatus.Exiting));

    /// <summary>
    /// Whether no other node can be counting down to start this node's actors. An exiting node is removed without being downed,
    /// as soon as it is unreachable.
    /// </summary>
    public bool MayWait => IsUp || (!Cluster.IsTerminated && HasLeft && AreAllReachable);

    /// <summary>When this node would have exited without <see cref="Gossip"/>, in nanoseconds. It is an estimate.</summary>
    public long UnhurriedExit => Volatile.Read(ref _unhurriedExit);

    /// <summary>The other members that haven't left, the oldest first. After this node's exit: the last known ones.</summary>
    /// <param name="role">Null or empty: any.</param>
    public IEnumerable<Member> Others(string? role = null)
    {
        if (Cluster is { State.Members: { Count: > 0 } members, IsTerminated: false })
        {
            _last = [.. members.Order(Member.AgeOrdering).Where(member => member.Address != Cluster.SelfAddress
                && member.Status is MemberStatus.Joining or MemberStatus.WeaklyUp or MemberStatus.Up)];
        }
        return _last.Where(member => string.IsNullOrEmpty(role) || member.HasRole(role));
    }

    /// <summary>The member at an address, unless it is exiting or down.</summary>
    public Member? Find(Address address) => Cluster.State.Members.FirstOrDefault(
        member => member.Address == address && member.Status is MemberStatus.Up or MemberStatus.Leaving);

    public Address AddressOf(IActorRef actor) => actor.Path.Address.HasLocalScope ? Cluster.SelfAddress : actor.Path.Address;

    /// <summary>Selects an actor of any member, this one included.</summary>
    public ActorSelection Select(Address member, IEnumerable<string> path) =>
        local.System.ActorSelection(new RootActorPath(member) / path);

    /// <summary>Sends this node's gossip to the members that haven't seen it, and then to the leader.</summary>
    public void Gossip()
    {
        var state = Cluster.State;

        // Each round of Akka's gossip doubles the members that know. Then the leader must take its turn.
        var rounds = Math.Ceiling(Math.Log2(Math.Max(state.Members.Count, 1)));
        var time = MonotonicNanos.ToNanos((rounds * Cluster.Settings.GossipInterval) + Cluster.Settings.LeaderActionsInterval);
        Interlocked.CompareExchange(ref _unhurriedExit, local.Clock.Now.Value + time, long.MinValue);
        var daemon = local.System.ActorSelection(FailoverInternals.ClusterDaemon);
        foreach (var other in state.Members.Select(member => member.Address).Where(other => other != Cluster.SelfAddress))
        {
            if (!state.SeenBy.Contains(other) || other == state.Leader)
                daemon.Tell(FailoverInternals.GossipTo(other), ActorRefs.NoSender);
        }
    }
}
