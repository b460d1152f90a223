using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using Akka.Cluster;
using Akka.Dispatch.SysMsg;
using Deadline = ActorUdp.Protocol.Deadline;

namespace ActorUdp.Remote.Failover;

/// <summary>
/// Finds out with the other members whether the process of one of them has ended (<c>fast-failover</c>). A member with a proof
/// asks all others for their votes, and then they ask, too. So each node decides by itself, and only with answers to its own
/// questions.
/// </summary>
internal sealed class FastFailover : UntypedActor, IWithTimers
{
    public const string Name = "actor-udp-failover";
    public const string Path = $"/system/{Name}";

    // The time between two ticks: while a suspicion is new, and later.
    public const long Soon = 20 * MonotonicNanos.PerMillisecond;
    public const long Later = 200 * MonotonicNanos.PerMillisecond;

    private const long NewFor = 2 * MonotonicNanos.PerSecond;

    private readonly FailoverContext _context;
    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly Dictionary<UniqueAddress, KnownMember> _known = [];
    private readonly Readiness _readiness;
    private readonly NearRemovals _removals;
    private readonly FailoverPort _port;
    private readonly LocalHomes _homes;
    private readonly FailoverLog _log;
    private readonly Removal _removal;
    private readonly Succession _succession;
    private readonly Voting _voting;
    private bool _isPollQueued;
    private long _tickAt = Deadline.Never;
    private long _beatAt;
    private int _beats;

    public FastFailover(FailoverContext context, Readiness readiness, NearRemovals removals)
    {
        (_context, _readiness, _removals) = (context, readiness, removals);
        _port = new FailoverPort(context.Local.Core, context.Local.Log, Me.Uid);
        _homes = new LocalHomes(_cluster.DowningProvider.DownRemovalMargin);
        _log = new FailoverLog(context, _homes);
        _removal = new Removal(context.Local, _cluster, _known.Values, _homes, _log);
        _succession = new Succession(context, _cluster, _known.Values, _homes, _log);
        _voting = new Voting(Me.Uid, _known.Values, _homes, _succession);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private UniqueAddress Me => _cluster.SelfUniqueAddress;

    private IEnumerable<KnownMember> Members => _known.Values.Where(other => other.RemovedAt is null);

    // As for Akka's resolver, so that only the side of a partition that it keeps can have a majority.
    private UniqueAddress[] Counted => [.. Members.Select(other => other.Member).Append(_cluster.SelfMember)
        .Where(member => member.Status is MemberStatus.Up or MemberStatus.Leaving)
        .Select(member => member.UniqueAddress)];

    // Like Akka's gossip, which a failover needs anyway. So a node whose thread pool is blocked doesn't vote.
    public static Props Props(FailoverContext context, Readiness readiness, NearRemovals removals) =>
        OrdinaryDispatcher.For(AkkaProps.Create(() => new FastFailover(context, readiness, removals)));

    protected override void PreStart()
    {
        // The port outlives this actor, because entities may stop later.
        Context.System.RegisterOnTermination(() =>
        {
            _port.SayStopped();
            _port.Dispose();
        });
        _port.TryOpen();
        _cluster.Subscribe(
            Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.IReachabilityEvent));
    }

    protected override void PostStop()
    {
        _cluster.Unsubscribe(Self);
        foreach (var other in _known.Values)
            other.Watch.Dispose();
    }

    protected override void OnReceive(object message)
    {
        try
        {
            Handle(message, _context.Local.Clock.Now);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // After a restart, this actor wouldn't know which actors may still run, here and on removed members.
            _context.Local.Log.Error(
                e, "Fast failover has failed to handle {MessageType}. It continues.", message.GetType().Name);
        }
    }

