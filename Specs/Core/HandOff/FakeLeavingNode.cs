using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.HandOff;

/// <summary>A node for which nothing is left to wait, unless a spec changes that.</summary>
internal sealed class FakeLeavingNode : ILeavingNode<string>, IOwnMember
{
    private const long Second = MonotonicNanos.PerSecond;

    public List<string> Actions { get; } = [];

    public bool IsUp { get; set; } = true;
    public bool IsExiting { get; set; } = true;
    public bool LeavesInOrder { get; set; } = true;
    public bool MayWait { get; set; } = true;
    public bool AreAllReachable { get; set; } = true;
    public bool IsStuck { get; set; }
    public bool IsExitSeen { get; set; } = true;
    public bool HasSpedUpGossip { get; set; } = true;
    public AkkasLeaveTimes Times => new(Regions: 9 * Second, Singletons: 9 * Second, Exit: 3 * Second, Removal: 4 * Second);

    public bool AwaitsRoles { get; set; }
    public bool AnyMemberStays { get; set; } = true;
    public bool OthersLeave { get; set; }
    public bool AnyActorHasSuccessor { get; set; } = true;
    public bool AllActorsHaveSuccessors { get; set; } = true;
    public bool HostsActors { get; set; }
    public IEnumerable<string> Entities => ["entity"];
    public IEnumerable<string> LastEntities => Entities;
    public int UnmovedShards { get; set; }
    public bool HasMovedShards => UnmovedShards == 0;
    public bool IsShardDraining { get; set; }
    public bool IsShardStalled { get; set; }
    public bool IsCoordinatorBusy { get; set; }
    public IEnumerable<string> Singletons => ["singleton"];
    public bool IsSingletonBehind { get; set; }
    public bool HandsOver { get; set; } = true;
    public bool IsSingletonOnItsWay { get; set; }
    public int LeaversAhead { get; set; }
    public bool IsAnnounced { get; set; } = true;
    public bool ProxiesAwaitExit { get; set; }
    public bool CanAskLate { get; set; } = true;
    public RemovalNews RemovalNews { get; set; } = RemovalNews.Unknown;
    public bool IsProxyHolding { get; set; }
    public bool SharesReplicator { get; set; }
    public bool RemembersEntities { get; set; }
    public bool AreRelaysSettled { get; set; } = true;

    public void AskWhoStays()
    {
    }

    public void LimitIntake(IEnumerable<string> actors, long until)
    {
    }

    public void AskForRemoval() => Actions.Add("ask for removal");
    public void Begin() => Actions.Add("begin");
    public void MoveShards() => Actions.Add("move");
    public void MoveLastShards() => Actions.Add("move last");
    public void Announce(bool holdsProxies) => Actions.Add(holdsProxies ? "hold" : "announce");
    public void OnUnconfirmed(long waited) => Actions.Add("warn");
    public void Gossip() => Actions.Add("gossip");
    public void FinishRelays() => Actions.Add("finish");
}
