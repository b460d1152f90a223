using System.Collections.Concurrent;
using ActorUdp.Configuration;
using ActorUdp.Sockets;
using ActorUdp.Sockets.Linux;
using ActorUdp.Timing;

namespace ActorUdp.Endpoints;

/// <summary>
/// A thread of a transport, for any number of peers. It receives from sockets, fires deadlines and runs endpoint actors. By
/// default there is only one (<see cref="EndpointThreads"/>), so a datagram reaches its actor without a change of threads.
/// Thread-safe.
/// </summary>
/// <remarks>
/// <para>
/// A turn is one run of an actor's mailbox. When an idle actor gets a message, Akka's dispatcher calls <see cref="Execute"/> on
/// the thread that sent it. The dispatcher schedules a mailbox again only after its current turn has ended. So an actor never
/// runs on two threads at once, wherever its turns run:
/// </para>
/// <list type="number">
/// <item>Called by the transport's thread: the turn runs later on the same thread.</item>
/// <item>Called by another thread: the turn is queued, and the transport's thread is woken.</item>
/// <item>Called by another thread from <see cref="WakeInline"/>: the turn runs at once on that thread.</item>
/// <item>Called by the transport's thread after <see cref="TryLeave"/>: the turn runs on the thread pool.</item>
/// </list>
/// <para>
/// Code of the application must not run on this thread, because all peers would wait for it. Exceptions are handlers for payloads
/// and actors with <see cref="UdpTransport.Dispatcher"/>, whose documentation says so. What else may call the application uses
/// <see cref="EventQueue"/> or <see cref="TryLeave"/>.
/// </para>
/// </remarks>
internal sealed class EndpointThread : IDisposable
{
    // How long actors run, in nanoseconds, before the thread checks sockets and deadlines again.
    private const long MaximumTurnTime = 30_000;

    // How long idle-strategy = backoff polls before the thread sleeps, in nanoseconds. This is about the cost of a wake-up.
    private const long BackoffSpin = 50_000;

    // A sender whose last turn ended less than this many nanoseconds ago isn't run inline. Messages that follow each other
    // quickly are cheaper in batches on the transport's thread.
    private const long MinimumPause = 10_000;

    // States of the thread, see Wake.
    private const int Awake = 0;
    private const int Asleep = 1;

    // Work was queued that the thread may not have seen.
    private const int Woken = 2;

    [ThreadStatic]
    private static Caller _caller;

    // Turns queued by other threads.
    private readonly ConcurrentQueue<IRunnable> _turns = new();

    // Turns queued by the transport's thread itself. Only that thread uses this queue, so it needs no synchronization.
    private readonly Queue<IRunnable> _ownTurns = new();

    private readonly GatheredWakeUps _wakeUps = new();
    private readonly IdleStrategyKind _strategy;
    private readonly TrafficLevel? _traffic;
    private readonly TransportClock _clock;
    private readonly SocketPoller? _poller = SocketPoller.TryCreate();
    private readonly ISleeper _sleeper;
    private readonly Thread _thread;

    private CoreSharing _sharing;
    private AdaptiveSpin _spin;
    private volatile bool _stopped;
    private int _state = Awake;
    private long _busy;
    private long _roundAt;

    /// <param name="clock">The transport's clock.</param>
    /// <param name="strategy">What the thread does when there is no work.</param>
    /// <param name="name">The thread's name.</param>
    /// <param name="traffic">
    /// Pass it if the application needs most of the processor time for each message. With the blocking strategy, the thread then
    /// never spins. While the traffic is high, it also doesn't preempt other threads when it wakes.
    /// </param>
    public EndpointThread(TransportClock clock, IdleStrategyKind strategy, string name, TrafficLevel? traffic = null)
    {
        _traffic = traffic;
        _clock = clock;
        _strategy = strategy;
        _sleeper = _poller ?? (ISleeper)new MonitorSleeper();
        Timer = new DeadlineTimer(clock, Wake, _poller?.Alarm is null ? null : TryShortenSleep);
        _thread = new Thread(Run) { IsBackground = true, Name = name };

        // Otherwise, the trace in which the node starts would be that of all messages.
        _thread.UnsafeStart();
    }

    /// <summary>What a thread is to the transports of its process.</summary>
    private enum Role
    {
        /// <summary>A thread of the application. The turns that it causes are queued.</summary>
        Foreign,

        /// <summary>A thread of the application that runs the next turn for <see cref="Caller.Thread"/> itself.</summary>
        Offering,

        /// <summary>It runs that turn, and the actor hasn't worked yet.</summary>
        Inline,

        /// <summary>The actor has worked. If it has more to do, <see cref="Caller.Link"/> is woken after the turn.</summary>
        InlineDone,

        /// <summary>It is <see cref="Caller.Thread"/>. The actor of <see cref="Caller.Link"/> leaves after this turn.</summary>
        Own,

        /// <summary>It is that thread, and passes the next turn to the thread pool.</summary>
        Moving,
    }

    /// <summary>
    /// Whether the current turn runs inline on an application's thread (<see cref="WakeInline"/>) and must be short.
    /// </summary>
    public static bool IsInline => _caller.Role is Role.Inline or Role.InlineDone;