    private void Handle(object message, MonotonicNanos now)
    {
        switch (message)
        {
            case ClusterEvent.MemberRemoved removed:
                _known.GetValueOrDefault(removed.Member.UniqueAddress)?.OnRemoved(removed, now);
                break;
            case ClusterEvent.IMemberEvent { Member: var member } when !member.UniqueAddress.Equals(Me):
                var id = member.UniqueAddress;
                if (!_known.TryGetValue(id, out var known))
                    known = _known[id] = new(member, new MemberWatch(_context, Me, id, Self));
                known.Member = member;
                break;
            case ClusterEvent.ReachabilityEvent changed:
                _known.GetValueOrDefault(changed.Member.UniqueAddress)?.IsUnreachable = changed is ClusterEvent.UnreachableMember;
                break;
            case ActorIdentity { MessageId: string secret } identity:
                var asked = Members.FirstOrDefault(other => $"{other.Watch.Secret}" == secret);
                asked?.Watch.OnIdentified(AkkaAddresses.IsAtNode(identity.Subject));
                break;
            case byte[] bytes when FailoverMessage.Read(bytes) is { } received
                && Members.FirstOrDefault(other => other.Id.Uid == received.From) is { } from:
                OnMessage(received, from, now);
                _voting.Flush();
                QueuePoll();
                return;
            case Input input:
                input.Apply(now);
                break;
            case HomeStarted started:
                _homes.Add(Context.Watch(started.Home), started.Props);
                break;
            case Terminated terminated:
                _homes.Remove(terminated.ActorRef);
                break;
            case RegionWatched { IsWatched: true } watched when LatestAt(watched.Region.Path.Address) is { } home:
                if (home.Regions.Add((watched.Region, watched.Watcher)))
                    _succession.OnWatched(home, watched.Region, watched.Watcher, now);
                break;
            case RegionWatched watched:
                LatestAt(watched.Region.Path.Address)?.Regions.Remove((watched.Region, watched.Watcher));
                break;
            case HandOverAsked handOver:
                if (!_succession.TakesHandOver(handOver.Previous.Path.Address, handOver.Manager))
                    _context.Entrance.SendUnfiltered(handOver.Message, handOver.Manager, handOver.Previous);
                break;
            case Tick:
                _tickAt = Deadline.Never;
                break;
            case QueuedPoll:
                _isPollQueued = false;
                break;
        }

        // After the end of the cluster, no shard or singleton can start here.
        if (!_cluster.IsTerminated)
            Poll(isTick: message is Tick, now);
        else if (_homes.IsEmpty)
            _port.SayStopped();
    }

    // All members answer at about the same time. The votes are counted once for all answers that are in the mailbox.
    private void QueuePoll()
    {
        if (!_isPollQueued)
            Self.Tell(new QueuedPoll());
        _isPollQueued = true;
    }

    private KnownMember? LatestAt(Address address) =>
        _known.Values.Where(other => other.Id.Address.Equals(address)).MaxBy(other => other.RemovedAt?.Value ?? long.MaxValue);

    private void OnMessage(FailoverMessage message, KnownMember from, MonotonicNanos now)
    {
        // Anybody may claim to be a member. So replies go to the member's own address, and count only with their secret.
        switch (message)
        {
            case FailoverMessage.Request request when _port.Offer(request) is { } offer:
                from.Watch.Send(offer);
                break;
            case FailoverMessage.Offer offer:
                from.Watch.OnOffer(offer);
                break;
            case FailoverMessage.Question question:
                _voting.OnQuestion(question, from, now);
                break;
            case FailoverMessage.Answer answer:
                _voting.OnAnswer(answer, from, now);
                break;
            case FailoverMessage.SuspectList list:
                foreach (var entry in list.Entries)
                    OnMessage(entry, from, now);
                break;
        }
    }

