using ActorUdp.Protocol;
using ActorUdp.Simulation.Worlds;

namespace ActorUdp.Simulation.Nodes;

/// <summary>
/// Simulates an endpoint actor and its link: a bounded inbox, one wake-up for any number of events, timers with the resolution of
/// the system, and state that survives a restart of the actor.
/// </summary>
internal abstract class EndpointLink(SimulatedNode node)
{
    /// <summary>More consecutive timers without any effect than this mean that a timer spins.</summary>
    private const int MaximumIdleTimers = 200;

    private readonly Queue<(byte[] Datagram, SimulatedSocket Socket, Address Source)> _inbox = new();
    private int _inboxBytes;
    private long _timerAt = long.MaxValue;
    private long _deadline = long.MaxValue;
    private long _downUntil;
    private bool _isWakePending;
    private bool _isTimerWork;
    private int _idleTimers;

    public SimulatedNode Node => node;

    /// <summary>Held during each turn.</summary>
    public Owner Owner { get; } = new();

    /// <summary>The IDs under which the node finds an outbound connection.</summary>
    public (ulong Own, ulong Remote) RoutedIds { get; set; }

    /// <summary>Whether the link has been removed from its node.</summary>
    public bool IsOver { get; protected set; }

    protected World World => Node.World;

    // The clock gets them often.
    private Action Woken => field ??= WorkNow;

    private Action Timer => field ??= OnTimer;

    protected MonotonicNanos Now => Node.Clock.Now;

    /// <summary>Whether the current turn received, sent or reported anything.</summary>
    protected bool MadeProgress { get; set; }

    public void Enqueue(byte[] datagram, SimulatedSocket socket, Address source)
    {
        if (_inboxBytes + datagram.Length > Node.Place.Plan.ReceiveQueue)
        {
            World.Counters.InboxOverflows++;
            return;
        }
        _inboxBytes += datagram.Length;
        _inbox.Enqueue((datagram, socket, source));
    }

    public void Wake()
    {
        if (_isWakePending)
            return;
        _isWakePending = true;
        World.Clock.At(Math.Max(World.Clock.NowNanos + Node.Random.Next(Node.Place.Plan.TurnDelay), _downUntil), Woken);
    }

    /// <summary>The actor fails and restarts after the downtime. The link keeps its state.</summary>
    public virtual void RestartActor(long downtime) => _downUntil = Math.Max(_downUntil, World.Clock.NowNanos + downtime);

    /// <summary>Ends the downtime of the actor.</summary>
    public void Resume()
    {
        _downUntil = 0;
        if (_isWakePending)
            World.Clock.At(World.Clock.NowNanos, Woken);
    }

    /// <summary>One turn of the actor.</summary>
    protected abstract void Work();

    /// <summary>Returns the next received datagram; null: none.</summary>
    protected (byte[] Datagram, SimulatedSocket Socket, Address Source)? TryTake()
    {
        if (!_inbox.TryDequeue(out var entry))
            return null;
        _inboxBytes -= entry.Datagram.Length;
        MadeProgress = true;
        return entry;
    }

    /// <summary>Sets the deadline. A timer that fires too early is set again, as in the transport.</summary>
    protected void SetDeadline(MonotonicNanos? due)
    {
        _deadline = due?.Value ?? long.MaxValue;
        if (_deadline == long.MaxValue)
            return;
        var at = Math.Max(Node.Clock.ToWorld(_deadline), World.Clock.NowNanos + Node.Place.Plan.TimerResolution / 4);
        if (at >= _timerAt && _timerAt > World.Clock.NowNanos)
            return;
        var tick = Node.Place.Plan.TimerTick;
        _timerAt = (at + Node.Random.NextInt64(Node.Place.Plan.TimerResolution / 2) + tick - 1) / tick * tick;
        World.Clock.At(_timerAt, Timer);
    }

    /// <summary>After a jump of the clock, timers may be due.</summary>
    public void OnClockJump() => Wake();

    private void OnTimer()
    {
        if (IsOver || Node.IsDead || World.Clock.NowNanos < _timerAt)
            return;
        _timerAt = long.MaxValue;
        if (_deadline > Now.Value)
        {
            SetDeadline(new MonotonicNanos(_deadline));
            return;
        }
        _isTimerWork = true;
        Wake();
    }

    private void WorkNow()
    {
        if (IsOver || Node.IsDead)
            return;
        var free = Math.Max(_downUntil, Node.StalledUntil);
        if (free > World.Clock.NowNanos)
        {
            World.Clock.At(free, Woken);
            return;
        }
        _isWakePending = false;
        MadeProgress = false;
        using (Owner.Enter())
            Work();
        _idleTimers = _isTimerWork && !MadeProgress ? _idleTimers + 1 : 0;
        _isTimerWork = false;
        if (_idleTimers > MaximumIdleTimers)
            throw new SimulationException($"{this} spins: {_idleTimers} consecutive timers had no effect");
    }
}
