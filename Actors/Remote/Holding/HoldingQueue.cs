using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Protocol;
using Akka.Dispatch.MessageQueues;
using HeldMessage = ActorUdp.Protocol.HeldMessage<Akka.Actor.Envelope, Akka.Actor.IActorRef>;

namespace ActorUdp.Remote.Holding;

/// <summary>
/// The queue of a region or a singleton's proxy, with its <see cref="SilentHomes{TMessage, THome}"/>. The actor gets released
/// messages a second time, before all later ones, and sends them to the home that it knows then. Owned by that actor.
/// </summary>
internal sealed class HoldingQueue : Messaging.IWrappedQueue, IUnboundedMessageQueueSemantics, IHoldingActor<Envelope, IActorRef>
{
    /// <summary>The shard of all messages of a singleton's proxy.</summary>
    public const string Singleton = "";

    private const int RememberedHomes = 100;
    private const long FirstGuess = 1 << 10;
    private const string Question = "actor-udp-home";

    private static readonly TimeSpan _interval = TimeSpan.FromMilliseconds(100);

    private readonly MessageHolding _holding;
    private readonly IActorRef _self;
    private readonly int _bufferSize;
    private readonly SilentHomes<Envelope, IActorRef> _homes;
    private readonly Queue<(Envelope Envelope, string? Shard)> _released = new();
    private readonly BorrowedRoom _borrowed;

    // The last homes whose node was removed.
    private readonly Queue<IActorRef> _ended = new();

    // Exists while the homes are active.
    private ITimer? _timer;

    // That of the last message of the application. Most actors get few types.
    private Type? _ordinary;

    // The home of the message that may be held next.
    private IActorRef? _lastHome;

    // Stands for the size of a message that can't be measured, because the actor must not wait for a serializer.
    private long _lastSize = FirstGuess;

    // Whether there is work before the next message of the inner queue: a poll, or released messages.
    private volatile bool _hasWork;
    private bool _stops;
    private bool _isBypassed;
    private bool _isPassingOn;

    /// <param name="holding">The feature.</param>
    /// <param name="self">The region or proxy.</param>
    /// <param name="inner">The queue that it would have anyway.</param>
    /// <param name="isOfSingleton">Whether it is a singleton's proxy.</param>
    /// <param name="bufferSize">Its <c>buffer-size</c>.</param>
    public HoldingQueue(MessageHolding holding, IActorRef self, IMessageQueue inner, bool isOfSingleton, int bufferSize)
    {
        _holding = holding;
        _self = self;
        Inner = inner;
        IsOfSingleton = isOfSingleton;
        _bufferSize = bufferSize;
        _homes = new(this, MonotonicNanos.ToNanos(holding.Longest), bufferSize, holding.Memory);
        _borrowed = new(bufferSize, Drop);
    }

    public IMessageQueue Inner { get; }

    public bool IsOfSingleton { get; }

    /// <summary>Any thread.</summary>
    public int HeldMessages => _homes.Count;

    public bool HasMessages => _hasWork || Inner.HasMessages;

    public int Count => Inner.Count;

    // A proxy would drop the oldest messages without a report.
    bool IHoldingActor<Envelope, IActorRef>.WaitsForNextHome => IsOfSingleton;

    private ActorCell Cell => (ActorCell)((ActorRefWithCell)_self).Underlying;

    private HandOffInternals.RegionState? Region => ActorInternals.ActorOf(Cell) is { } region ? new(region) : null;

    private bool LacksSingleton => IsOfSingleton && !Cell.IsTerminated
        && ActorInternals.ActorOf(Cell) is { } proxy && new HandOffInternals.ProxyState(proxy).Singleton is null;

    private long Now => _holding.Local.Clock.Now.Value;

    private bool MustEnd => _stops || Cell.IsTerminated || _holding.NodeLeaves;

    public void Enqueue(IActorRef receiver, Envelope envelope) => Inner.Enqueue(receiver, envelope);

    public bool TryDequeue(out Envelope envelope)
    {
        while (!_isBypassed)
        {
            envelope = default;
            try
            {
                if ((_hasWork || _timer is not null) && TryTakeReleased(out envelope))
                    return true;
            }
            catch (Exception fault)
            {
                Bypass(fault);
                return envelope.Message is not null || TryTakeBypassed(out envelope);
            }
            if (!Inner.TryDequeue(out envelope))
                return false;
            try
            {
                if (Passes(envelope))
                    return true;
            }
            catch (Exception fault)
            {
                _released.Enqueue((envelope, Shard: null));
                Bypass(fault);
            }
        }
        return TryTakeBypassed(out envelope);
    }

    public void CleanUp(IActorRef owner, IMessageQueue deadletters)
    {
        _holding.OnEnded(_self);
        Inner.CleanUp(owner, deadletters);
    }

