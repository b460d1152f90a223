using System.Diagnostics.CodeAnalysis;

namespace ActorUdp.TestKit.Time;

/// <summary>
/// Runs the actors of all systems of a network in virtual time, one at a time, in the order in which they received work. The
/// result therefore doesn't depend on the speed of threads, and the end of all work is known exactly. Actors run in
/// <see cref="RunAll"/> during a <see cref="Pump"/>, and otherwise on a thread of the thread pool. If an actor blocks, another
/// thread runs the others, so that it can't wait for them forever. Thread-safe.
/// </summary>
internal sealed class Turns : IDisposable
{
    private static readonly TimeSpan _watchInterval = TimeSpan.FromMilliseconds(10);

    // If an actor blocks for this time, others run at the same time, and their order becomes random. Outside of a pump, the order
    // is random anyway, and actors of a starting cluster do block.
    private static readonly TimeSpan _blocked = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan _blockedOutsideOfPump = _watchInterval;

    private readonly object _lock = new();
    private readonly Queue<IRunnable> _waiting = new();
    private readonly Dictionary<ActorSystem, (List<(IRunnable Run, string Dispatcher)> Held, string? Except)> _paused = [];
    private readonly Timer _watch;
    private readonly TimeSpan _patience;
    private TaskCompletionSource _stuck = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The threads that are running an actor. _running also includes threads that have not begun yet.
    private readonly List<Thread> _threads = [];
    private int _running;
    private bool _pumped;
    private long _taken;
    private long _takenWhenWatched;
    private TimeSpan _stalled;

    /// <param name="patience">The maximum real time of one turn. <see cref="WhenStuck"/> completes afterwards.</param>
    public Turns(TimeSpan patience)
    {
        _patience = patience;
        using (ExecutionContext.SuppressFlow())
            _watch = new Timer(_ => Watch(), null, _watchInterval, _watchInterval);
    }

    /// <summary>Completes if an actor handles one message for longer than the patience, counted from this call.</summary>
    public Task WhenStuck()
    {
        lock (_lock)
        {
            _stalled = TimeSpan.Zero;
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
                pause.Held.ForEach(held => Execute(held.Run, system, held.Dispatcher));
        }
    }

    public void Execute(IRunnable run, ActorSystem system, string dispatcher)
    {
        lock (_lock)
        {
            if (_paused.TryGetValue(system, out var pause) && pause.Except != dispatcher)
            {
                pause.Held.Add((run, dispatcher));
                return;
            }
            _waiting.Enqueue(run);
            if (_running > 0 || _pumped)
            {
                Monitor.PulseAll(_lock);
                return;
            }
            StartWorker();
        }
    }

    /// <summary>Until the result is disposed, the caller has to run the actors with <see cref="RunAll"/>.</summary>
    public Pumping Pump()
    {
        lock (_lock)
            _pumped = true;
        return new Pumping(this);
    }

    /// <summary>Runs actors on this thread until no work is left and no other thread runs an actor.</summary>
    public void RunAll()
    {
        while (WaitForTurn(out var run))
        {
            try
            {
                run.Run();
            }
            finally
            {
                EndTurn(isLast: true);
            }
        }
    }

    public void Dispose() => _watch.Dispose();

    private bool WaitForTurn([NotNullWhen(true)] out IRunnable? run)
    {
        lock (_lock)
        {
            while (_running > 0)
                Monitor.Wait(_lock);
            if (!_waiting.TryDequeue(out run))
                return false;
            _running++;
            BeginTurn();
            return true;
        }
    }

    // The lock is held.
    private void BeginTurn()
    {
        _taken++;
        _threads.Add(Thread.CurrentThread);
    }

    private void EndTurn(bool isLast)
    {
        lock (_lock)
        {
            _threads.Remove(Thread.CurrentThread);
            if (isLast)
            {
                _running--;
                Monitor.PulseAll(_lock);
            }
        }
    }

    // The lock is held.
    private void StartWorker()
    {
        _running++;
        ThreadPool.UnsafeQueueUserWorkItem(_ => Work(), null);
    }

    private void Work()
    {
        while (true)
        {
            IRunnable? run;
            lock (_lock)
            {
                if (!_waiting.TryDequeue(out run))
                {
                    _running--;
                    Monitor.PulseAll(_lock);
                    return;
                }
                BeginTurn();
            }
            run.Run();
            EndTurn(isLast: false);
        }
    }

    private void Watch()
    {
        lock (_lock)
        {
            if (_running == 0 || _taken != _takenWhenWatched)
            {
                _takenWhenWatched = _taken;
                _stalled = TimeSpan.Zero;
                return;
            }
            _stalled += _watchInterval;
            var isDue = _stalled.Ticks % (_pumped ? _blocked : _blockedOutsideOfPump).Ticks == 0;

            // Only if all threads are blocked. On a busy machine, a turn can take long without blocking, and another thread would
            // change the order.
            if (isDue && _waiting.Count > 0 && _threads.Count == _running
                && _threads.TrueForAll(t => t.ThreadState.HasFlag(ThreadState.WaitSleepJoin)))
            {
                // The thread pool adds threads only slowly while its own are blocked.
                _running++;
                new Thread(Work) { IsBackground = true }.UnsafeStart();
            }
            if (_stalled >= _patience)
                _stuck.TrySetResult();
        }
    }

    private void EndPump()
    {
        lock (_lock)
        {
            _pumped = false;
            if (_waiting.Count > 0 && _running == 0)
                StartWorker();
        }
    }

    /// <summary>Ends a pump when disposed.</summary>
    public readonly struct Pumping(Turns turns) : IDisposable
    {
        public void Dispose() => turns.EndPump();
    }
}
