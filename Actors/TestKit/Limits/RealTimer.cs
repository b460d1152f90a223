using System.Reflection;
using System.Runtime.CompilerServices;
using ActorUdp.Remote.Internals;

namespace ActorUdp.TestKit.Limits;

/// <summary>One start of a timer of .NET's real clock. All of .NET's timers, delays and timeouts are such a timer.</summary>
/// <param name="Timer">The timer.</param>
/// <param name="StartedAt">Differs after the timer was changed.</param>
/// <param name="Duration">From its start until it fires.</param>
internal sealed record RealTimer(ITimer Timer, long StartedAt, TimeSpan Duration)
{
    // Other threads change the list of a token's callbacks while it is read.
    private const int MaximumCallbacks = 10_000;

    private static readonly string[] _typesOfWhenAny = ["TwoTaskWhenAnyPromise`1", "CompleteOnInvokePromise`1"];
    private static readonly Type? _timerType = Type.GetType("System.Threading.TimerQueueTimer");
    private static readonly object[] _queues = Type.GetType("System.Threading.TimerQueue")
        ?.GetProperty("Instances", BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
        ?.GetValue(null) as object[] ?? [];

    /// <summary>Whether this version of .NET has the fields that this class needs most.</summary>
    public static bool IsSupported { get; } = _queues is [var first, ..] && LockOf(first) is not null
        && Fields.Find(_timerType, "_timerCallback")?.FieldType == typeof(TimerCallback)
        && Fields.Find(_timerType, "_dueTime")?.FieldType == typeof(uint)
        && Fields.Find(_timerType, "_startTicks")?.FieldType == typeof(long);

    public bool IsDisposed => Fields.Read(Timer, "_canceled") is true;

    public bool IsPeriodic => Period != Timeout.InfiniteTimeSpan;

    private TimeSpan Period => Fields.Read(Timer, "_period") is uint period and not (0 or uint.MaxValue)
        ? TimeSpan.FromMilliseconds(period)
        : Timeout.InfiniteTimeSpan;

    /// <summary>All timers of the process that are running.</summary>
    public static List<RealTimer> All()
    {
        List<RealTimer> all = [];
        foreach (var queue in IsSupported ? _queues : [])
        {
            lock (LockOf(queue)!)
            {
                AddList(Fields.Read(queue, "_shortTimers"));
                AddList(Fields.Read(queue, "_longTimers"));
            }
        }
        return all;

        void AddList(object? first)
        {
            for (var timer = first; timer is not null; timer = Fields.Read(timer, "_next"))
                all.Add(Of(timer)!);
        }
    }

    /// <summary>The timer that cancels a token, or the first token that it is linked to. Null: it has no real one.</summary>
    public static RealTimer? Of(CancellationToken token)
    {
        var source = Fields.Read(token, "_source");
        var linked = Fields.Read(Fields.Read(Fields.Read(Fields.Read(source, "_reg1"), "_node"), "Registrations"), "Source");
        return Of(Fields.Read(linked ?? source, "_timer"));
    }

    /// <summary>The timer of a <c>Task.Delay</c>, on any clock. Null: the task has none.</summary>
    public static ITimer? OfDelay(Task task) => Fields.Read(task, "_timer") as ITimer;

    /// <summary>The task that a <c>WaitAsync</c> limits. Null: this task isn't that of such a call.</summary>
    public static Task? LimitedBy(Task task) => Fields.Read(task, "_task") as Task;

    /// <summary>
    /// The open tasks whose wait this timer would cut short. A delay that is simply awaited has none, because it is no limit.
    /// </summary>
    public IEnumerable<Task> Waits()
    {
        var state = Fields.Read(Timer, "_state");
        var callback = IsPeriodic ? null : Fields.Read(Timer, "_timerCallback");
        return WaitsOf(state).Concat(WaitsOf(callback)).Where(wait => !wait.IsCompleted).Distinct();
    }

    /// <summary>Lets the timer fire after some real time, or never.</summary>
    /// <returns>False if it is disposed.</returns>
    public bool FireAfter(TimeSpan time) => Timer.Change(time, Period);

    /// <summary>Starts the timer again, unless it has fired, or its owner has changed it.</summary>
    /// <returns>The new start, or else this one.</returns>
    public RealTimer Restart(TimeSpan duration)
    {
        if (Of(Timer) != this)
            return this;
        FireAfter(duration);
        return Of(Timer) ?? this;
    }

    /// <summary>Fires the timer on this thread, and not on the real clock.</summary>
    public void Fire()
    {
        var isRunning = FireAfter(Period);
        if (isRunning && Fields.Read(Timer, "_timerCallback") is TimerCallback callback)
            callback(Fields.Read(Timer, "_state"));
    }

    private static Lock? LockOf(object queue) => Fields.Read(queue, "<SharedLock>k__BackingField") as Lock;

    private static RealTimer? Of(object? timer) => Fields.Read(timer, "_dueTime") is uint due and not uint.MaxValue
        ? new((ITimer)timer!, (long)Fields.Read(timer, "_startTicks")!, TimeSpan.FromMilliseconds(due))
        : null;

    /// <param name="target">What a timer or a token calls.</param>
    private static IEnumerable<Task> WaitsOf(object? target) => target switch
    {
        null => [],
        CancellationTokenSource source => WaitsOf(source, seen: []),
        Task delay when delay.GetType().Name.StartsWith("DelayPromise", StringComparison.Ordinal) => RacesOf(delay),
        Task wait => [wait],
        Delegate callback => CapturedBy(callback).SelectMany(WaitsOf),
        _ => WaitsOfSource(target),
    };

    private static IEnumerable<Task> WaitsOf(CancellationTokenSource source, HashSet<object> seen)
    {
        var node = seen.Add(source) ? Fields.Read(Fields.Read(source, "_registrations"), "Callbacks") : null;
        List<Task> waits = [];
        for (var count = 0; node is not null && count < MaximumCallbacks; count++)
        {
            var state = Fields.Read(node, "CallbackState");

            // AskTimeouts has this timer.
            if (state is Delegate ofAsk && TestKitInternals.TimeoutOf(ofAsk).Timer == source)
                return [];
            foreach (var target in state is Delegate callback ? CapturedBy(callback) : [state])
                waits.AddRange(target is CancellationTokenSource linked ? WaitsOf(linked, seen) : WaitsOf(target));

            // A delay is no wait for its own timer, but it is one for a token.
            if (state is Task cancelled)
                waits.Add(cancelled);
            node = Fields.Read(node, "Next");
        }
        return waits;
    }

    /// <param name="source">
    /// A <see cref="TaskCompletionSource"/>, the wait of a channel, or a <see cref="PeriodicTimer"/>.
    /// </param>
    private static IEnumerable<Task> WaitsOfSource(object source)
    {
        if (IsTaskSource(source))
            return [(Task)Fields.Read(source, "_task")!];
        if (Fields.Read(source, "_mrvtsc") is { } tick)
            return AwaiterOf(tick) is { } ticked ? RacesOf(ticked) : [];
        return AwaiterOf(source) is { } reader ? [reader] : [];

        static Task? AwaiterOf(object operation) => Continuations.TaskOf(Fields.Read(operation, "_continuationState"));
    }

    private static IEnumerable<Task> RacesOf(Task delay) =>
        Continuations.Next(delay).Where(next => _typesOfWhenAny.Contains(next.GetType().Name));

    // What a lambda can cancel or complete.
    private static IEnumerable<object?> CapturedBy(Delegate callback)
    {
        var isLambda = callback.Target?.GetType().IsDefined(typeof(CompilerGeneratedAttribute), inherit: false) == true;
        var variables = isLambda ? Fields.All(callback.Target) : [callback.Target];
        return variables.Where(value => value is CancellationTokenSource || IsTaskSource(value));
    }

    private static bool IsTaskSource(object? value) => value is TaskCompletionSource
        || (value?.GetType() is { IsGenericType: true } type
            && type.GetGenericTypeDefinition() == typeof(TaskCompletionSource<>));
}
