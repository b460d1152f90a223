using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using Akka.Cluster;

namespace ActorUdp.Remote.HandOff;

/// <summary>Connects a shard region or proxy with its <see cref="RegionHandOff{TMessage, TRegion}"/>.</summary>
internal sealed class RegionFilter(
    Filters filters, IActorRef region, Relay relay, Leave<IActorRef> leave,
    Membership members, Neighbours neighbours, RemotePeers peers,
    LossReports reports) : MailboxFilter(filters, region), IShardRegion<Envelope, IActorRef>
{
    // The part of Akka's times that a region may use up.
    private const double Share = 0.9;

    // That of the last message of the application. Most regions get few types.
    private Type? _ordinary;

    private volatile bool _movesShards, _isLeaveKnown, _hasEnded;
    private bool _wasRegistered, _cannotWait;

    // Whether a member was downed, and no coordinator is known since then.
    private bool _followsCrash;
    private long? _shutdownAt, _moveTime;

    // The shards that wait for the coordinator, and since when there are so many.
    private (int Shards, long Since) _ignored;

    public Relay Relay => relay;

    /// <summary>Any thread.</summary>
    public IEnumerable<IActorRef> ShardActors => Cell.GetChildren();

    public IEnumerable<ShardFilter> ShardFilters => ShardActors.Select(Of).OfType<ShardFilter>();

    /// <summary>The shards whose entities haven't got their stop message. Any thread.</summary>
    public IEnumerable<ShardFilter> Unmoved => ShardFilters.Where(shard => shard is { IsStopping: false, IsBypassed: false });

    /// <summary>Whether all entities have got their stop message, and no shard will follow. Any thread.</summary>
    public bool HasMovedShards => _hasEnded || (_isLeaveKnown && !Unmoved.Any());

    /// <summary>Whether a shard waits for its entities. Any thread.</summary>
    public bool IsDraining => Unmoved.Any(shard => shard.IsDraining);

    public bool CanRelay => Relay.IsArmed;

    public bool KeepsCoordinator => members is { HasLeft: true, MayWait: true }
        && Coordinator is { } coordinator && Of(coordinator) is CoordinatorFilter { IsBusy: true };

    public IEnumerable<IActorRef> Homes => State.Homes.Values.Distinct();

    public IActorRef? Coordinator => State.Coordinator;

    public bool IsLeaving => State.IsLeaving;

    public int Shards => State.Shards.Count;

    public bool HasBuffers => State.HasBuffers;

    public long MoveTime =>
        _moveTime ??= (long)(MonotonicNanos.ToNanos(HandOffInternals.HandOffTimeoutOf(Cell.Props)) * Share);

    public long LatestEnd => members.MayWait && _shutdownAt is { } since
        ? since + (long)(members.Times.Regions * Share)
        : long.MinValue;

    protected override bool IsWaiting => Moves.IsWaiting || _movesShards;

    // Akka would stop a shard that starts now together with its messages.
    private bool IsAboutToStop => Relay.IsOn || (CanRelay
        && Now.Value - _shutdownAt > Math.Max(members.Times.Regions * Share, MonotonicNanos.PerSecond));

    private RegionHandOff<Envelope, IActorRef> Moves => field ??= new(this);

    private HandOffInternals.RegionState State => new(ActorInternals.ActorOf(Cell)!);

    /// <summary>Asks the coordinator to move all shards away, while the region keeps running. Any thread.</summary>
    public void MoveShards()
    {
        _movesShards = true;
        PollSoon();
    }

    public bool MayDelayEnd() => !members.Leaves || leave.Budget.AllowsFences(Now.Value);

    public void BeginRelay()
    {
        if (CanRelay)
            Relay.Begin(State.TakeBuffers());
    }

    protected override void End(IEnumerable<Envelope> unread, Action<Envelope> drop)
    {
        _hasEnded = true;
        var relays = CanRelay && ActorInternals.ActorOf(Cell) is not null;
        if (relays)
            BeginRelay();
        base.End(unread.Where(envelope => !Relay.TryTake(envelope)), drop);
        if (relays)
            Relay.Start(Homes, fallback: null);
    }

    public IActorRef? HomeOf(string shard) => State.Homes.GetValueOrDefault(shard);

    public bool HasBuffer(string shard) => State.HasBuffer(shard);

    public bool IsStopping(string shard) => State.Shards.TryGetValue(shard, out var actor) && State.Stopping.Contains(actor);

    public void ReleaseBegin(string shard) => Release(new(HandOffInternals.BeginHandOff(shard), ActorRefs.Nobody));

    public void ReleaseOwnHome(string shard) => Release(new(HandOffInternals.ShardHome(shard, Self), ActorRefs.Nobody));

    public void Acknowledge(string shard, Envelope begin) =>
        TracedSender.Remove(begin.Sender)?.Tell(HandOffInternals.BeginHandOffAck(shard), Self);

    public bool TryFence(IActorRef home, string? shard, long number)
    {
        // A local region already has the messages. One without the feature drops them, and for longer if this one waits.
        // A node that hasn't answered yet must be asked, because the messages to it still wait here.
        if (peers.Find(home.Path.Address)?.Snapshot is not { UsesAkkaRemote: false } node
            || (node.IsConnected && node.Incarnation?.Features.HasFlag(Features.HandOff) == false))
        {
            return false;
        }
        home.Tell(Fence.Question(number, shard), Self);
        return true;
    }

    public bool MakesProgress(IActorRef home, long since) =>
        peers.Find(home.Path.Address) is { Snapshot: { Responds: true, Link: { } link } } peer
        && (link.Connection.Heard.At.Value > since || (link.Connection.IsDrained && peer.HasUnserialized));

    public bool TryAnnounceLeave()
    {
        if (State is not { IsProxy: false, Coordinator: { } coordinator })
            return false;

        // See CoordinatorFilter. Only a member that is Up can register with the next coordinator.
        var canWait = !_cannotWait && Unmoved.Any() && members.IsUp;
        coordinator.Tell(HandOffInternals.GracefulShutdownRequest(Self), canWait ? ActorRefs.NoSender : Self);
        return true;
    }

    public void Ask(IActorRef coordinator) => coordinator.Tell(HandOffInternals.GetCurrentRegions(), Self);

    public void OnTimeout(HandOffWait wait, string? shard, long waited) => reports.Report(
        wait, Self.Path, shard,
        wait switch
        {
            HandOffWait.Fence => $"The owner of shard {shard} hasn't confirmed this node's messages",
            HandOffWait.Start => $"Shard {shard} must move, but hasn't started",
            _ => "This region stops, but the coordinator or another region hasn't confirmed its last messages",
        },
        waited);

    protected override bool Passes(in Envelope envelope)
    {
        var message = envelope.Message;
        if (message.GetType() == _ordinary && !Relay.IsOn)
            return true;
        if (message is ShardEnded ended)
        {
            Moves.OnShardEnded(ended.Shard, Now);
            return false;
        }
        if (Relay.TryTake(envelope) || Relay.TryAnswer(envelope))
            return false;
        var now = Now;
        _wasRegistered = _wasRegistered || Coordinator is not null;
        _followsCrash = _followsCrash && Coordinator is null;
        switch (HandOffInternals.KindOf(message.GetType()))
        {
            case ShardingMessage.BeginHandOff:
                return Moves.OnBeginHandOff(HandOffInternals.ShardOf(message), envelope, now);
            case ShardingMessage.HandOff:
                return Moves.OnHandOff(HandOffInternals.ShardOf(message), envelope, now);
            case ShardingMessage.HostShard when IsAboutToStop:
            case ShardingMessage.ShardHome when IsAboutToStop && Self.Equals(HandOffInternals.HomeOf(message)):
                return false;
            case ShardingMessage.HostShard:
                return Moves.OnHostShard(HandOffInternals.ShardOf(message), envelope, TracedSender.Remove(envelope.Sender));
            case ShardingMessage.ShardHome:
                return Moves.OnShardHome(HandOffInternals.ShardOf(message), HandOffInternals.HomeOf(message), envelope);
            case ShardingMessage.GracefulShutdown:
                OnGracefulShutdown(now);
                return Moves.OnLast(envelope, beginsLeave: true, endsShard: false, now);
            case ShardingMessage.Timer when HandOffInternals.IsShutdownTimeout(message):
                OnForcedStop(now);
                return true;
            case ShardingMessage.Timer when HandOffInternals.OfApplication(message) is not null:
                return true;
            case ShardingMessage.Timer:
                return Moves.OnLast(envelope, beginsLeave: false, endsShard: false, now);
            case ShardingMessage.CurrentRegions:
                Moves.OnAnswer(TracedSender.Remove(envelope.Sender), now);
                return false;
        }
        switch (message)
        {
            case ActorIdentity when Fence.NumberOf(message) is { } number:
                Moves.OnFenced(number, now);
                return false;
            case Terminated { ActorRef.Path: var path }:
                if (!path.Parent.Equals(Self.Path))
                    return true;

                // The shard may come back, and that is only believed after the answer to a question.
                Self.Tell(new ShardEnded(Uri.UnescapeDataString(path.Name)), ActorRefs.NoSender);
                return Moves.OnLast(envelope, beginsLeave: false, endsShard: true, now);
            case ClusterEvent.MemberRemoved removed:
                _followsCrash |= removed.PreviousStatus == MemberStatus.Down;
                break;
            case not (ActorIdentity or Identify):
                _ordinary = message.GetType();
                break;
        }
        return true;
    }

    protected override void Poll()
    {
        var (now, state) = (Now, State);
        if (_movesShards)
        {
            Moves.AnnounceLeave();
            _isLeaveKnown = state.IsProxy || Moves.IsLeaveKnown
                || (state.Coordinator is null && !(_wasRegistered && neighbours.AnyStays(Relay.Role)));
        }
        if (leave.IsOverdue(MeasureIgnored(now.Value), now.Value))
        {
            OnForcedStop(now);
            _movesShards = false;
            Cell.Stop();
        }
        Moves.Poll(now);
    }

    protected override void GiveUp()
    {
        _hasEnded = true;
        Moves.GiveUp();
    }

    // The application's extractor must not get the answers to this filter's questions.
    protected override bool PassesWhenBypassed(in Envelope envelope) =>
        envelope.Message is not ShardEnded
        && Fence.NumberOf(envelope.Message) is null
        && HandOffInternals.KindOf(envelope.Message.GetType()) != ShardingMessage.CurrentRegions;

    // A coordinator that has lost its state answers, but doesn't know these shards. One that has crashed isn't on its way.
    private long MeasureIgnored(long now)
    {
        var awaitsHandOver = !_isLeaveKnown && !_followsCrash && members.AreAllReachable;
        var shards = _movesShards && !awaitsHandOver ? Unmoved.Count(shard => !shard.IsDraining) : 0;
        if (shards == 0 || shards != _ignored.Shards)
            _ignored = (shards, now);
        return now - _ignored.Since;
    }

    private void OnGracefulShutdown(MonotonicNanos now)
    {
        // After Cluster.Leave, the coordinator may send it before the shutdown does.
        if (members.HasLeft)
            Relay.Arm();
        (_cannotWait, _shutdownAt) = (true, now.Value);
        if (_movesShards && State.Stopping.Count == 0 && Shards > 0)
            Moves.AnnounceLeave(again: true);
    }

    private void OnForcedStop(MonotonicNanos now)
    {
        if (Shards > 0 && !Relay.IsOn)
        {
            reports.Report(
                HandOffWait.Farewell, Self.Path, shard: null, $"This region stops, but {Shards} of its shards haven't moved",
                now.Value - (_shutdownAt ?? now.Value));
        }
        BeginRelay();
    }

    /// <summary>It follows the <c>Terminated</c> of a shard through the mailbox.</summary>
    private sealed record ShardEnded(string Shard) : IFilterMessage;
}
