using ActorUdp.Protocol;
using Akka.Cluster;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Connects a singleton's proxy with its <see cref="ProxyHold"/>, and looks for the next singleton while it holds messages.
/// </summary>
internal sealed class ProxyFilter(
    Filters filters, IActorRef proxy, Relay relay, Leave<IActorRef> leave, Membership members, LocalSingletons singletons,
    RemotePeers peers, LossReports reports) : MailboxFilter(filters, proxy)
{
    private const string Search = "actor-udp-successor", Fence = "actor-udp-singleton";
    private const long SearchInterval = 50 * MonotonicNanos.PerMillisecond, GossipInterval = 6 * SearchInterval;

    private readonly ProxyHold _hold = new();
    private readonly List<HomeLeaves> _requests = [];

    // For each node that leaves: whether it still waits for this proxy.
    private readonly Dictionary<Address, bool> _leaving = [];
    private volatile bool _isHolding;

    // Whether the last known home has left in order. After a crash, the singleton only returns when the margin is over.
    private volatile bool _isHandedOver;
    private bool _isFencing, _holdsForSingleton;
    private long _searchAt = long.MinValue, _gossipAt = long.MaxValue;
    private IActorRef? _last;
    private Type? _ordinary;

    // Whether the proxy has got one of Akka's messages since the last poll, and may know another singleton.
    private bool _isStale;

    public Relay Relay => relay;

    /// <summary>Whether it holds messages until a hand-over has ended. Any thread.</summary>
    public bool AwaitsHandOver => _isHolding && _isHandedOver;

    protected override bool IsWaiting => !relay.IsOn && (_hold.IsActive || _isStale);

    private HandOffInternals.ProxyState State => new(ActorInternals.ActorOf(Cell));

    protected override void End(IEnumerable<Envelope> unread, Action<Envelope> drop)
    {
        _requests.ForEach(request => request.Done.TrySetResult());
        if (relay.IsArmed && members.Cluster.IsTerminated)
            BeginRelay();

        // Without this filter, the proxy would have forwarded them.
        Held.ForEach(_last is { } singleton ? held => singleton.Tell(held.Message, TracedSender.Remove(held.Sender)) : drop);
        Held.Clear();
        base.End(unread.Where(envelope => !relay.TryTake(envelope)), drop);
        if (relay.IsOn)
            relay.Start(_last is null ? [] : [_last], fallback: _last);
        else if (relay.IsArmed)
            relay.Finish();
    }

    protected override bool Passes(in Envelope envelope)
    {
        var message = envelope.Message;
        if (message.GetType() == _ordinary && !IsWaiting && !relay.IsOn)
            return true;
        if (relay.TryTake(envelope) || relay.TryAnswer(envelope))
            return false;
        if (HandOffInternals.OfApplication(message) is not { } content)
            return OnControl(message);
        _ordinary = ReferenceEquals(content, message) ? message.GetType() : null;
        var isFree = !IsWaiting || (!_isHolding && !_isStale);
        if (message is OfSingleton)
        {
            // The singletons of this node finish together, so they must reach each other.
            _holdsForSingleton |= !isFree && (State.Singleton is null or RemoteActorRef || !members.IsUp);
            if (!_holdsForSingleton)
            {
                Release(new(content, envelope.Sender));
                return false;
            }
        }
        else if (isFree)
        {
            return true;
        }
        Hold(new(content, envelope.Sender));
        if (_isStale || Held.Count >= HandOffLimits.Held)
            Poll();
        return false;
    }

    protected override void Poll()
    {
        if (relay.IsOn)
            return;
        var now = Now;
        var singleton = State.Singleton;
        var home = singleton is null ? null : members.AddressOf(singleton);
        var next = Successor();
        var state = home is null ? SingletonHome.Unknown
            : !_leaving.ContainsKey(home) ? SingletonHome.Stays
            : next is not null && !members.IsStuck && !WaitsForMargin(home) ? SingletonHome.Leaves : SingletonHome.IsStuck;
        var homeWaits = state == SingletonHome.Leaves && _leaving[home!];
        _hold.Update(state, Held.Count, isNeeded: homeWaits && Filters.All<RegionFilter>().Any(region => region.IsDraining), now);
        (_isStale, _last) = (false, singleton ?? _last);
        if (state != SingletonHome.Unknown)
            _isHandedOver = state != SingletonHome.Stays;
        var holds = _hold.IsHolding && next is not null;
        if (!holds)
            EndHold(hasSingleton: singleton is not null);
        _isHolding = holds;

        // A proxy forgets the singleton of an exiting node, but its last messages may still be on their way.
        var mustFence = state == SingletonHome.Leaves || holds;
        var fenced = mustFence && _last is not null ? members.AddressOf(_last) : null;
        _requests.RemoveAll(request => request.Home != fenced && request.Done.TrySetResult());
        if (_isHolding && _requests.Count > 0 && !_isFencing)
        {
            _isFencing = true;
            _last!.Tell(new Identify(Fence), Self);
        }
        if (_isHolding && now.Value >= _searchAt)
        {
            _searchAt = now.Value + MonotonicNanos.PerSecond;
            members.Select(next!, State.Path).Tell(new Identify(Search), Self);
        }

        // After Cluster.Leave, the shutdown only begins when all members know. Until then, their proxies wait.
        if (_isHolding && now.Value >= _gossipAt && home == members.Cluster.SelfAddress
            && !singletons.Running.Any(one => ActorInternals.HasWorkOutsideMailbox(one.Singleton)))
        {
            _gossipAt = now.Value + GossipInterval;
            members.Gossip(withNews: []);
        }
    }

    protected override void GiveUp()
    {
        _isHolding = false;
        _requests.ForEach(request => request.Done.TrySetResult());
    }

    protected override bool PassesWhenBypassed(in Envelope envelope)
    {
        switch (envelope.Message)
        {
            case HomeLeaves request:
                request.Done.TrySetResult();
                return false;
            case OfSingleton marked:
                Release(new(marked.Message, envelope.Sender));
                return false;
            default:
                return envelope.Message is not ActorIdentity { MessageId: Fence or Search };
        }
    }

    private bool MaySendTo(string singleton) => _last is null || _last.Path.ToStringWithoutAddress() == singleton;

    /// <summary>
    /// Callers would wait for seconds of gossip. So the home must have asked for that, or this node must have the long waits.
    /// </summary>
    private bool HoldsWhileLeaving(Member home)
    {
        if (_leaving.ContainsKey(home.Address))
            return true;
        return leave.WaitsLong && !Filters.All<NodeFilter>().Any(node => node.AsksLate(home));
    }

    private bool OnControl(object message)
    {
        _last = State.Singleton ?? _last;
        _isStale |= _leaving.Count > 0;
        switch (message)
        {
            case HomeLeaves { Singleton: { } path } request when !MaySendTo(path):
                request.Done.TrySetResult();
                return false;
            case HomeLeaves request:
                _requests.Add(request);
                OnStep(request.Home, waits: request.Singleton is null);
                return false;
            case ActorIdentity { MessageId: Fence }:
                _isFencing = false;
                _requests.RemoveAll(request => request.Done.TrySetResult());
                return false;
            case ActorIdentity { MessageId: Search, Subject: var found }:
                _searchAt = Now.Value + SearchInterval;
                return found is not null && !found.Equals(State.Singleton);
            case ClusterEvent.MemberLeft left when !HoldsWhileLeaving(left.Member):
                break;
            case ClusterEvent.IMemberEvent { Member: { Status: MemberStatus.Leaving or MemberStatus.Exiting } member }:
                var isSelf = member.Address == members.Cluster.SelfAddress;
                if (isSelf && member.Status == MemberStatus.Leaving && !relay.IsArmed)
                    _gossipAt = Now.Value + GossipInterval;
                OnStep(member.Address, waits: false);
                break;
            case ClusterEvent.MemberRemoved when relay.IsArmed && members.Cluster.IsTerminated:
                BeginRelay();
                break;
            case ClusterEvent.MemberRemoved removed:
                _leaving.Remove(removed.Member.Address);
                _isHandedOver &= removed.PreviousStatus != MemberStatus.Down;
                break;
            case Terminated { AddressTerminated: false } stopped when stopped.ActorRef.Equals(_last):
                _last = null;
                break;
        }
        if (IsWaiting)
            PollLater();
        return true;
    }

    private void OnStep(Address node, bool waits)
    {
        (_leaving[node], _isStale) = (waits, true);

        // At the exit of the previous home, the proxy forgets the singleton, even if that is already the next one.
        var isHome = _last is not null && members.AddressOf(_last) == node;
        _isHandedOver |= isHome;
        if (!_hold.IsActive || isHome)
            _hold.OnStep(Now.Plus(waits ? leave.Budget.Total : 0));
    }

    /// <summary>
    /// Whether a home with Akka alone will hand over to a node that leaves, too. The singleton is then gone for long, so each
    /// request should reach it while it still runs.
    /// </summary>
    private bool WaitsForMargin(Address home) => peers.Find(home) is { Snapshot.UsesAkkaRemote: true }
        && members.WithRole(relay.Role).Where(member => member.Address != home).Min(Member.AgeOrdering) is { } next
        && _leaving.ContainsKey(next.Address);

    private Address? Successor() => members.WithRole(relay.Role)
        .Where(member => member.Status == MemberStatus.Up && !_leaving.ContainsKey(member.Address))
        .Min(Member.AgeOrdering)?.Address;

    private void EndHold(bool hasSingleton)
    {
        // The proxy would drop the oldest ones without a report.
        var excess = hasSingleton || !_isHolding ? 0 : Math.Max(0, Held.Count - State.BufferSize);
        if (excess > 0)
            reports.OnProxyFull(Self, excess);
        var letters = Cell.System.DeadLetters;
        foreach (var held in Held.Take(excess))
            letters.Tell(new DeadLetter(held.Message, TracedSender.Remove(held.Sender) ?? letters, Self), ActorRefs.NoSender);
        Held.RemoveRange(0, excess);
        ReleaseHeld();
        _holdsForSingleton = false;
    }

    private void BeginRelay()
    {
        relay.Begin([.. State.TakeBuffer(), .. Held]);
        Held.Clear();
        _isHolding = false;
    }

    /// <summary>
    /// A node will hand over one singleton, or all (null). It is done when this proxy's messages have arrived there.
    /// </summary>
    public sealed record HomeLeaves(Address Home, string? Singleton, TaskCompletionSource Done) : IFilterMessage;
}
