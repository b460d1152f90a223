using ActorUdp.Protocol;
using Akka.Cluster;

namespace ActorUdp.Remote.HandOff;

/// <summary>What a leaving node needs to know about the cluster. Akka's view may be a moment late. Thread-safe.</summary>
internal sealed class Membership(LocalNode local) : IOwnMember
{
    private volatile Member[] _last = [];
    private volatile bool _hasSpedUpGossip;

    public Cluster Cluster => field ??= Cluster.Get(local.System);

    public bool IsUp => !Cluster.IsTerminated && Cluster.SelfMember.Status == MemberStatus.Up;

    /// <summary>Whether this node is Leaving or Exiting.</summary>
    public bool HasLeft => Cluster.SelfMember.Status is MemberStatus.Leaving or MemberStatus.Exiting;

    /// <summary>Whether this node has begun to shut down, or will.</summary>
    public bool Leaves => HasLeft || CoordinatedShutdown.Get(local.System).ShutdownReason is not null;

    public bool AreAllReachable => Cluster.State.Unreachable.Count == 0;

    public bool IsStuck =>
        Cluster.State.Unreachable.Any(member => member.Status is not (MemberStatus.Down or MemberStatus.Exiting));

    /// <summary>
    /// Whether no other node can be counting down to start this node's actors. An exiting node is removed without being downed,
    /// as soon as it is unreachable. Other leavers may be unreachable because they have ended.
    /// </summary>
    public bool MayWait => IsUp || (!Cluster.IsTerminated && HasLeft && !IsStuck);

    public bool IsExiting => Cluster.SelfMember.Status == MemberStatus.Exiting;

    public bool HasSpedUpGossip => _hasSpedUpGossip;

    public bool LeavesInOrder => IsUp || (HasLeft && !Cluster.IsTerminated);

    public bool IsExitSeen =>
        Others().All(other => other.Status != MemberStatus.Up || Cluster.State.SeenBy.Contains(other.Address));

    public AkkasLeaveTimes Times
    {
        get
        {
            var gossip = MonotonicNanos.ToNanos(Cluster.Settings.GossipInterval);
            var leader = MonotonicNanos.ToNanos(Cluster.Settings.LeaderActionsInterval);

            // Each round of gossip doubles the members that know. Then the leader must take its turn.
            var rounds = (long)Math.Ceiling(Math.Log2(Math.Max(Cluster.State.Members.Count, 1)));

            // The first gossip leaves at once. Only among a few members, no slow one uses up that gain.
            var gain = rounds == 2 ? gossip / 2 : 0;
            return new(
                Regions: TimeOf(CoordinatedShutdown.PhaseClusterShardingShutdownRegion),
                Singletons: TimeOf(CoordinatedShutdown.PhaseClusterExiting),
                Exit: (rounds * gossip) + leader - gain,
                Removal: leader + (3 * gossip));
        }
    }

    /// <param name="role">Null or empty: any.</param>
    public IEnumerable<Member> WithRole(string? role) => Cluster.State.Members.Where(member => HasRole(member, role));

    public bool IsMember(Address address) => Cluster.State.Members.Any(member => member.Address == address);

    /// <summary>The other members that haven't left, the oldest first. After this node's exit: the last known ones.</summary>
    /// <param name="role">Null or empty: any.</param>
    public IEnumerable<Member> Others(string? role = null)
    {
        if (Cluster is { State.Members: { Count: > 0 } members, IsTerminated: false })
        {
            _last = [.. members.Order(Member.AgeOrdering).Where(member => member.Address != Cluster.SelfAddress
                && member.Status is MemberStatus.Joining or MemberStatus.WeaklyUp or MemberStatus.Up)];
        }
        return _last.Where(member => HasRole(member, role));
    }

    /// <summary>The other members that are Leaving or Exiting.</summary>
    public IEnumerable<Member> OtherLeavers() => Cluster.State.Members.Where(
        member => member.Status is MemberStatus.Leaving or MemberStatus.Exiting && member.Address != Cluster.SelfAddress);

    /// <summary>The member at an address, unless it is exiting or down.</summary>
    public Member? Find(Address address) => Cluster.State.Members.FirstOrDefault(
        member => member.Address == address && member.Status is MemberStatus.Up or MemberStatus.Leaving);

    public Address AddressOf(IActorRef actor) => actor.Path.Address.HasLocalScope ? Cluster.SelfAddress : actor.Path.Address;

    /// <summary>Selects an actor of any member, this one included.</summary>
    public ActorSelection Select(Address member, IEnumerable<string> path) =>
        local.System.ActorSelection(new RootActorPath(member) / path);

    /// <summary>
    /// Sends this node's gossip to the members that haven't seen it, and to the leader. Each answers if it knows more.
    /// </summary>
    /// <param name="withNews">Members that are about to change their own status.</param>
    public void Gossip(IEnumerable<Member> withNews)
    {
        _hasSpedUpGossip |= Leaves && !IsExiting;
        var state = Cluster.State;
        var daemon = local.System.ActorSelection(FailoverInternals.ClusterDaemon);
        var changing = withNews.ToHashSet();
        foreach (var other in state.Members.Where(member => member.Address != Cluster.SelfAddress))
        {
            var mayKnowMore = other.Address == state.Leader || (other.Status == MemberStatus.Up && changing.Contains(other));

            // An exiting member never says that it has seen gossip, and may have ended.
            var knowsLess = other.Status != MemberStatus.Exiting && !state.SeenBy.Contains(other.Address);
            if (mayKnowMore || knowsLess)
                daemon.Tell(FailoverInternals.GossipTo(other.Address), ActorRefs.NoSender);
        }
    }

    private static bool HasRole(Member member, string? role) => string.IsNullOrEmpty(role) || member.HasRole(role);

    private long TimeOf(string phase) =>
        MonotonicNanos.ToNanos(CoordinatedShutdown.Get(local.System).Timeout(phase)) - MonotonicNanos.PerSecond;
}
