using System.Diagnostics;
using ActorUdp.Protocol;
using ActorUdp.Remote.Internals;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Limits;

/// <summary>
/// Applies virtual time to limits that use the real clock, such as that of a test's <c>WaitAsync</c>. A timer that is known to
/// limit a wait for the simulation fires when that wait has lasted as long in virtual time. Any other wait shows where it belongs
/// when the simulation ends it. If that is too late, the call that advances the time fails. Thread-safe.
/// </summary>
/// <remarks>
/// The timers of the process include those of other tests, and those that guard the network's own calls against hangs. They stay
/// as they are, because their waits neither lead to this simulation nor end inside it.
/// </remarks>
/// <param name="time">The network's time.</param>
/// <param name="grace">How much real time other threads get, before virtual time decides that they are too slow.</param>
internal sealed class RealLimits(VirtualTime time, TimeSpan grace)
{
    // While time advances, other threads may set limits. They are found after this many nanoseconds at most.
    private const long SearchInterval = 100_000_000;

    private readonly Lock _lock = new();
    private readonly List<Wait> _adopted = [];
    private Dictionary<RealTimer, Budget> _budgets = [];
    private Dictionary<(RealTimer, Task), Wait> _found = [];
    private Task? _awaited;
    private long _searchedAt;
    private TimeoutException? _outrun;

    /// <summary>
    /// How fast virtual time may pass, relative to real time, so that no limit of the awaited task is shorter than the grace.
    /// </summary>
    public double MaximumPace { get; private set; } = double.MaxValue;

    /// <summary>Call before time advances.</summary>
    /// <param name="awaited">The task that the test has passed to <c>Until</c>, if any.</param>
    public void Search(Task? awaited)
    {
        _awaited = awaited;
        Search();
    }

    /// <summary>Lets a timer fire in virtual time, whatever it limits.</summary>
    /// <param name="timer">The timer.</param>
    /// <param name="hasEnded">Whether its wait is over.</param>
    /// <param name="realRest">For how much real time the wait goes on, after its virtual time is up. Null: none.</param>
    /// <returns>When its virtual time is up.</returns>
    public long Adopt(RealTimer timer, Func<bool> hasEnded, Func<TimeSpan>? realRest)
    {
        var wait = new Wait(timer, hasEnded, time.Clock.Now, new(timer)) { IsOfSimulation = true, RealRest = realRest };
        lock (_lock)
            _adopted.Add(wait);
        return wait.Due;
    }

    /// <summary>Lets the first limit expire that is due up to some time. The caller must be advancing the time.</summary>
    /// <returns>Whether there was one.</returns>
    public bool TryExpire(long upTo)
    {
        if (time.Clock.Now - _searchedAt >= SearchInterval)
            Search();
        if (TakeFirstDue(upTo) is not { } wait)
            return false;
        time.Clock.MoveTo(wait.Due);
        var rest = wait.RealRest?.Invoke() ?? TimeSpan.Zero;
        wait.Timer.FireAfter(rest);

        // The timer fires on the thread pool. Meanwhile, nothing that comes later may end the wait.
        var began = Stopwatch.GetTimestamp();
        while (!wait.HasEnded() && Stopwatch.GetElapsedTime(began) < rest + grace)
        {
            Thread.Sleep(VirtualTime.PollInterval);
            time.Turns.RunAll();
        }
        return true;
    }

    /// <exception cref="TimeoutException">A wait has outrun its limit.</exception>
    public void ThrowIfOutrun()
    {
        if (_outrun is not null)
            throw Interlocked.Exchange(ref _outrun, null)!;
    }

    public void OnEndedBySimulation(Task task)
    {
        var now = time.Clock.Now;
        lock (_lock)
        {
            foreach (var wait in _found.Values.Where(wait => wait.Task == task))
            {
                wait.Budget.Spend(wait.Since, now);
                if (now > wait.Due && !wait.HasExpired)
                    _outrun ??= Describe(wait, now);
            }
        }
    }

