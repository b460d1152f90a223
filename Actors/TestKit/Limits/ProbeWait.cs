using System.Diagnostics;
using ActorUdp.Remote.Internals;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Limits;

/// <summary>
/// Lets a probe wait for a message in virtual time. A message may also come from a real thread. So the clock first stands still
/// for a moment, and a wait for a message doesn't end sooner than it would in real time.
/// </summary>
internal sealed class ProbeWait
{
    private readonly long _began = Stopwatch.GetTimestamp();
    private readonly VirtualTime _time;
    private readonly Func<bool> _hasMessage;
    private readonly bool _expectsNone;
    private readonly CancellationToken _token;
    private readonly Task<bool> _arrival;
    private readonly TaskCompletionSource<bool> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The race of a peek with its delay. Null for other waits.
    private volatile Task? _race;
    private volatile bool _isVirtualTimeUp;

    private ProbeWait(VirtualTime time, Task<bool> arrival, Func<bool> hasMessage, bool expectsNone, CancellationToken token)
    {
        _time = time;
        _arrival = arrival;
        _hasMessage = hasMessage;
        _expectsNone = expectsNone;
        _token = token;
    }

    /// <summary>The real time that passes before virtual time does.</summary>
    public static TimeSpan Moment { get; } = TimeSpan.FromMilliseconds(200);

    /// <summary>True at once, although the tasks of the wait only complete on the thread pool.</summary>
    public bool HasEnded => _hasMessage() || _token.IsCancellationRequested || HaveTasksEnded;

    private bool HaveTasksEnded => _arrival.IsCompleted || _race?.IsCompleted == true;

    private TimeSpan RealTime => Stopwatch.GetElapsedTime(_began);

    /// <param name="time">The network's time.</param>
    /// <param name="wait">The wait of the probe's channel.</param>
    /// <param name="hasMessage">True as soon as a message is there, while the wait only ends on the thread pool.</param>
    /// <param name="token">What Akka has passed to the channel.</param>
    public static ValueTask<bool> Begin(
        VirtualTime time, Func<CancellationToken, ValueTask<bool>> wait, Func<bool> hasMessage, CancellationToken token)
    {
        var timer = RealTimer.Of(token);

        // Inside the simulation, another call advances the time. The wait may also block that call, so it keeps its real timer.
        if (!SpecClock.IsOfTest)
        {
            if (timer is not null && !TestKitInternals.KindOfProbesWait(new StackTrace()).Peeks)
                time.Limits.Adopt(timer, () => hasMessage() || token.IsCancellationRequested || timer.IsDisposed, probe: null);
            return wait(token);
        }

        // This comes first, because a short limit could be up while a busy machine reads the stack.
        timer?.FireAfter(Timeout.InfiniteTimeSpan);
        var (expectsNone, peeks) = TestKitInternals.KindOfProbesWait(new StackTrace());

        // The token of a peek is the test's own.
        if (peeks)
            timer?.FireAfter(timer.Duration);
        var probeWait = new ProbeWait(time, wait(token).AsTask(), hasMessage, expectsNone, token);
        _ = probeWait.RunAsync(peeks ? null : timer);
        return new(probeWait._ended.Task);
    }

    /// <summary>
    /// Whether a task that a timer would end belongs to the test's call of the probe. A method of the test doesn't, because a
    /// timer around that may guard the whole test against hangs.
    /// </summary>
    public bool IsLimitedBy(Task task) => Continuations.Behind([_arrival, _ended.Task], IsOfProbe).Contains(task);

    /// <summary>Returns for how much real time the wait goes on, now that a limit is up in virtual time.</summary>
    public TimeSpan OnVirtualTimeUp(TimeSpan limit)
    {
        _isVirtualTimeUp = true;
        return RestOf(Shorter(limit, _expectsNone ? Moment : _time.RealTimeLimit));
    }

    private static bool IsOfProbe(Type method) => method.Assembly == TestKitInternals.Probe!.Assembly;

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private TimeSpan RestOf(TimeSpan realLimit) => realLimit - Shorter(realLimit, RealTime);

    private async Task RunAsync(RealTimer? timer)
    {
        try
        {
            var call = _time.Spec.Begin(isWait: true);
            using (call)
            {
                await (timer is null ? FollowPeekAsync() : FollowAsync(timer, _ended.Task)).ConfigureAwait(false);

                // The clock stood still when the message came, so a real thread has sent it.
                if (_isVirtualTimeUp && _hasMessage())
                    _time.Spec.TakeBackTo(call.VirtualStart);
            }
            var hasArrived = await _arrival.ConfigureAwait(false);
            call.ThrowIfOutrun();
            _ended.SetResult(hasArrived);
        }
        catch (Exception e)
        {
            _ended.SetException(e);
        }
    }

    // To peek, Akka lets the wait race with a delay, after this class has returned it.
    // The race has both parts once it is awaited.
    private async Task FollowPeekAsync()
    {
        while (!HasRace())
        {
            if (_arrival.IsCompleted || _time.IsDisposed)
                return;
            await Task.WhenAny(_arrival, Task.Delay(VirtualTime.PollInterval)).ConfigureAwait(false);
        }
        if (Continuations.Next(_ended.Task).FirstOrDefault() is not { } race)
            return;
        if (RealTimer.All().Find(timer => timer.Waits().Contains(race)) is { } delay)
        {
            delay.FireAfter(Timeout.InfiniteTimeSpan);
            _race = race;
            await FollowAsync(delay, race).ConfigureAwait(false);
        }

        bool HasRace() => Continuations.Of(_ended.Task).Any()
            && Continuations.Next(_ended.Task).All(next => Continuations.Of(next).Any());
    }

    private async Task FollowAsync(RealTimer timer, Task wait)
    {
        var limits = _time.Limits;
        var moment = Shorter(timer.Duration, Moment);
        var due = limits.Adopt(timer, () => HasEnded, this);
        try
        {
            while (!HasEnded && !_time.IsDisposed)
            {
                // After a limit has expired, the test may no longer wait.
                var expired = limits.Expired;
                if (RealTime >= moment && Continuations.IsAwaited(wait, IsOfProbe))
                    await _time.AdvanceIfFree(due, () => HasEnded || limits.Expired != expired).ConfigureAwait(false);
                await Task.WhenAny(_arrival, Task.Delay(VirtualTime.PollInterval)).ConfigureAwait(false);
            }
        }
        finally
        {
            limits.Release();

            // After a message, the timer could still overtake the end of the wait.
            if (!HasEnded)
                timer.FireAfter(RestOf(timer.Duration));
        }
    }
}
