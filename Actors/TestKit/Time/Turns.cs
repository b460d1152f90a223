using ActorUdp.TestKit.Processes;
using ActorUdp.TestKit.Rewritten;

namespace ActorUdp.TestKit.Time;

/// <summary>
/// Runs the actors of all systems of a network in virtual time, one at a time, in the order of <see cref="ReadyTurns"/>. The
/// result therefore doesn't depend on the speed of threads, and the end of all work is known exactly. Actors run in
/// <see cref="RunAll"/> during a <see cref="Pump"/>, and otherwise on a thread of the thread pool. If an actor blocks, another
/// thread runs the others, so that it can't wait for them forever. The continuations of Akka's tasks are turns, too, and come
/// before actors. Thread-safe.
/// </summary>
internal sealed class Turns : IDisposable
{
    private static readonly TimeSpan _watchInterval = TimeSpan.FromMilliseconds(10);

    // Code that blocks may wait for an actor. After this time, the actors run beside it, and their order becomes random.
    // On a busy machine, code also waits long for a lock or the thread pool. Such a wait must not change the order.
    private static readonly TimeSpan _firstBlock = TimeSpan.FromSeconds(2);

    // Once the order is random, waiting long gains nothing.
    private static readonly TimeSpan _laterBlock = TimeSpan.FromMilliseconds(100);

    [ThreadStatic]
    private static Turns? _entered;

    [ThreadStatic]
    private static bool _runsTestCode;

    private readonly object _lock = new();
    private readonly ReadyTurns _waiting = new();
    private readonly Queue<Action> _continuations = new();
    private readonly List<LocalWork> _locals = [];
    private readonly List<(Func<bool> IsDue, Action Continuation)> _conditional = [];
    private readonly Dictionary<ActorSystem, (List<Turn> Held, string? Except)> _paused = [];
    private readonly AkkaRandom _random;
    private readonly Timer _watch;
    private readonly TimeSpan _realTimeLimit;
    private TaskCompletionSource _stuck = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The threads that are running an actor. _running also includes threads that have not begun yet.
    private readonly List<Thread> _threads = [];
    private int _running;
    private bool _pumped;
    private long _taken;
    private long _takenWhenWatched;
    private TimeSpan _stalled;
    private TimeSpan _blockedFor;
    private TimeSpan _blockLimit;

    // The thread in Alone, whether its action holds the actors back, and what that waits for.
    private volatile Thread? _caller;
    private bool _isHeld;
    private Func<bool>? _awaited;
    private TimeSpan _callerBlockedFor;

