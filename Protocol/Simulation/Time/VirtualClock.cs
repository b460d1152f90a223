using ActorUdp.Protocol;

namespace ActorUdp.Simulation.Time;

/// <summary>
/// Virtual time and a queue of scheduled actions. The same calls always give the same order. Time starts at one second, because
/// a start at 0 could hide bugs. Not thread-safe.
/// </summary>
internal sealed class VirtualClock
{
    private readonly PriorityQueue<Action, (long Time, long Order)> _due = new();
    private long _order;

    /// <summary>The current time in nanoseconds.</summary>
    public long NowNanos { get; private set; } = MonotonicNanos.PerSecond;

    /// <summary>The current time.</summary>
    public MonotonicNanos Now => new(NowNanos);

    /// <summary>When the next action is due, or <see cref="long.MaxValue"/>.</summary>
    public long NextDue => _due.TryPeek(out _, out var next) ? next.Time : long.MaxValue;

    /// <summary>Number of actions that have run.</summary>
    public long Events { get; private set; }

    /// <summary>Schedules an action. Actions with the same time run in the order of the calls.</summary>
    /// <param name="time">The time in nanoseconds. A past time means now.</param>
    /// <param name="action">The action.</param>
    public void At(long time, Action action) => _due.Enqueue(action, (Math.Max(time, NowNanos), _order++));

    /// <summary>Schedules an action after a delay.</summary>
    /// <param name="delay">The delay in virtual time.</param>
    /// <param name="action">The action.</param>
    public void After(TimeSpan delay, Action action) => At(NowNanos + MonotonicNanos.ToNanos(delay), action);

    /// <summary>Runs until a condition holds or the time limit is reached.</summary>
    /// <param name="condition">Evaluated first, and again after each action.</param>
    /// <param name="limit">The limit in virtual time.</param>
    /// <returns>Whether the condition holds.</returns>
    public bool RunUntil(Func<bool> condition, TimeSpan limit)
    {
        ArgumentNullException.ThrowIfNull(condition);
        var end = NowNanos + MonotonicNanos.ToNanos(limit);
        while (!condition())
        {
            if (!RunNext(end))
                return condition();
        }
        return true;
    }

    /// <summary>Runs for a period.</summary>
    /// <param name="time">The period in virtual time.</param>
    public void Run(TimeSpan time)
    {
        var end = NowNanos + MonotonicNanos.ToNanos(time);
        while (RunNext(end))
        {
        }
    }

    private bool RunNext(long end)
    {
        if (!_due.TryPeek(out var action, out var next) || next.Time > end)
        {
            NowNanos = end;
            return false;
        }
        _due.Dequeue();
        NowNanos = next.Time;
        Events++;
        action();
        return true;
    }
}