    private static TimeoutException Describe(Wait wait, long now) => new(FormattableString.Invariant(
        $"A wait with a limit of {wait.Timer.Duration.TotalSeconds} s has ended {(now - wait.Due) / 1e9:0.###} s too late ")
        + "in virtual time. Its timer uses the real clock, so it didn't fire. Give network.Clock to that "
        + "CancellationTokenSource, WaitAsync or Task.Delay. A guard against hangs belongs around the network's own call.");

    private void Search()
    {
        var now = time.Clock.Now;
        _searchedAt = now;
        Dictionary<RealTimer, Budget> budgets = [];
        Dictionary<(RealTimer, Task), Wait> found = [];
        foreach (var timer in RealTimer.All().Where(timer => timer.Duration > VirtualTime.PollInterval))
        {
            var budget = _budgets.GetValueOrDefault(timer) ?? new(timer);
            budgets[timer] = budget;
            foreach (var task in timer.Waits())
                found[(timer, task)] = _found.GetValueOrDefault((timer, task)) ?? Watch(timer, task, budget);
        }

        var pace = double.MaxValue;
        foreach (var wait in found.Values.Where(LeadsToAwaited))
        {
            wait.IsOfSimulation = true;
            pace = Math.Min(pace, Math.Max(1, wait.Timer.Duration / grace));
        }
        MaximumPace = pace;
        lock (_lock)
        {
            _budgets = budgets;
            _found = found;
            _adopted.RemoveAll(wait => wait.HasEnded());
        }

        Wait Watch(RealTimer timer, Task task, Budget budget)
        {
            EndWatcher.Watch(task);
            return new(timer, () => task.IsCompleted, now, budget) { Task = task };
        }
    }

    private bool LeadsToAwaited(Wait wait) => _awaited is not null && Continuations.Behind([wait.Task!]).Contains(_awaited);

    private Wait? TakeFirstDue(long upTo)
    {
        lock (_lock)
        {
            Wait? first = null;
            foreach (var wait in _found.Values)
                Consider(wait);
            _adopted.ForEach(Consider);
            first?.HasExpired = true;
            return first;

            void Consider(Wait wait)
            {
                var isFirst = wait.Due <= upTo && wait.Due < (first?.Due ?? long.MaxValue);
                if (!isFirst || wait.HasExpired || wait.HasEnded())
                    return;
                wait.IsOfSimulation ??= WaitsForActor(wait.Task!);
                if (wait.IsOfSimulation.Value)
                    first = wait;
            }
        }
    }

    private bool WaitsForActor(Task task)
    {
        var stoppedActors =
            Continuations.Next(task).SelectMany(Continuations.VariablesOf).Select(TestKitInternals.ProviderOfPromise);
        if (stoppedActors.Any(provider => provider is not null && VirtualTime.Find(provider.Settings.Config) == time))
            return true;
        return Continuations.Behind(time.OpenAsks).Contains(task);
    }

    private sealed class Wait(RealTimer timer, Func<bool> hasEnded, long since, Budget budget)
    {
        public RealTimer Timer => timer;

        public Func<bool> HasEnded => hasEnded;

        public long Since => since;

        public Budget Budget => budget;

        public long Due { get; } = since + budget.Left;

        /// <summary>Null for a wait that was adopted.</summary>
        public Task? Task { get; init; }

        public Func<TimeSpan>? RealRest { get; init; }

        /// <summary>Null: it hasn't been examined yet.</summary>
        public bool? IsOfSimulation { get; set; }

        public bool HasExpired { get; set; }
    }

    /// <summary>
    /// A token may limit several waits in a row. Only the time in which one of them waits for the simulation counts.
    /// </summary>
    private sealed class Budget(RealTimer timer)
    {
        private long _spentUpTo;

        /// <summary>In nanoseconds.</summary>
        public long Left { get; private set; } = MonotonicNanos.ToNanos(timer.Duration);

        public void Spend(long from, long to)
        {
            Left = Math.Max(0, Left - (to - Math.Max(from, _spentUpTo)));
            _spentUpTo = to;
        }
    }
}
