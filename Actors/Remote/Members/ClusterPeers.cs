using ActorUdp.Protocol;
using Akka.Cluster;

namespace ActorUdp.Remote.Members;

/// <summary>
/// Connects to new members of the cluster before the first message to them, and publishes round-trip times. Ends this node if the
/// others have removed it.
/// </summary>
internal sealed class ClusterPeers(
    ILoggingAdapter log, RemotePeers peers, Quarantines quarantines, ITestLinks? tests, FailedMembers failed,
    UndialableMembers undialable, MixedCluster mixed)
    : UntypedActor, IWithTimers
{
    private static readonly TimeSpan _interval = TimeSpan.FromSeconds(5);

    private readonly Cluster _cluster = Cluster.Get(Context.System);

    // The members that have said that this node was removed.
    private readonly HashSet<UniqueAddress> _removedBy = [];

    // The other members that have joined, and aren't removed.
    private readonly HashSet<UniqueAddress> _added = [];
    private bool _isLeaving;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        _cluster.Subscribe(
            Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.IReachabilityEvent));
        Context.System.EventStream.Subscribe(Self, typeof(FailoverCompleted));
        Timers.StartPeriodicTimer(nameof(Tick), new Tick(), _interval);
    }

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        failed.OnEvent(message);
        if (message is ClusterEvent.IMemberEvent { Member: var own } && own.UniqueAddress.Equals(_cluster.SelfUniqueAddress))
            _isLeaving = own.Status is MemberStatus.Exiting or MemberStatus.Down or MemberStatus.Removed;
        switch (message)
        {
            case RemovedBy by when tests?.Find(by.Name) is { IsCut: true } cut:
                var self = Self;
                cut.Hear(() => self.Tell(by, ActorRefs.NoSender));
                break;
            case RemovedBy by:
                OnRemovedBy(by);
                break;
            case UndialableMembers.Notice:
                undialable.OnNotice(Sender.Path.Address);
                break;
            case ClusterEvent.MemberRemoved removed:
                OnRemoved(removed.Member.UniqueAddress);
                break;
            case ClusterEvent.IMemberEvent
            {
                Member: { Status: MemberStatus.Joining or MemberStatus.WeaklyUp or MemberStatus.Up } member,
            }
                when !member.Address.Equals(_cluster.SelfAddress):
                _added.Add(member.UniqueAddress);
                AkkaLink.Post(peers.Of(member.Address), static (node, _) => node.ForgetRemoval());
                break;
            case Tick:
                failed.ForgetOld();
                foreach (var member in _cluster.State.Members)
                {
                    if (peers.Find(member.Address)?.Snapshot is { IsConnected: true, Link: { } link })
                    {
                        var statistics = link.Connection.Stats;
                        Context.System.EventStream.Publish(
                            new ClusterPeerRoundTrip(member.UniqueAddress, statistics.Rtt, statistics.MinimumRtt));
                    }
                }
                break;
        }

        // For a node that ends, Akka removes all members.
        if (_cluster.IsTerminated || _isLeaving)
            return;
        if (message is ClusterEvent.IMemberEvent or TransportKnown or Tick)
            mixed.Update(_added);
    }

    private void OnRemoved(UniqueAddress member)
    {
        _added.Remove(member);
        if (AkkaAddresses.TryToPeer(member.Address, out var name))
            quarantines.Removed.Add(name, member.Uid);

        // If one gossip replaces a member, Akka 1.5.75 publishes the successor first, and later versions the removal.
        var hasSuccessor = _added.Any(other => other.Address.Equals(member.Address));
        if (!hasSuccessor && peers.Find(member.Address) is { } peer)
            AkkaLink.Post(peer, (node, _) => node.OnMemberRemoved(peer, member.Uid));
    }

    // A node that was paused would keep its entities until its own resolver has decided, although they already run elsewhere.
    private void OnRemovedBy(RemovedBy by)
    {
        UniqueAddress[] members = [.. _cluster.State.Members.Where(member => member.Status != MemberStatus.Down)
            .Select(member => member.UniqueAddress)];
        _removedBy.UnionWith(members.Where(member => member.Uid == by.Uid
            && AkkaAddresses.TryToPeer(member.Address, out var name) && name.Equals(by.Name)));
        var count = members.Count(_removedBy.Contains);
        if (2 * count <= members.Length || !members.Contains(_cluster.SelfUniqueAddress) || _cluster.IsTerminated)
            return;
        log.Warning(
            "{Count} of {Members} members say that this node was removed from the cluster. It shuts down now.", count,
                members.Length);
        _removedBy.Clear();
        _cluster.Down(_cluster.SelfAddress);
    }

    /// <summary>A node has rejected this one, because the cluster has removed it.</summary>
    public sealed record RemovedBy(PeerAddress Name, AkkaUid Uid) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    /// <inheritdoc cref="IMembers.OnTransportKnown"/>
    public sealed record TransportKnown : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed record Tick : INoSerializationVerificationNeeded;
}
