using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using ActorUdp.Configuration;
using ActorUdp.Sockets;
using ActorUdp.Sockets.Linux;
using ActorUdp.Timing;

namespace ActorUdp.Endpoints;

/// <summary>
/// The single thread of a transport, for any number of peers. It receives from the sockets, fires deadlines and runs the endpoint
/// actors. A datagram therefore reaches its actor without a change of threads. Thread-safe.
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

    private static readonly ConditionalWeakTable<ActorSystem, EndpointThread> _ofSystem = [];

    // The transport whose thread this is; null on all other threads.
    [ThreadStatic]
    private static EndpointThread? _current;

    // Set on an application's thread while it is in WakeInline: the next turn for this transport runs on that thread.
    [ThreadStatic]
    private static EndpointThread? _inlinesNextTurn;

    // On a thread that runs an actor inline: whether the actor has worked, and its link if it has more to do.
    [ThreadStatic]
    private static (bool HasWorked, EndpointLink? Waiting) _inline;

    // Turns queued by other threads.
    private readonly ConcurrentQueue<IRunnable> _turns = new();

    // Turns queued by the transport's thread itself. Only that thread uses this queue, so it needs no synchronization.
    private readonly Queue<IRunnable> _ownTurns = new();

    private readonly IdleStrategyKind _strategy;
    private readonly bool _prefersBatches;
    private readonly TransportClock _clock;
    private readonly SocketPoller? _poller = SocketPoller.TryCreate();
    private readonly ISleeper _sleeper;
    private readonly Thread _thread;

    private EndpointLink? _leaving;
    private bool _movesNextTurn;
    private CoreSharing _sharing;
    private AdaptiveSpin _spin;
    private volatile bool _stopped;
    private int _state = Awake;

    /// <param name="clock">The transport's clock.</param>
    /// <param name="strategy">What the thread does when there is no work.</param>
    /// <param name="name">The thread's name.</param>
    /// <param name="prefersBatches">
    /// Whether the thread prefers batches over latency. It then doesn't preempt other threads when it wakes, and with the
    /// blocking strategy it never spins. Use it if the application needs most of the processor time for each message.
    /// </param>
    public EndpointThread(TransportClock clock, IdleStrategyKind strategy, string name, bool prefersBatches = false)
    {
        _prefersBatches = prefersBatches;
        _clock = clock;
        _strategy = strategy;
        _sleeper = _poller ?? (ISleeper)new MonitorSleeper();
        Timer = new DeadlineTimer(clock, Wake);
        _thread = new Thread(Run) { IsBackground = true, Name = name };

        // Otherwise, the trace in which the node starts would be that of all messages.
        _thread.UnsafeStart();
    }

    /// <summary>
    /// Whether the current turn runs inline on an application's thread (<see cref="WakeInline"/>) and must be short.
    /// </summary>
    [field: ThreadStatic]
    public static bool IsInline { get; private set; }

    /// <summary>Whether the caller runs on the thread of a transport, so that all peers wait for it.</summary>
    public static bool IsCurrent => _current is not null;

    /// <summary>The timer whose deadlines this thread fires.</summary>
    public DeadlineTimer Timer { get; }

    /// <summary>Receives for the sockets; null if the system doesn't support it.</summary>
    public ISocketPoller? Poller => _poller;

    private bool HasTurns => _ownTurns.Count > 0 || !_turns.IsEmpty;

    /// <summary>The thread of an actor system's transport; null if it isn't started or the network is simulated.</summary>
    public static EndpointThread? Of(ActorSystem system) => _ofSystem.TryGetValue(system, out var thread) ? thread : null;

    /// <summary>
    /// Reports that messages were delivered to actors, which may wait for this core. Has no effect on other threads.
    /// </summary>
    /// <param name="messages">The number of messages in the batch.</param>
    public static void OnDelivered(int messages) => _current?._sharing.OnDelivered(messages);

    /// <summary>
    /// Call it before code of the application may run in the turn of an endpoint actor. If that is on the thread of a transport,
    /// the actor gets another turn, on the thread pool. It must call this method there again, because the next turn may still be
    /// here if somebody else wakes the actor.
    /// </summary>
    /// <param name="link">The actor's link.</param>
    /// <returns>Whether the caller must wait for that turn.</returns>
    public static bool TryLeave(EndpointLink link)
    {
        if (_current is not { } thread)
            return false;
        thread._leaving = link;
        return true;
    }

    /// <summary>
    /// Whether an endpoint actor may work now. On an application's thread, it works only once, although its mailbox may get more
    /// wake-ups meanwhile. It then continues on the transport's thread.
    /// </summary>
    /// <param name="link">The actor's link.</param>
    public static bool MayWork(EndpointLink link)
    {
        if (IsInline)
            _inline = (true, _inline.HasWorked ? link : null);
        return _inline.Waiting is null;
    }

    /// <summary>Registers this thread for an actor system.</summary>
    public void AttachTo(ActorSystem system) => _ofSystem.AddOrUpdate(system, this);

    /// <summary>Runs a turn on the transport's thread, or at once if the caller is in <see cref="WakeInline"/>.</summary>
    public void Execute(IRunnable turn)
    {
        if (_current == this)
        {
            if (_movesNextTurn)
                ThreadPool.UnsafeQueueUserWorkItem(static t => t.Run(), turn, preferLocal: false);
            else
                _ownTurns.Enqueue(turn);
        }
        else if (_inlinesNextTurn == this)
        {
            // Only this turn runs inline. Turns that it causes are queued.
            _inlinesNextTurn = null;
            RunInline(turn);
        }
        else if (_stopped)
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
    /// that call returns, and the thread-static field tells <see cref="Execute"/> to run the turn at once. If the actor is
    /// already scheduled or running, the dispatcher doesn't call <see cref="Execute"/>. The field is then cleared unused, and the
    /// actor sends the message in its next turn.
    /// </remarks>
    public void WakeInline(PeerLink link)
    {
        if (_current != this && _clock.Now.Value - link.LastTurn >= MinimumPause)
            _inlinesNextTurn = this;
        link.Wake();
        _inlinesNextTurn = null;
    }

    /// <summary>Calls a function on this thread, and also the turn that it causes, unless the actor is running.</summary>
    public T Inline<T>(Func<T> cause)
    {
        _inlinesNextTurn = this;
        try
        {
            return cause();
        }
        finally
        {
            _inlinesNextTurn = null;
        }
    }

    public void Dispose()
    {
        _stopped = true;
        Timer.Dispose();
        Wake();
        if (_current != this)
            _thread.Join();
    }

    private static void RunInline(IRunnable turn)
    {
        var outer = (IsInline, _inline);
        (IsInline, _inline) = (true, default);
        try
        {
            turn.Run();
        }
        finally
        {
            var waiting = _inline.Waiting;
            (IsInline, _inline) = outer;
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

    private void Run()
    {
        _current = this;
        TimeSlice.Shorten(interrupts: !_prefersBatches);
        var lastWork = _clock.Now.Value;
        while (true)
        {
            // First, because this may overwrite the wake-up of Dispose.
            Interlocked.Exchange(ref _state, Awake);
            if (_stopped)
                break;
            var worked = RunTurns();
            if (worked)
                ShareCore(_clock.Now.Value);
            var wait = Timer.FireDue();
            worked |= _poller?.Receive() ?? false;
            worked |= _ownTurns.Count > 0;
            var now = _clock.Now.Value;
            if (worked)
            {
                _spin.OnWork(now - lastWork);
                lastWork = now;
            }
            else if (IsSleepDue(now - lastWork))
            {
                Sleep(wait);
            }
            else
            {
                ShareCore(now, isIdle: true);
            }
        }
        _current = null;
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
                return _prefersBatches || !_spin.ShouldSpin;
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
        if (_leaving is { } link)
        {
            _leaving = null;
            _movesNextTurn = true;
            link.Wake();
            _movesNextTurn = false;
        }
    }

    private void Sleep(long nanos)
    {
        // If the state is Woken, there is new work.
        if (Interlocked.CompareExchange(ref _state, Asleep, Awake) == Awake)
        {
            _sleeper.Sleep(nanos);
            _sharing.OnSlept();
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
}