    /// <summary>Whether the caller runs on a thread of a transport, so that peers wait for it.</summary>
    public static bool IsCurrent => _caller.Role is Role.Own or Role.Moving;

    /// <summary>Whether the caller runs on a thread of a transport whose average message is large.</summary>
    public static bool HasLargeMessages => IsCurrent && _caller.Thread!._traffic is { HasLargeMessages: true };

    public string Name => _thread.Name!;

    /// <summary>For how many nanoseconds the thread has had work. That includes waiting for a processor.</summary>
    public long BusyTime => Volatile.Read(ref _busy);

    /// <summary>When the thread last began to look for work, in nanoseconds; null while it sleeps.</summary>
    public long? RoundAt => Volatile.Read(ref _state) == Asleep ? null : Volatile.Read(ref _roundAt);

    /// <summary>The timer whose deadlines this thread fires.</summary>
    public DeadlineTimer Timer { get; }

    /// <summary>Receives for the sockets; null if the system doesn't support it.</summary>
    public ISocketPoller? Poller => _poller;

    private bool HasTurns => _ownTurns.Count > 0 || !_turns.IsEmpty;

    /// <summary>
    /// Reports that messages were delivered to actors, which may wait for this core. Has no effect on other threads.
    /// </summary>
    /// <param name="messages">The number of messages in the batch.</param>
    public static void OnDelivered(int messages)
    {
        if (IsCurrent)
            _caller.Thread!._sharing.OnDelivered(messages);
    }

    /// <summary>Puts a wake-up off while the caller's thread has further work (<see cref="GatheredWakeUps"/>).</summary>
    /// <returns>False if the caller must wake at once, as on other threads than those of a transport.</returns>
    public static bool TryGather(Action wake) => IsCurrent && _caller.Thread!._wakeUps.TryAdd(wake, _caller.Thread._roundAt);

    /// <summary>
    /// Call it before code of the application may run in the turn of an endpoint actor. If that is on the thread of a transport,
    /// the actor gets another turn, on the thread pool. It must call this method there again, because the next turn may still be
    /// here if somebody else wakes the actor.
    /// </summary>
    /// <param name="link">The actor's link.</param>
    /// <returns>Whether the caller must wait for that turn.</returns>
    public static bool TryLeave(EndpointLink link)
    {
        if (!IsCurrent)
            return false;
        _caller.Link = link;
        return true;
    }

    /// <summary>
    /// Whether an endpoint actor may work now. On an application's thread, it works only once, although its mailbox may get more
    /// wake-ups meanwhile. It then continues on the transport's thread.
    /// </summary>
    /// <param name="link">The actor's link.</param>
    public static bool MayWork(EndpointLink link)
    {
        ref var caller = ref _caller;
        if (caller.Role == Role.InlineDone)
        {
            caller.Link = link;
            return false;
        }
        if (caller.Role == Role.Inline)
            caller.Role = Role.InlineDone;
        return true;
    }

    /// <summary>Runs a turn on the transport's thread, or at once if the caller is in <see cref="WakeInline"/>.</summary>
    public void Execute(IRunnable turn)
    {
        var role = _caller.Thread == this ? _caller.Role : Role.Foreign;
        if (role == Role.Own)
        {
            _ownTurns.Enqueue(turn);
        }
        else if (role == Role.Offering)
        {
            RunInline(turn);
        }
        else if (role == Role.Moving || _stopped)
        {
            ThreadPool.UnsafeQueueUserWorkItem(static t => t.Run(), turn, preferLocal: false);
        }
        else
        {
            _turns.Enqueue(turn);
            Wake();

            // The thread may have emptied the queue for the last time before the turn was added.
            if (_stopped)
                MoveTurnsToThreadPool();
        }
    }

    /// <summary>
    /// Wakes a sender after the calling thread has queued a message. If the sender was idle, it sends the message on the calling
    /// thread, which saves the wake-up of the transport's thread.
    /// </summary>
    /// <remarks>
    /// <see cref="EndpointLink.Wake"/> sends a message to the sender actor. Akka's dispatcher calls <see cref="Execute"/> before
    /// that call returns, and <see cref="Role.Offering"/> tells <see cref="Execute"/> to run the turn at once. If the actor is
    /// already scheduled or running, the dispatcher doesn't call <see cref="Execute"/>. The actor then sends the message in its
    /// next turn.
    /// </remarks>
    public void WakeInline(EndpointLink link)
    {
        if (_clock.Now.Value - link.LastTurn >= MinimumPause)
            Inline(link, static link => link.Wake());
        else
            link.Wake();
    }

    /// <summary>
    /// Calls an action, and runs the turn that it causes on the calling thread. That doesn't happen if the actor is running, or
    /// if the caller is a thread of a transport.
    /// </summary>
    public void Inline<T>(T state, Action<T> cause)
    {
        if (IsCurrent)
        {
            cause(state);
            return;
        }
        (var outer, _caller) = (_caller, new(Role.Offering, this));
        try
        {
            cause(state);
        }
        finally
        {
            _caller = outer;
        }
    }

