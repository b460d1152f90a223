using ActorUdp.Protocol;
using Akka.Dispatch.MessageQueues;

namespace ActorUdp.Remote.Holding;

/// <summary>
/// The queue of a region or a singleton's proxy, with its <see cref="SilentHomes{TMessage, THome}"/>. The actor gets released
/// messages a second time, before all later ones, and sends them to the home that it knows then. Owned by that actor.
/// </summary>
internal sealed class HoldingQueue : Messaging.IWrappedQueue, IUnboundedMessageQueueSemantics, IHoldingActor<Envelope, IActorRef>
{
    /// <summary>The shard of all messages of a singleton's proxy.</summary>
    public const string Singleton = "";

    // Half of Akka's default buffer of a region, which gets them while a shard has no home.
    private const int MostMessages = 50_000;

    private const int RememberedHomes = 100;
    private const string Question = "actor-udp-home";

    private static readonly TimeSpan _interval = TimeSpan.FromMilliseconds(100);

    private readonly MessageHolding _holding;
    private readonly IActorRef _self;
    private readonly SilentHomes<Envelope, IActorRef> _homes;
    private readonly Queue<Envelope> _released = new();

    // The last homes whose node was removed.
    private readonly Queue<IActorRef> _ended = new();

    // Exists while the homes are active.
    private ITimer? _timer;

    // That of the last message of the application. Most actors get few types.
    private Type? _ordinary;

    // Whether there is work before the next message of the inner queue: a poll, or released messages.
    private volatile bool _hasWork;
    private bool _stops;

    // How many of the held messages a proxy would have buffered itself. They are the last ones.
    private int _insteadOfBuffer;

    public HoldingQueue(MessageHolding holding, IActorRef self, IMessageQueue inner, bool isOfSingleton)
    {
        (_holding, _self, Inner, IsOfSingleton) = (holding, self, inner, isOfSingleton);
        _homes = new(this, MonotonicNanos.ToNanos(holding.Local.Settings.GiveUpTimeout), MostMessages);
    }

    public IMessageQueue Inner { get; }

    public bool IsOfSingleton { get; }

    /// <summary>Any thread.</summary>
    public int HeldMessages => _homes.Count;

    public bool HasMessages => _hasWork || Inner.HasMessages;

    public int Count => Inner.Count;

    // It would drop the oldest of more than a thousand messages.
    bool IHoldingActor<Envelope, IActorRef>.WaitsForNextHome => IsOfSingleton;

    private ActorCell Cell => (ActorCell)((ActorRefWithCell)_self).Underlying;

    // A proxy without a singleton would drop the oldest messages without a report.
    private int Room => LacksSingleton ? new HandOffInternals.ProxyState(ActorInternals.ActorOf(Cell)).BufferSize : int.MaxValue;

    private bool LacksSingleton => IsOfSingleton && !Cell.IsTerminated
        && ActorInternals.ActorOf(Cell) is { } proxy && new HandOffInternals.ProxyState(proxy).Singleton is null;

    private long Now => _holding.Local.Clock.Now.Value;

    private bool MustEnd => _stops || Cell.IsTerminated || _holding.NodeLeaves;

    public void Enqueue(IActorRef receiver, Envelope envelope) => Inner.Enqueue(receiver, envelope);

    public bool TryDequeue(out Envelope envelope)
    {
        do
        {
            if ((_hasWork || _timer is not null) && TryTakeReleased(out envelope))
                return true;
            if (!Inner.TryDequeue(out envelope))
                return false;
        }
        while (!Passes(envelope));
        return true;
    }

    public void CleanUp(IActorRef owner, IMessageQueue deadletters)
    {
        _holding.OnEnded(_self);
        Inner.CleanUp(owner, deadletters);
    }

    /// <summary>The actor is about to send a message of the application. Returns whether it waits instead.</summary>
    public bool TryHold(string shard, IActorRef home, Envelope envelope)
    {
        if (MustEnd || !_homes.TryHold(shard, home, envelope, Now))
            return false;
        FollowHomes();
        return true;
    }

    IActorRef? IHoldingActor<Envelope, IActorRef>.HomeOf(string shard) => ActorInternals.ActorOf(Cell) switch
    {
        null => null,
        var proxy when IsOfSingleton => new HandOffInternals.ProxyState(proxy).Singleton,
        var region => new HandOffInternals.RegionState(region).Homes.GetValueOrDefault(shard),
    };

    bool IHoldingActor<Envelope, IActorRef>.IsSilent(IActorRef home) => _holding.Silent.Contains(home.Path.Address);

    // A new process at its address would answer the transport, too.
    void IHoldingActor<Envelope, IActorRef>.Ask(IActorRef home) => home.Tell(new Identify(Question), _self);

    void IHoldingActor<Envelope, IActorRef>.Release(List<Envelope> messages, IActorRef home)
    {
        // Such a caller may have repeated its request. Without this feature, the request would be lost, too.
        var hasEnded = HasEnded(home);
        var saved = hasEnded ? messages.Count - _insteadOfBuffer : 0;
        var isUnwanted = messages.Index().ToLookup(one => one.Index < saved && HasGivenUp(one.Item.Sender), one => one.Item);
        _insteadOfBuffer = 0;
        var excess = Math.Max(0, isUnwanted[false].Count() - Room);
        foreach (var envelope in isUnwanted[true].Concat(isUnwanted[false].Take(excess)))
            Drop(envelope);
        foreach (var envelope in isUnwanted[false].Skip(excess))
        {
            // Without this feature, the actor would have sent it before its end.
            if (Cell.IsTerminated && !hasEnded)
                Send(envelope, home);
            else
                _released.Enqueue(envelope);
        }
    }