    /// <param name="isTick">Whether questions are repeated.</param>
    /// <param name="now">The current time.</param>
    private void Poll(bool isTick, MonotonicNanos now)
    {
        var isUrgent = false;
        foreach (var other in _known.Values)
        {
            var watch = other.Watch;
            watch.Observe(now);
            _readiness.Publish(other);
            _removals.Publish(other);
            if (watch.Suspicion is { } suspicion && (!other.Round!.IsCompleted || other.Successors.Count > 0))
            {
                isUrgent |= _voting.Ask(other, isTick, now);
                Examine(other, suspicion, other.Round, isTick, now);
                isUrgent |= now.Value - (other.RemovedAt ?? other.End?.At ?? suspicion.Began).Value < NewFor;
            }
            else if (other.RemovedAt is not { } removedAt)
            {
                isUrgent |= watch.Connect(now);
            }
            else if (now.Value - removedAt.Value > _homes.Margin + Suspicion<UniqueAddress>.Lifetime)
            {
                // Until now, its connection could still show that it has stopped or ended.
                watch.Dispose();
                _known.Remove(other.Id);
            }
            if (other is { RemovedAt: not null, End: not null })
                _succession.AnswerWatchers(other);
            else if (other is { RemovedAt: null, End: null })
                _log.ExplainProof(other, () => Counted.Union([other.Id]).Count(), now);
        }
        if (isTick)
        {
            _homes.OnTick(now);
            Beat(now);
            _voting.TellChanges(now);
        }
        _voting.Flush();
        var isBusy = _homes.IsRetrying || _voting.IsAsked;
        var next = isUrgent || isBusy ? Soon : Later;
        if (_known.Count > 0 && now.Value + next < _tickAt)
        {
            _tickAt = now.Value + next;
            Timers.StartSingleTimer(nameof(Tick), new Tick(), TimeSpan.FromTicks(next / TimeSpan.NanosecondsPerTick));
        }
    }

    /// <summary>Sends to one member after the other, so that somebody hears this node even if no question reaches it.</summary>
    private void Beat(MonotonicNanos now)
    {
        if (now.Value < _beatAt)
            return;
        _beatAt = now.Value + Later - Soon;
        KnownMember[] listeners = [.. Members.Where(other =>
            other is { IsUnreachable: false, Member.Status: MemberStatus.Up, Watch: { HasFeature: true, Suspicion: null } })];
        if (listeners.Length > 0)
            listeners[_beats = (_beats + 1) % listeners.Length].Watch.Send(new FailoverMessage.Beat(Me.Uid));
    }

    private void Examine(
        KnownMember suspect, Suspicion<UniqueAddress> suspicion, VoteRound round, bool isTick, MonotonicNanos now)
    {
        if (suspicion.IsContradicted)
            return;
        if (suspicion.Result is null)
        {
            if (isTick)
                suspect.Watch.Confirm();
            var awaited = _voting.Voters.Where(voter =>
                voter is { IsUnreachable: false, Watch: { IsBusy: false, Suspicion: not { HasProof: true } } });
            suspicion.Decide(Counted, awaited.Select(voter => voter.Id), now);
        }
        if (suspicion.Result is not { } decision)
            return;
        if (!round.IsAnnounced)
            _log.OnEnded(suspect, decision);
        round.IsAnnounced = true;
        _removal.Continue(suspect, now);
        if (suspect.RemovedAt is not null)
            _succession.Continue(suspect, now);
    }

    /// <summary>Runs in the actor, with the current time.</summary>
    public sealed record Input(Action<MonotonicNanos> Apply) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    /// <summary>See <see cref="LocalHomes"/>.</summary>
    public sealed record HomeStarted(IActorRef Home, Props Props) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    /// <summary>A coordinator or a region on this node begins or ends to watch a shard region.</summary>
    public sealed record RegionWatched(IInternalActorRef Region, IInternalActorRef Watcher, bool IsWatched)
        : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        /// <returns>Null for all other system messages.</returns>
        public static RegionWatched? Of(ISystemMessage message) => message switch
        {
            Watch watch when IsOfSharding(watch.Watchee, watch.Watcher) => new(watch.Watchee, watch.Watcher, true),
            Unwatch unwatch when IsOfSharding(unwatch.Watchee, unwatch.Watcher) => new(unwatch.Watchee, unwatch.Watcher, false),
            _ => null,
        };

        private static bool IsOfSharding(IActorRef watched, IActorRef watcher) =>
            FailoverInternals.IsRegion(watched)
            && (FailoverInternals.IsCoordinator(watcher) || FailoverInternals.IsRegion(watcher));
    }

    /// <summary>See <see cref="Succession.TakesHandOver"/>.</summary>
    public sealed record HandOverAsked(object Message, UdpActorRef Previous, IActorRef Manager)
        : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed record QueuedPoll : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed record Tick : INoSerializationVerificationNeeded;
}
