using System.Diagnostics;
using ActorUdp.TestKit.Processes;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Limits;

/// <summary>
/// The test's async methods on which the task of one call of <c>Until</c> depends. They run on real threads, so the clock stands
/// still until each of them waits again. Only one thread at a time may call this class.
/// </summary>
/// <remarks>
/// A method may also block or spin until time has passed. Then the clock stops waiting, for the rest of that call.
/// </remarks>
/// <param name="time">The network's time.</param>
/// <param name="awaited">The task that the test has passed to <c>Until</c>.</param>
internal sealed class AwaitedMethods(VirtualTime time, Task awaited)
{
    // If the methods are seen to continue more often at the same virtual time, they loop without a delay.
    private const int MaximumRoundsAtOneInstant = 1_000;

    // The tasks from which the others are found, and all that were open at the last look.
    private readonly HashSet<Task> _roots = [awaited];
    private readonly HashSet<Task> _open = [];
    private long _instant;
    private int _rounds;
    private bool _hasGivenUp;

    private enum Activity
    {
        Waiting,
        Queued,
        Running,
    }

    /// <summary>Whether a wait has ended since <see cref="SettleAsync"/>, so that a method continues.</summary>
    public bool Continue => !_hasGivenUp && _open.Any(static task => task.IsCompleted);

    /// <summary>Completes when all methods wait or have ended.</summary>
    public async Task SettleAsync()
    {
        if (Continue)
            CountRound();
        var last = Activity.Waiting;
        var since = 0L;
        while (!_hasGivenUp)
        {
            var activity = Examine();
            if (activity == Activity.Waiting)
                return;
            if (activity != last)
            {
                since = Stopwatch.GetTimestamp();
                CountRound();
            }
            last = activity;

            // On a busy machine, a method may wait long for a thread.
            _hasGivenUp |= Stopwatch.GetElapsedTime(since) > (activity == Activity.Queued ? time.RealTimeLimit : time.Grace);
            await Task.Delay(VirtualTime.PollInterval).ConfigureAwait(false);
        }
    }

    // The code of nodes and of ActorUdp runs in turns anyway.
    private static bool IsMethodOfTest(Task task)
    {
        if (Continuations.MethodOf(task) is not { } method || LocalWork.IsOfActorUdp(method))
            return false;
        return NodeProcess.Of(TaskInternals.ContextOf(task)) is null;
    }

    // Such as those of WhenAll, WhenAny and Task.Run.
    private static bool IsCombination(Task task) => task.GetType().Name.Contains("Promise", StringComparison.Ordinal);

    private void CountRound()
    {
        _rounds = time.Clock.Now == _instant ? _rounds + 1 : 0;
        _instant = time.Clock.Now;
        _hasGivenUp |= _rounds > MaximumRoundsAtOneInstant;
    }

    private Activity Examine()
    {
        var activity = ExamineRoots();
        if (!_open.Any(IsCombination))
            return activity;

        // A combination doesn't know its parts. They are found from the other end, while they wait for the simulation.
        var known = _roots.Count;
        foreach (var call in time.OpenAsks.Concat(time.Calls.Open))
        {
            var behind = Continuations.Behind([call]);
            if (behind.Contains(awaited))
                _roots.UnionWith(behind.Where(IsMethodOfTest));
        }
        return _roots.Count == known ? activity : ExamineRoots();
    }

    private Activity ExamineRoots()
    {
        _open.Clear();
        _roots.RemoveWhere(task => task.IsCompleted);
        return _roots.Select(Examine).Append(Activity.Waiting).Max();
    }

    private Activity Examine(Task task)
    {
        // Whatever awaits it hasn't continued yet.
        if (task.IsCompleted)
            return Activity.Queued;
        if (!_open.Add(task))
            return Activity.Waiting;
        if (!IsMethodOfTest(task))
            return RealTimer.LimitedBy(task) is { } limited ? Examine(limited) : Activity.Waiting;
        return Continuations.AwaitedBy(task) switch
        {
            null => Activity.Running,
            Task next => Examine(next),
            _ => Activity.Waiting,
        };
    }
}
