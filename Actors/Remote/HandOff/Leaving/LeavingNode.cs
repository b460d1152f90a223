using ActorUdp.Protocol;
using Akka.Cluster;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Connects the <see cref="Leave{TActor}"/> with this node's filters and singletons. It decides nothing. Owned by that leave.
/// </summary>
internal sealed class LeavingNode(
    LocalNode local, Filters filters, LocalSingletons singletons, Membership members, Neighbours neighbours, LossReports reports,
    IEnumerable<Relay> armed) : ILeavingNode<IActorRef>
{
    private readonly Intakes _intakes = new(reports, mayPause: false);
    private Task<object>[] _removalAnswers = [];

    // As they were when the shutdown began. The roles are those of regions with shards.
    private List<RegionFilter> _regions = [];
    private string?[] _regionRoles = [];
    private List<RegionFilter> _moving = [];

    // The members that haven't answered the announcement.
    private IEnumerable<Address> _silent = [];
    private volatile bool _proxiesAwaitExit;
    private volatile bool _remembersEntities;

    public bool AwaitsRoles => Roles.Count() > 1 && !neighbours.HaveAnswered;

    public bool AnyMemberStays => neighbours.AnyStays();

    public bool OthersLeave => neighbours.Leavers.Any();

    public bool AnyActorHasSuccessor => Roles.Any(neighbours.AnyStays);

    public bool AllActorsHaveSuccessors => Roles.All(neighbours.AnyStays);

    public bool HostsActors => singletons.Running.Any() || filters.All<RegionFilter>().Any(region => region.ShardActors.Any());

    public IEnumerable<IActorRef> Entities => EntitiesOf(_regions);

    public IEnumerable<IActorRef> LastEntities => EntitiesOf(_regions.Except(_moving));

    public int UnmovedShards => _regions.Sum(region => region.Unmoved.Count());

    public bool HasMovedShards => _moving.TrueForAll(region => region.HasMovedShards || !HasSuccessor(region));

    public bool IsShardDraining => _regions.Exists(region => region.IsDraining);

    public bool IsShardStalled => _regions.SelectMany(region => region.ShardFilters).Any(shard => shard.IsStalled);

    public bool IsCoordinatorBusy => filters.All<CoordinatorFilter>().Any(coordinator => coordinator.IsBusy);

    public IEnumerable<IActorRef> Singletons => singletons.Own.Select(manager => manager.Singleton).OfType<IActorRef>();

    public bool IsSingletonBehind =>
        Singletons.Any(singleton => ActorInternals.LoadOf(singleton) is { IsRunning: true, Queued: > 0 });

    public bool HandsOver => MovingRolesOf(singletons.Running).Any();

    public bool IsSingletonOnItsWay => MovingRolesOf(singletons.Managers.Except(singletons.Running)).Any(IsOnItsWay);

    public int LeaversAhead => MovingRolesOf(singletons.Running).SelectMany(LeaversAheadOf).Distinct().Count();

    public bool IsAnnounced => !_silent.Any();

    public bool ProxiesAwaitExit => _proxiesAwaitExit;

    public bool CanAskLate => singletons.Own.All(manager => MailboxFilter.Of(manager.Actor) is { IsBypassed: false });

    public bool IsProxyHolding => filters.All<ProxyFilter>().Any(proxy => proxy.AwaitsHandOver);

    public bool SharesReplicator =>
        filters.All<ReplicatorFilter>().Any() && members.Others().Any(other => other.Status == MemberStatus.Up);

    public bool RemembersEntities => _remembersEntities;

    public RemovalNews RemovalNews => true switch
    {
        _ when Array.Exists(_removalAnswers, answer => !answer.IsCompleted) => RemovalNews.Owed,
        _ when Array.TrueForAll(_removalAnswers, answer => Neighbours.Says(answer, LeaveQuestions.Hold)) => RemovalNews.Seen,
        _ => RemovalNews.Unknown,
    };

    public bool AreRelaysSettled => armed.All(relay => relay.IsSettled);

    private IEnumerable<string?> Roles => _regionRoles.Union(singletons.Own.Select(manager => manager.Role));

    /// <summary>A region stores its remembered entities with the replicators. Any thread.</summary>
    public void OnRemembersEntities() => _remembersEntities = true;

    public void Begin()
    {
        _regions = [.. filters.All<RegionFilter>()];
        _regionRoles = [.. _regions.Where(region => region.ShardActors.Any()).Select(region => region.Relay.Role)];
        foreach (var region in _regions.Where(region => !region.IsBypassed))
            region.Relay.Arm();
        foreach (var proxy in filters.All<ProxyFilter>().Where(proxy => !proxy.IsBypassed))
            proxy.Relay.Arm();
    }

    public void AskWhoStays() => neighbours.Refresh();

    public void MoveShards()
    {
        _moving = _regions.FindAll(HasSuccessor);
        _moving.ForEach(region => region.MoveShards());
    }

    public void LimitIntake(IEnumerable<IActorRef> actors, long until)
    {
        foreach (var actor in actors)
            _intakes.Limit(actor, until, local.Clock.Now.Value);
    }

    public void MoveLastShards()
    {
        foreach (var region in _regions.Except(_moving))
            region.MoveShards();
    }

    public void Announce(bool holdsProxies) => _silent = neighbours.AskAll(holdsProxies ? HoldAsync : AnnounceAsync);

    public void OnUnconfirmed(long waited)
    {
        if (_silent.FirstOrDefault() is not { } silent)
            return;
        foreach (var manager in singletons.Own.Where(manager => neighbours.AnyStays(manager.Role)))
            reports.OnUnconfirmed(manager.Actor, silent, waited);
    }

    public void Gossip() => members.Gossip(withNews: neighbours.Leavers);

    public void AskForRemoval() => _removalAnswers =
        [.. members.Others().Where(neighbours.Stays).Select(member => neighbours.Ask(member.Address, LeaveQuestions.Removed))];

    public void FinishRelays()
    {
        foreach (var relay in armed)
            relay.Finish();
    }

    private static IEnumerable<IActorRef> EntitiesOf(IEnumerable<RegionFilter> regions) =>
        regions.SelectMany(region => region.ShardActors).SelectMany(ActorInternals.ChildrenOf);

    private bool HasSuccessor(RegionFilter region) => neighbours.AnyStays(region.Relay.Role);

    private IEnumerable<string?> MovingRolesOf(IEnumerable<LocalSingletons.Manager> managers) =>
        managers.Select(manager => manager.Role).Distinct().Where(neighbours.AnyStays);

    private bool IsOnItsWay(string? role) =>
        Ranks.IsOnItsWay([.. RanksOf(role, other => other.IsOlderThan(members.Cluster.SelfMember))]);

    private IEnumerable<Member> LeaversAheadOf(string? role) =>
        Ranks.LeaversAhead(RanksOf(role, members.Cluster.SelfMember.IsOlderThan));

    private IEnumerable<Rank<Member>> RanksOf(string? role, Func<Member, bool> includes)
    {
        var homes = filters.All<NodeFilter>().SelectMany(node => node.Homes).ToHashSet();
        return members.WithRole(role).Where(includes).Order(Member.AgeOrdering)
            .Select(member => new Rank<Member>(member, CourseOf(member), homes.Contains(member)));
    }

    private MemberCourse CourseOf(Member member) => member.Status switch
    {
        MemberStatus.Up => neighbours.Stays(member) ? MemberCourse.Stays : MemberCourse.WillLeave,
        MemberStatus.Leaving => MemberCourse.Leaving,
        MemberStatus.Exiting => MemberCourse.Exiting,
        _ => MemberCourse.Absent,
    };

    private Task AnnounceAsync(Address member) => neighbours.Ask(member, LeaveQuestions.Exits);

    private Task HoldAsync(Address member)
    {
        _proxiesAwaitExit = true;
        return neighbours.Ask(member, LeaveQuestions.Hold);
    }
}
