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
    private static readonly TimeSpan _moment = TimeSpan.FromMilliseconds(200);

    private readonly long _began = Stopwatch.GetTimestamp();
    private readonly VirtualTime _time;
    private readonly Func<bool> _hasMessage;
    private readonly bool _expectsNone;

    private ProbeWait(VirtualTime time, Func<bool> hasMessage, bool expectsNone)
    {
        _time = time;
        _hasMessage = hasMessage;
        _expectsNone = expectsNone;
    }

    private TimeSpan RealTime => Stopwatch.GetElapsedTime(_began);

    /// <param name="time">The network's time.</param>
    /// <param name="wait">The wait of the probe's channel.</param>
    /// <param name="hasMessage">True as soon as a message is there, while the wait only ends on the thread pool.</param>
    /// <param name="token">What Akka has passed to the channel.</param>
    public static ValueTask<bool> Begin(
        VirtualTime time, Func<CancellationToken, ValueTask<bool>> wait, Func<bool> hasMessage, CancellationToken token)
    {
        var ofToken = RealTimer.Of(token);
        var (expectsNone, peeks) = TestKitInternals.KindOfProbesWait(new StackTrace());
        var timer = peeks ? null : ofToken;

        // Inside the simulation, another call advances the time. The wait may also block that call, so it keeps its real timer.
        if (!SpecClock.IsOfTest)
        {
            if (timer is not null)
                time.Limits.Adopt(timer, () => hasMessage() || token.IsCancellationRequested || timer.IsDisposed, realRest: null);
            return wait(token);
        }

        timer?.FireAfter(Timeout.InfiniteTimeSpan);
        var ended = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = new ProbeWait(time, hasMessage, expectsNone).RunAsync(wait(token).AsTask(), timer, ended);
        return new(ended.Task);
    }

    private static bool IsAwaitedByTest(Task wait) =>
        Continuations.IsAwaited(wait, method => method.Assembly == TestKitInternals.Probe!.Assembly);

    private async Task RunAsync(Task<bool> arrival, RealTimer? timer, TaskCompletionSource<bool> ended)
    {
        try
        {
            var call = _time.Spec.Begin(isWait: true);
            using (call)
            {
                var following = timer is null ? FollowPeekAsync(arrival, ended.Task) : FollowAsync(arrival, timer, ended.Task);
                await following.ConfigureAwait(false);
            }
            var hasArrived = await arrival.ConfigureAwait(false);
            call.ThrowIfOutrun();
            ended.SetResult(hasArrived);
        }
        catch (Exception e)
        {
            ended.SetException(e);
        }
    }

    // To peek, Akka lets the wait race with a delay, after this class has returned it.
    private async Task FollowPeekAsync(Task arrival, Task wait)
    {
        while (!arrival.IsCompleted && !Continuations.Of(wait).Any() && RealTime < _moment)
            await Task.WhenAny(arrival, Task.Delay(VirtualTime.PollInterval)).ConfigureAwait(false);
        if (Continuations.Next(wait).FirstOrDefault() is not { } race)
            return;
        if (RealTimer.All().Find(timer => timer.Waits().Contains(race)) is { } delay)
        {
            delay.FireAfter(Timeout.InfiniteTimeSpan);
            await FollowAsync(Task.WhenAny(arrival, race), delay, race).ConfigureAwait(false);
        }
    }

    private async Task FollowAsync(Task end, RealTimer timer, Task wait)
    {
        var limit = timer.Duration;
        var moment = Shorter(limit, _moment);
        var realLimit = _expectsNone ? moment : Shorter(limit, _time.Patience);
        var due = _time.Limits.Adopt(timer, HasEnded, RestOf(realLimit));
        try
        {
            while (!HasEnded() && !_time.IsDisposed)
            {
                if (RealTime >= moment && IsAwaitedByTest(wait))
                    await _time.AdvanceIfFree(due, HasEnded).ConfigureAwait(false);
                await Task.WhenAny(end, Task.Delay(VirtualTime.PollInterval)).ConfigureAwait(false);
            }
        }
        finally
        {
            timer.FireAfter(RestOf(limit)());
        }

        bool HasEnded() => end.IsCompleted || _hasMessage();
    }

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private Func<TimeSpan> RestOf(TimeSpan realLimit) => () => realLimit - Shorter(realLimit, RealTime);
}