    /// <param name="realTimeLimit">The maximum real time of one turn. <see cref="WhenStuck"/> completes afterwards.</param>
    /// <param name="random">Akka's random numbers outside of actors.</param>
    public Turns(TimeSpan realTimeLimit, AkkaRandom random)
    {
        _realTimeLimit = realTimeLimit;
        _random = random;
        _blockLimit = realTimeLimit > 2 * _firstBlock ? _firstBlock : _laterBlock;
        using (ExecutionContext.SuppressFlow())
            _watch = new Timer(_ => OnTimer());
        _watch.Change(_watchInterval, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Whether a simulation controls this thread.</summary>
    public static bool HasThread => _entered is not null;

    /// <summary>The simulation whose code this thread runs. Null: none, or the test's code.</summary>
    public static Turns? Simulating => _runsTestCode ? null : _entered;

    /// <summary>The clock of rewritten code.</summary>
    public required ApplicationClock Clock { get; init; }

    /// <summary>The random numbers of rewritten code.</summary>
    public required Random ApplicationRandom { get; init; }

    /// <summary>The limits of waits that the turns may end.</summary>
    public required Limits.RealLimits Limits { get; init; }

    /// <summary>The versions of Distributed Data, if that is rewritten.</summary>
    public VersionCounter Versions { get; } = new();

    /// <summary>The number of turns so far.</summary>
    public long Taken => Volatile.Read(ref _taken);

    private bool HasWork => _waiting.Count + _continuations.Count > 0;

    private bool MayRun => HasWork && (!_isHeld || _awaited is not null);

    /// <summary>Checks a condition of the test, which isn't a part of the simulation.</summary>
    public static bool Ask(Func<bool> condition)
    {
        _runsTestCode = true;
        try
        {
            return condition();
        }
        finally
        {
            _runsTestCode = false;
        }
    }

    /// <summary>Call before the first turn.</summary>
    public void DrawOrder(Random random) => _waiting.Order = random;

    /// <summary>Sets a trap, or removes it. The actors in an earlier trap continue.</summary>
    public void SetTrap(Trap? trap)
    {
        lock (_lock)
        {
            var caught = _waiting.Trap?.Caught;
            _waiting.Trap = trap;
            caught?.ForEach(Execute);
        }
    }

    /// <summary>Completes if an actor handles one message for longer than the real-time limit, counted from this call.</summary>
    public Task WhenStuck()
    {
        lock (_lock)
        {
            _stalled = TimeSpan.Zero;
            if (_stuck.Task.IsCompleted)
                _stuck = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _stuck.Task;
        }
    }

    /// <summary>No actor of a system runs until <see cref="Resume"/>, as in a process that hangs.</summary>
    /// <param name="system">The system.</param>
    /// <param name="except">A dispatcher that continues.</param>
    public void Pause(ActorSystem system, string? except = null)
    {
        lock (_lock)
        {
            _paused[system] = _paused.TryGetValue(system, out var pause)
                ? (pause.Held, except is null ? null : pause.Except)
                : ([], except);
        }
    }

    public void Resume(ActorSystem system)
    {
        lock (_lock)
        {
            if (_paused.Remove(system, out var pause))
                pause.Held.ForEach(Execute);
        }
    }

    public void Execute(Turn turn)
    {
        lock (_lock)
        {
            if (_paused.TryGetValue(turn.System!, out var pause) && pause.Except != turn.Dispatcher)
            {
                pause.Held.Add(turn);
                return;
            }
            _waiting.Add(turn);
            Wake();
        }
    }

    /// <summary>Keeps work until <see cref="Resume"/>, if its dispatcher is paused.</summary>
    public bool TryHold(Action work, ActorSystem system, string dispatcher)
    {
        lock (_lock)
        {
            if (!_paused.TryGetValue(system, out var pause) || pause.Except == dispatcher)
                return false;
            pause.Held.Add(new(new ActionRunnable(work), _random, system, dispatcher));
            return true;
        }
    }

    /// <summary>Runs the continuation of a task as a turn.</summary>
    public void Continue(Action continuation)
    {
        lock (_lock)
        {
            Collect();
            _continuations.Enqueue(continuation);
            Wake();
        }
    }

    /// <summary>Starts a task, and makes a turn of it at once.</summary>
    /// <param name="start">Starts the task.</param>
    /// <param name="post">Gets the work of the task, and runs it in a later turn. Null: it is routed like other work.</param>
    public T StartTask<T>(Func<T> start, Action<object>? post = null)
    {
        lock (_lock)
        {
            Collect();
            var task = start();
            Collect(post);
            return task;
        }
    }

    /// <summary>
    /// Waits until the borrower of this turn has returned it, or has blocked for so long that others may run beside it.
    /// </summary>
    public bool WaitUnlessBlocked(Thread borrower, SemaphoreSlim returned)
    {
        var blocked = TimeSpan.Zero;
        while (!returned.Wait(_watchInterval))
        {
            // The sum counts, because a loop may sleep only briefly each time.
            blocked += IsBlocked(borrower) ? _watchInterval : TimeSpan.Zero;
            lock (_lock)
            {
                if (TryGiveUpOrder(blocked))
                    return false;
            }
        }
        return true;
    }

    /// <summary>Runs a continuation when a condition holds. That is checked whenever no other work is left.</summary>
    public void ContinueWhen(Func<bool> isDue, Action continuation)
    {
        lock (_lock)
            _conditional.Add((isDue, continuation));
    }

    /// <summary>Lets another thread have this turn, while an action waits for it. That wait doesn't count as blocking.</summary>
    public void Lend(Thread borrower, Action wait)
    {
        Replace(Thread.CurrentThread, borrower);
        wait();
        Replace(borrower, Thread.CurrentThread);

        void Replace(Thread old, Thread next)
        {
            lock (_lock)
            {
                if (_threads.Remove(old))
                    _threads.Add(next);
            }
        }
    }

    /// <summary>Runs an action, which has to run the actors with <see cref="RunAll"/>.</summary>
    public void Pump(Action action)
    {
        lock (_lock)
            _pumped = true;
        using (new NoSender())
            Enter(action, end: () => _pumped = false);
    }

    /// <summary>Runs actors on this thread until no work is left and no other thread runs an actor.</summary>
    public void RunAll()
    {
        while (WaitForTurn() is { } turn)
        {
            try
            {
                turn.Run();
            }
            finally
            {
                EndTurn(isLast: true);
            }
        }
    }

    /// <summary>
    /// Runs an action on this thread. Actors finish their work before and after it. In between, they only run while the action
    /// waits for a task, as the start of an actor system does.
    /// </summary>
    public void Alone(Action action)
    {
        if (_entered == this)
        {
            action();
            return;
        }
        lock (_lock)
        {
            while (_caller is not null)
                Monitor.Wait(_lock);
            _caller = Thread.CurrentThread;
            AwaitRest();
            _isHeld = true;
        }
        try
        {
            Enter(() => InContext(action, yields: true), end: () => _isHeld = false);
        }
        finally
        {
            lock (_lock)
            {
                AwaitRest();
                _caller = null;
                Monitor.PulseAll(_lock);
            }
        }
    }

    /// <summary>Lets actors run within <see cref="Alone"/> or a turn, up to the turn that makes a condition true.</summary>
    public void Yield(Func<bool> until)
    {
        if (_caller != Thread.CurrentThread)
        {
            YieldTurn(until);
            return;
        }
        lock (_lock)
        {
            _awaited = until;
            Collect();
            Wake();
            while (_awaited is not null)
            {
                Monitor.Wait(_lock, _watchInterval);
                if (_running == 0 || TryGiveUpOrder(_blockedFor))
                    CheckAwaited();
            }
        }
    }

    /// <summary>Runs an action with seeded random numbers, and collects the tasks that it continues.</summary>
    public void Enter(Action action, Action end)
    {
        using var random = _random.Use();
        using var local = new LocalWork();
        (var outer, _entered) = (_entered, this);
        ApplicationClock.ForgetRead();
        lock (_lock)
            _locals.Add(local);
        try
        {
            action();
        }
        finally
        {
            _entered = outer;
            lock (_lock)
            {
                Collect();
                _locals.Remove(local);
                end();
                Wake();
            }
        }
    }

    public void Dispose() => _watch.Dispose();

    private static bool IsBlocked(Thread? thread) => thread?.ThreadState.HasFlag(ThreadState.WaitSleepJoin) == true;

    // Another thread runs the turns, because this one may hold locks.
    private void YieldTurn(Func<bool> until)
    {
        var (isOver, hasReturned) = (false, false);
        lock (_lock)
        {
            _running++;
            new Thread(() => Enter(RunOthers, end: Return)) { IsBackground = true }.UnsafeStart();
            while (!hasReturned && !(TryGiveUpOrder(_blockedFor) && IsOver()))
                Monitor.Wait(_lock, _watchInterval);
        }

        bool IsOver() => isOver = isOver || until();

        void RunOthers()
        {
            while (Next() is { } turn)
            {
                turn.Run();
                EndTurn(isLast: false);
            }
        }

        Turn? Next()
        {
            lock (_lock)
            {
                for (; !IsOver(); Monitor.Wait(_lock, _watchInterval))
                {
                    if (BeginTurn() is { } turn)
                        return turn;
                }
                return null;
            }
        }

        void Return()
        {
            (_running, hasReturned) = (_running - 1, true);
            Monitor.PulseAll(_lock);
        }
    }

    private void InContext(Action action, bool yields)
    {
        using (new TurnContext(this, yields))
            action();
    }

    private Turn? WaitForTurn()
    {
        lock (_lock)
        {
            while (_running > 0 || (_isHeld && !MayRun))
                Monitor.Wait(_lock);
            var turn = BeginTurn();
            _running += turn is null ? 0 : 1;
            return turn;
        }
    }

    private Turn? BeginTurn()
    {
        lock (_lock)
        {
            Collect();
            if (!HasWork)
                QueueFirstDue();
            if (!MayRun)
                return null;
            var turn = _continuations.TryDequeue(out var continuation)
                ? new Turn(new ActionRunnable(() => InContext(continuation, yields: false)), _random)
                : _waiting.Take();
            if (turn is null)
                return null;
            _taken++;
            _blockedFor = TimeSpan.Zero;
            _threads.Add(Thread.CurrentThread);
            return turn;
        }
    }

    private void EndTurn(bool isLast)
    {
        lock (_lock)
        {
            _threads.Remove(Thread.CurrentThread);
            CheckAwaited();
            if (isLast)
            {
                _running--;
                Monitor.PulseAll(_lock);
            }
        }
    }

    // The lock is held.
    private void QueueFirstDue()
    {
        var index = _conditional.FindIndex(static waiting => waiting.IsDue());
        if (index < 0)
            return;
        _continuations.Enqueue(_conditional[index].Continuation);
        _conditional.RemoveAt(index);
    }

    // The lock is held.
    private void CheckAwaited()
    {
        if (_awaited?.Invoke() == true)
            _awaited = null;
    }

    // The lock is held. An actor that blocks may wait for the caller.
    private void AwaitRest()
    {
        var end = Environment.TickCount64 + _realTimeLimit.TotalMilliseconds;
        while (_running > 0 || HasWork)
        {
            var isBlocked = _blockedFor >= _firstBlock;
            var isOverdue = Environment.TickCount64 >= end;
            if (isBlocked || isOverdue)
                return;
            Monitor.Wait(_lock, _watchInterval);
        }
    }

    // The lock is held.
    private void Collect(Action<object>? post = null)
    {
        foreach (var local in _locals)
        {
            while (local.Take() is { } work)
                (post ?? Route)(work);
        }
    }

    // The lock is held.
    private void Route(object work)
    {
        var isOfLibrary = LocalWork.IsOfLibrary(work);
        if (NodeProcess.Of(TaskInternals.ContextOf(work)) is { } process)
        {
            // Akka runs the callbacks for its termination as a chain of plain tasks, so none of them may be left out.
            isOfLibrary |= process.IsReleased && work.GetType() == typeof(Task);
            _continuations.Enqueue(() => process.Dispatch(() => LocalWork.Run(work), isOfLibrary));
        }
        else if (isOfLibrary || LocalWork.IsOfHttpClient(work))
        {
            _continuations.Enqueue(() => LocalWork.Run(work));
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(LocalWork.Run, work, preferLocal: false);
        }
    }

    // The lock is held.
    private void Wake()
    {
        if (_running == 0 && !_pumped && MayRun)
            StartWorker(isAwaited: _caller is not null);
        else if (_running == 0)
            Monitor.PulseAll(_lock);
    }

    // The lock is held.
    private void StartWorker(bool isAwaited)
    {
        _running++;

        // The thread pool adds threads only slowly while its own are blocked.
        if (isAwaited)
            new Thread(Work) { IsBackground = true }.UnsafeStart();
        else
            ThreadPool.UnsafeQueueUserWorkItem(_ => Work(), null);
    }

    private void Work() => Enter(
        () =>
        {
            using var noSender = new NoSender();
            while (BeginTurn() is { } turn)
            {
                turn.Run();
                EndTurn(isLast: false);
            }
        },
        end: () => _running--);

    // The lock is held. Returns whether others may run beside the actors that block.
    private bool TryGiveUpOrder(TimeSpan blocked)
    {
        if (blocked < _blockLimit)
            return false;
        _blockLimit = _laterBlock;
        return true;
    }

    // Each call plans the next one. On a busy machine, those of a periodic timer would come in bursts, and count time twice.
    private void OnTimer()
    {
        Watch();
        _watch.Change(_watchInterval, Timeout.InfiniteTimeSpan);
    }

    private void Watch()
    {
        // A thread that only waits for the lock must not look blocked.
        Thread[] threads;
        lock (_lock)
            threads = [.. _threads];
        var (isBlocked, isCallerBlocked) = (threads.All(IsBlocked), IsBlocked(_caller));
        lock (_lock)
        {
            _callerBlockedFor = isCallerBlocked && HasWork && !MayRun ? _callerBlockedFor + _watchInterval : TimeSpan.Zero;
            _isHeld &= _callerBlockedFor < _firstBlock;

            // A thread may wait for a task that it has started.
            Collect();
            Wake();
            if (_running == 0 || _taken != _takenWhenWatched)
            {
                _takenWhenWatched = _taken;
                _stalled = _blockedFor = TimeSpan.Zero;
                return;
            }
            _stalled += _watchInterval;

            // Only if all threads are blocked. On a busy machine, a turn can take long without blocking, and another thread would
            // change the order.
            _blockedFor = isBlocked && threads.Length == _running ? _blockedFor + _watchInterval : TimeSpan.Zero;

            // While the test's own code runs beside the actors, the order is random anyway.
            var hasOrder = _pumped || _caller is not null;
            if (MayRun && (hasOrder ? TryGiveUpOrder(_blockedFor) : _blockedFor > TimeSpan.Zero))
                StartWorker(isAwaited: true);
            if (_stalled >= _realTimeLimit)
                _stuck.TrySetResult();
        }
    }
}
