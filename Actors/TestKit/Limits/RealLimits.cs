using System.Diagnostics;
using ActorUdp.Remote.Internals;
using ActorUdp.TestKit.Processes;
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
internal sealed class RealLimits(VirtualTime time)
{
    // While time advances, nodes and other threads may begin further waits. Most do so soon after a call of the test, or after
    // another wait. A search costs as much as several events, so later ones become rarer. In nanoseconds.
    private const long ShortestInterval = 100_000_000;
    private const long LongestInterval = 2_000_000_000;

    private readonly Lock _lock = new();
    private readonly List<Wait> _adopted = [];
    private readonly List<ProbeWait> _probes = [];
    private Dictionary<RealTimer, Budget> _budgets = [];
    private Dictionary<(Budget, Task), Wait> _found = [];
    private Task? _awaited;
    private long _nextSearch;
    private long _interval;
    private long _expired;
    private TimeoutException? _outrun;

    /// <summary>
    /// How fast virtual time may pass, relative to real time, so that no limit of the awaited task is shorter than the grace.
    /// </summary>
    public double MaximumPace { get; private set; } = double.MaxValue;

    /// <summary>How many limits have expired so far.</summary>
    public long Expired => Volatile.Read(ref _expired);

    /// <summary>Call before time advances.</summary>
    /// <param name="awaited">The task that the test has passed to <c>Until</c>, if any.</param>
    public void Search(Task? awaited)
    {
        lock (_lock)
        {
            _awaited = awaited;
            _interval = 0;
            Search();
        }
    }

    /// <summary>Call when a call of the test ends. The timers that were held back for it use the real clock again.</summary>
    public void Release()
    {
        lock (_lock)
        {
            _awaited = null;
            foreach (var budget in _budgets.Values)
                budget.Release();
            _budgets = _budgets.Values.ToDictionary(budget => budget.Timer);
        }
    }

    /// <summary>Lets a timer fire in virtual time, whatever it limits.</summary>
    /// <param name="timer">The timer.</param>
    /// <param name="hasEnded">Whether its wait is over.</param>
    /// <param name="probe">The wait, if it also lasts for some real time.</param>
    /// <returns>When its virtual time is up.</returns>
    public long Adopt(RealTimer timer, Func<bool> hasEnded, ProbeWait? probe)
    {
        var wait = new Wait(new(timer), hasEnded, time.Clock.Now) { IsOfSimulation = true, Probe = probe };
        lock (_lock)
        {
            _adopted.Add(wait);
            if (probe is not null)
                _probes.Add(probe);
        }
        return wait.Due;
    }