    public void Dispose()
    {
        _stopped = true;
        Timer.Dispose();
        Wake();
        if (!IsCurrent)
            _thread.Join();
    }

    private static void RunInline(IRunnable turn)
    {
        _caller = new(Role.Inline);
        try
        {
            turn.Run();
        }
        finally
        {
            // Only this turn runs inline. Turns that it causes are queued.
            (var waiting, _caller) = (_caller.Link, default);
            waiting?.Wake();
        }
    }

    private void Wake()
    {
        // The caller has queued the work before this barrier. The thread sets Awake before it reads the queues. So if the state
        // is already Woken here, the thread has yet to read the queues and finds the work.
        Interlocked.MemoryBarrier();
        if (Volatile.Read(ref _state) != Woken && Interlocked.Exchange(ref _state, Woken) == Asleep)
            _sleeper.Wake();
    }

    private bool TryShortenSleep(long nanos) => Volatile.Read(ref _state) == Asleep && _poller!.Alarm!.TrySet(nanos);

    private void Run()
    {
        _caller = new(Role.Own, this);
        var hasShortSlices = TimeSlice.Shorten();
        var lastWork = _roundAt = _clock.Now.Value;
        while (true)
        {
            // First, because this may overwrite the wake-up of Dispose.
            Interlocked.Exchange(ref _state, Awake);
            if (_stopped)
                break;
            if (hasShortSlices && _traffic?.OnRound(_roundAt) == true)
                TimeSlice.SetInterrupts(!_traffic.IsHigh);
            var worked = RunTurns();
            if (worked)
                ShareCore(_clock.Now.Value);
            var wait = Timer.FireDue();
            worked |= _poller?.Receive() ?? false;
            worked |= _ownTurns.Count > 0;
            var now = _clock.Now.Value;
            _wakeUps.OnRound(worked, now);
            if (worked)
            {
                _spin.OnWork(now - lastWork);
                Volatile.Write(ref _busy, _busy + now - _roundAt);
                Volatile.Write(ref _roundAt, lastWork = now);
                continue;
            }
            if (IsSleepDue(now - lastWork))
                Sleep(wait);
            else
                ShareCore(now, isIdle: true);
            Volatile.Write(ref _roundAt, _clock.Now.Value);
        }
        _wakeUps.OnRound(hasWorked: false, _clock.Now.Value);
        _caller = default;
        while (_ownTurns.TryDequeue(out var turn))
            _turns.Enqueue(turn);
        MoveTurnsToThreadPool();
        _sleeper.Dispose();
    }

    /// <summary>Yields the core to other threads if it is time.</summary>
    private void ShareCore(long now, bool isIdle = false)
    {
        if (_sharing.ShouldYield(now, isIdle))
        {
            Thread.Yield();
            _sharing.OnYielded(_clock.Now.Value);
        }
    }

    private bool IsSleepDue(long idle)
    {
        switch (_strategy)
        {
            case IdleStrategyKind.Spinning:
                return false;
            case IdleStrategyKind.Backoff:
                return idle > BackoffSpin;
            default:
                if (idle > AdaptiveSpin.ShortWait)
                    _spin.OnIdle();

                // Spinning would take the core from the threads that produce the work.
                return _traffic is not null || !_spin.ShouldSpin;
        }
    }

    /// <summary>Runs queued turns. Returns false if there were none.</summary>
    private bool RunTurns()
    {
        if (!HasTurns)
            return false;
        var end = _clock.Now.Value + MaximumTurnTime;
        do
        {
            // Alternate between both queues. Otherwise, an endpoint that always has more work would block turns queued by other
            // threads.
            if (_turns.TryDequeue(out var turn))
                Run(turn);
            if (_ownTurns.TryDequeue(out turn))
                Run(turn);
        }
        while (HasTurns && _clock.Now.Value < end);

        return true;
    }

    private void Run(IRunnable turn)
    {
        turn.Run();
        if (_caller.Link is { } leaving)
        {
            _caller = new(Role.Moving, this);
            leaving.Wake();
            _caller = new(Role.Own, this);
        }
    }

    private void Sleep(long nanos)
    {
        // If the state is Woken, there is new work.
        if (Interlocked.CompareExchange(ref _state, Asleep, Awake) == Awake)
        {
            _sleeper.Sleep(nanos);
            _sharing.OnSlept();

            // The timer has the alarm's deadline, and is asked before the next sleep.
            if (_poller?.Alarm is { IsSet: true } alarm)
                alarm.Clear();
        }
    }

    /// <summary>
    /// Moves the remaining turns to the thread pool, so that their actors can finish after the thread has stopped.
    /// </summary>
    private void MoveTurnsToThreadPool()
    {
        while (_turns.TryDequeue(out var turn))
            ThreadPool.UnsafeQueueUserWorkItem(static t => t.Run(), turn, preferLocal: false);
    }

    /// <summary>The state of the calling thread. <see cref="Role"/> says what the other members mean.</summary>
    private record struct Caller(Role Role, EndpointThread? Thread = null, EndpointLink? Link = null);
}