    void IHoldingActor<Envelope, IActorRef>.OnLimit(IActorRef home, int count) => _holding.Local.Log.Warning(
        "{Recipient} has held {Count} messages since {Node} stopped responding. It has reached its limit of {Limit}, and passes "
            + "them on. They may be lost (docs/guide/crashes.md#what-a-crash-loses).",
        _self.Path.ToStringWithoutAddress(), count, home.Path.Address, _homes.IsFull ? "messages" : "time");

    private static void Send(Envelope envelope, IActorRef home)
    {
        using var scope = new TraceScope((envelope.Sender as TracedSender)?.Trace);
        home.Tell(envelope.Message, TracedSender.Remove(envelope.Sender));
    }

    private bool TryTakeReleased(out Envelope envelope)
    {
        if (_homes.IsActive && MustEnd)
            ReleaseFirst(_homes.ReleaseAll);
        else if (_homes.IsFull || (_hasWork && _released.Count == 0))
            ReleaseFirst(() => _homes.Poll(Now));
        var isTaken = _released.TryDequeue(out envelope);
        _hasWork = isTaken;
        return isTaken;
    }

    // Held messages are earlier than those that are released, but not processed yet.
    private void ReleaseFirst(Action release)
    {
        Envelope[] later = [.. _released];
        _released.Clear();
        release();
        Array.ForEach(later, _released.Enqueue);
        FollowHomes();
    }

    private bool Passes(in Envelope envelope)
    {
        var message = envelope.Message;
        if (message.GetType() != _ordinary)
        {
            if (HandOffInternals.OfApplication(message) is not { } content)
                return PassesControl(envelope);
            _ordinary = ReferenceEquals(content, message) ? message.GetType() : null;
        }

        // A proxy without a singleton would buffer it, and send it before the held ones.
        if (_timer is null || !LacksSingleton || !_homes.TryAppend(Singleton, envelope, Now))
            return true;
        _insteadOfBuffer++;
        return false;
    }

    private bool PassesControl(in Envelope envelope)
    {
        // It may change a home.
        _hasWork = _homes.IsActive;
        var kind = HandOffInternals.KindOf(envelope.Message.GetType());
        switch (envelope.Message)
        {
            case Tick:
                return false;
            case ActorIdentity { MessageId: Question, Subject: var home }:
                OnAnswer(home);
                return false;
            case Terminated { AddressTerminated: true, ActorRef: var ended }:
                OnEnded(ended);
                return true;

            // A coordinator that is writing hasn't seen the end yet. The region asks again.
            case var named when kind == ShardingMessage.ShardHome:
                return !HasEnded(HandOffInternals.HomeOf(named));
            case var last when last is PoisonPill || kind == ShardingMessage.GracefulShutdown:
                _stops = true;
                if (_homes.IsActive)
                    _released.Enqueue(envelope);
                return !_homes.IsActive;
            default:
                return true;
        }
    }

    private void OnAnswer(IActorRef? home)
    {
        if (home is null)
            return;
        _holding.Silent.Remove(home.Path.Address);
        _homes.OnAnswer(home);
    }

    private void OnEnded(IActorRef home)
    {
        _ended.Enqueue(home);
        if (_ended.Count > RememberedHomes)
            _ended.Dequeue();
    }

    private bool HasEnded(IActorRef home) => _ended.Contains(home) || _holding.IsRemoved(home.Path.Address);

    // The temporary actor of an Ask ends with it.
    private bool HasGivenUp(IActorRef? sender)
    {
        var callers = _holding.Local.Provider.TempContainer;
        return TracedSender.Remove(sender) is IInternalActorRef { IsLocal: true, Path: var path }
            && callers.Path.Equals(path.Parent) && callers.GetChild([path.Name]) is Nobody;
    }

    private void Drop(Envelope envelope)
    {
        var letters = _holding.Local.System.DeadLetters;
        var sender = TracedSender.Remove(envelope.Sender) ?? letters;
        using var scope = new TraceScope((envelope.Sender as TracedSender)?.Trace);
        letters.Tell(new DeadLetter(envelope.Message, sender, _self), sender);
    }

    /// <summary>Starts or ends the timer. Not Akka's scheduler, which tests may have stopped.</summary>
    private void FollowHomes()
    {
        if (_homes.IsActive == (_timer is not null))
            return;
        _holding.AddReasons(_homes.IsActive ? 1 : -1);
        _timer?.Dispose();
        _timer = null;
        if (!_homes.IsActive)
            return;
        using (ExecutionContext.SuppressFlow())
            _timer = _holding.Local.Clock.Provider.CreateTimer(_ => _self.Tell(Tick.Instance, ActorRefs.NoSender), null, _interval, _interval);
    }

    private sealed class Tick : IFilterMessage
    {
        public static readonly Tick Instance = new();
    }
}