    /// <summary>The actor is about to send a message of the application. Returns whether it waits instead.</summary>
    public bool TryHold(string shard, IActorRef home, Envelope envelope)
    {
        if (_isPassingOn || MustEnd)
            return false;
        _lastHome = home;
        if (!_homes.TryHold(shard, home, envelope, Now))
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

    long IHoldingActor<Envelope, IActorRef>.SizeOf(Envelope message)
    {
        _lastSize = _holding.SizeOf(message.Message, _lastHome!) ?? _lastSize;
        return _lastSize;
    }

    void IHoldingActor<Envelope, IActorRef>.Release(List<HeldMessage> messages)
    {
        if (_isBypassed)
        {
            messages.ForEach(held => _released.Enqueue((held.Message, Shard: null)));
            return;
        }
        var hasEnded = messages.Select(held => held.Home).Distinct().ToDictionary(home => home, HasEnded);
        foreach (var held in messages)
        {
            // Without this feature, it would have gone to the process that has ended.
            var isSaved = hasEnded[held.Home] && !WasBuffered(held);

            // Such a caller may have repeated its request.
            if (isSaved && HasGivenUp(held.Message.Sender))
                Drop(held.Message);
            else if (Cell.IsTerminated && !hasEnded[held.Home])
                Send(held);
            else
                _released.Enqueue((held.Message, IsOfSingleton ? null : held.Shard));
        }
    }

    void IHoldingActor<Envelope, IActorRef>.PassOn(HeldMessage oldest)
    {
        if (WasBuffered(oldest) || HasEnded(oldest.Home))
            Drop(oldest.Message);
        else
            Send(oldest);
    }

    void IHoldingActor<Envelope, IActorRef>.OnLimit(IActorRef home, HoldingLimit limit) => _holding.Local.Log.Warning(
        "{Recipient} holds messages since {Node} stopped responding. {Limit} They may be lost ({Help}).",
        _self.Path.ToStringWithoutAddress(), home.Path.Address, Describe(limit),
        Manual.At("docs/guide/crashes.md#hold-messages-for-entities-and-singletons"));

    /// <summary>Whether a proxy would have put a message into its own buffer, instead of sending it.</summary>
    private static bool WasBuffered(in HeldMessage held) => held.Size == 0;

    private string Describe(HoldingLimit limit) => limit switch
    {
        HoldingLimit.Time => $"It has reached its limit of {SettingUnits.Format(_holding.Longest)}, and passes them on.",
        HoldingLimit.Buffer =>
            $"It has reached its limit of {_bufferSize} messages (buffer-size), and passes the oldest ones on.",
        _ => $"It has reached its limit of memory, {SettingUnits.Format(_holding.Memory.Limit)}, and passes the oldest ones on.",
    };

    /// <summary>Sends a message as the actor would have done without this feature.</summary>
    private void Send(in HeldMessage held)
    {
        var envelope = held.Message;
        using var scope = new TraceScope((envelope.Sender as TracedSender)?.Trace);
        _isPassingOn = true;
        held.Home.Tell(envelope.Message, TracedSender.Remove(envelope.Sender));
        _isPassingOn = false;
    }

    private bool TryTakeReleased(out Envelope envelope)
    {
        _homes.Trim();
        if (_homes.IsActive && MustEnd)
            ReleaseFirst(_homes.ReleaseAll);
        else if (_hasWork && _released.Count == 0)
            Poll();
        _hasWork = _released.TryDequeue(out var next);
        envelope = next.Envelope;
        if (next.Shard is { } shard && Region is { } region)
            _borrowed.BeforeReleased(region, shard, envelope);
        return _hasWork;
    }

    /// <summary>
    /// No supervisor would see the fault, so it would end the process. The actor gets all held messages instead.
    /// </summary>
    private void Bypass(Exception fault)
    {
        _isBypassed = true;
        _stops = true;
        _hasWork = true;
        _holding.Local.Checks.OnFault("actor-udp.hold-messages", _self.Path, fault);
        ReleaseFirst(_homes.ReleaseAll);
    }

    private bool TryTakeBypassed(out Envelope envelope)
    {
        do
        {
            _hasWork = _released.TryDequeue(out var next);
            envelope = next.Envelope;
            if (!_hasWork && !Inner.TryDequeue(out envelope))
                return false;
        }
        while (envelope.Message is Tick or ActorIdentity { MessageId: Question });
        return true;
    }

    private void Poll()
    {
        if (_borrowed.Exists && Region is { } region)
            _borrowed.ForgetDelivered(region);
        ReleaseFirst(() => _homes.Poll(Now));
    }

    // Held messages are earlier than those that are released, but not processed yet.
    private void ReleaseFirst(Action release)
    {
        var later = _released.ToArray();
        _released.Clear();
        try
        {
            release();
        }
        finally
        {
            Array.ForEach(later, _released.Enqueue);
        }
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
        if (_borrowed.Exists && Region is { } region)
            _borrowed.MakeRoom(region);

        // A proxy without a singleton would buffer it, and send it before the held ones.
        if (_timer is null || !LacksSingleton)
            return true;
        return !_homes.TryAppend(Singleton, envelope, Now);
    }

    private bool PassesControl(in Envelope envelope)
    {
        // It may change a home.
        _hasWork = _homes.IsActive || _borrowed.Exists;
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
                    _released.Enqueue((envelope, Shard: null));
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

    private bool HasGivenUp(IActorRef? sender) => Callers.HasEnded(_holding.Local, TracedSender.Remove(sender));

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
        {
            _timer = _holding.Local.Clock.Provider.CreateTimer(
                _ => _self.Tell(Tick.Instance, ActorRefs.NoSender), null, _interval, _interval);
        }
    }

    private sealed class Tick : IFilterMessage
    {
        public static readonly Tick Instance = new();
    }
}