    /// <summary>Lets the first limit expire that is due up to some time. The caller must be advancing the time.</summary>
    /// <returns>Whether there was one.</returns>
    public bool TryExpire(long upTo)
    {
        if (TakeFirstDue(upTo) is not { } wait)
            return false;
        time.Clock.MoveTo(wait.Due);
        AwaitEnd(wait, wait.Probe?.OnVirtualTimeUp(wait.Budget.Limit) ?? TimeSpan.Zero);
        if (wait.HasEnded)
            return true;

        // In a turn, the timer doesn't depend on the thread pool, and a seed repeats what it does to the nodes.
        Interlocked.Increment(ref _expired);
        time.Turns.Continue(wait.Budget.Timer.Fire);
        time.Turns.RunAll();

        // Some waits only end on the thread pool.
        AwaitEnd(wait, time.Grace);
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

                // The token may limit another wait at once.
                _nextSearch = now;
                _interval = 0;
            }
        }
    }

    private static TimeoutException Describe(Wait wait, long now) => new(FormattableString.Invariant(
        $"A wait with a limit of {wait.Budget.Limit.TotalSeconds} s has ended {(now - wait.Due) / 1e9:0.###} s too late ")
        + "in virtual time. Its timer uses the real clock, so it didn't fire. Give network.Clock to that "
        + "CancellationTokenSource, WaitAsync or Task.Delay. A guard against hangs belongs around the network's own call.");

    private void AwaitEnd(Wait wait, TimeSpan atMost)
    {
        var began = Stopwatch.GetTimestamp();
        while (!wait.HasEnded && Stopwatch.GetElapsedTime(began) < atMost)
        {
            Thread.Sleep(VirtualTime.PollInterval);
            time.Turns.RunAll();
        }
    }

    // The lock is held, as in all methods below.
    private void Search()
    {
        _interval = Math.Clamp(_interval + (_interval / 10), ShortestInterval, LongestInterval);
        _nextSearch = time.Clock.Now + _interval;
        ChargeEndedProbes();
        _adopted.RemoveAll(wait => wait.HasEnded);
        _probes.RemoveAll(probe => probe.HasEnded);
        List<Budget> budgets = [];
        Dictionary<(Budget, Task), Wait> found = [];
        foreach (var timer in RealTimer.All().Where(timer => timer.Duration > VirtualTime.PollInterval))
        {
            var budget = _budgets.GetValueOrDefault(timer) ?? new(timer);
            budgets.Add(budget);
            foreach (var task in timer.Waits())
                found[(budget, task)] = _found.GetValueOrDefault((budget, task)) ?? Watch(task, budget);
        }
        _found = found;
        ClaimWaits();
        _budgets = budgets.ToDictionary(budget => budget.Timer);
    }

    private Wait Watch(Task task, Budget budget)
    {
        EndWatcher.Watch(task);
        return new(budget, () => task.IsCompleted, time.Clock.Now) { Task = task };
    }

    /// <summary>
    /// Finds the waits that the test's present call depends on. A slow machine must not use up their real time.
    /// </summary>
    private void ClaimWaits()
    {
        var pace = double.MaxValue;
        foreach (var wait in _found.Values)
        {
            wait.Probe = _probes.Find(probe => probe.IsLimitedBy(wait.Task!));
            var isAwaited = _awaited is not null && Continuations.Behind([wait.Task!]).Contains(_awaited);
            if (isAwaited)
                pace = Math.Min(pace, Math.Max(1, wait.Budget.Limit / time.Grace));
            if (isAwaited || wait.Probe is not null)
            {
                wait.IsOfSimulation = true;
                wait.Budget.HoldBack(time.RealTimeLimit);
            }
        }
        MaximumPace = pace;
    }

    // The tasks of a probe complete on the thread pool, so no turn shows their end.
    private void ChargeEndedProbes()
    {
        foreach (var wait in _found.Values)
        {
            if (wait.Probe?.HasEnded != true)
                continue;
            wait.Budget.Spend(wait.Since, time.Clock.Now);
            wait.Probe = null;
            wait.IsOfSimulation = false;
        }
    }

    private Wait? TakeFirstDue(long upTo)
    {
        lock (_lock)
        {
            if (upTo >= _nextSearch)
                Search();
            else
                ChargeEndedProbes();
            Wait? first = null;
            foreach (var wait in _found.Values)
                Consider(wait);
            foreach (var wait in _adopted)
                Consider(wait);
            first?.HasExpired = true;
            return first;

            void Consider(Wait wait)
            {
                var isFirst = wait.Due <= upTo && wait.Due < (first?.Due ?? long.MaxValue);
                if (!isFirst || wait.HasExpired || wait.HasEnded)
                    return;
                wait.IsOfSimulation ??= WaitsForSimulation(wait.Task!);
                if (wait.IsOfSimulation.Value)
                    first = wait;
            }
        }
    }

    private bool WaitsForSimulation(Task task) => IsOfGracefulStop(task)
        || IsOfTransport(task)
        || IsVirtualDelay(task)
        || Continuations.Behind(time.OpenAsks).Contains(task)
        || Continuations.Behind(time.Calls.Open, isFollowed: _ => false).Contains(task);

    private bool IsVirtualDelay(Task task) => time.Turns.Clock.IsOwn(RealTimer.OfDelay(task));

    private bool IsOfGracefulStop(Task task) => Continuations.Next(task)
        .SelectMany(Continuations.VariablesOf)
        .Select(TestKitInternals.ProviderOfPromise)
        .Any(provider => provider is not null && VirtualTime.Find(provider.Settings.Config) == time);

    // ActorUdp gets its clock from the network. So a real timer that limits one of its waits is that of its caller.
    private bool IsOfTransport(Task task) => Continuations.Behind([task], isFollowed: _ => false)
        .SelectMany(Continuations.Next)
        .Append(task)
        .Where(next => Continuations.MethodOf(next) is { } method && LocalWork.IsOfTransport(method))
        .Any(next => NodeProcess.Of(TaskInternals.ContextOf(next))?.Clock == time.Turns.Clock);

    private sealed class Wait(Budget budget, Func<bool> hasEnded, long since)
    {
        public Budget Budget => budget;

        public bool HasEnded => hasEnded() || Probe?.HasEnded == true;

        public long Since => since;

        public long Due { get; } = since + budget.Left;

        /// <summary>Null for a wait that was adopted.</summary>
        public Task? Task { get; init; }

        /// <summary>The probe that it waits for at present, if any.</summary>
        public ProbeWait? Probe { get; set; }

        /// <summary>Null: it hasn't been examined yet.</summary>
        public bool? IsOfSimulation { get; set; }

        public bool HasExpired { get; set; }
    }
}
