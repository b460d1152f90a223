using System.Diagnostics;
using ActorUdp.Protocol;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Limits;

/// <summary>
/// One call of <c>AwaitAssert</c> or <c>AwaitCondition</c>. Its pauses pass in virtual time. The condition may also depend on a
/// real thread. So, as in a <see cref="ProbeWait"/>, the first moment is real, and the call doesn't fail sooner than in real
/// time.
/// </summary>
internal sealed class RepeatedCheck
{
    private static readonly AsyncLocal<RepeatedCheck?> _current = new();

    private readonly long _began = Stopwatch.GetTimestamp();
    private readonly VirtualTime _time;
    private readonly TimeSpan _limit;
    private readonly long _beganForWithin;
    private readonly long _due;

    private RepeatedCheck(VirtualTime time, TimeSpan limit)
    {
        _time = time;
        _limit = limit;
        _beganForWithin = time.Spec.Now;
        _due = time.Clock.Now + MonotonicNanos.ToNanos(limit);
    }

    /// <summary>The call that the caller belongs to. Null: it only uses real time.</summary>
    public static RepeatedCheck? Current => _current.Value;

    /// <summary>Whether the call fails if its last check has.</summary>
    public bool IsOver
    {
        get
        {
            if (_time.IsDisposed)
                return RealTime >= _limit;
            if (_time.Clock.Now != _due)
                return _time.Clock.Now > _due;
            return RealTime >= _limit || RealTime >= _time.RealTimeLimit;
        }
    }

    private TimeSpan RealTime => Stopwatch.GetElapsedTime(_began);

    /// <summary>Call from Akka's async method, which then keeps the call in its context.</summary>
    public static void Begin(TimeSpan limit) =>
        _current.Value = SpecClock.IsOfTest && SpecClock.Current is { } time ? new(time, limit) : null;

    public async Task PauseAsync(TimeSpan pause, CancellationToken token)
    {
        using var call = _time.Spec.Begin(isWait: true);
        var end = Math.Min(_due, _time.Clock.Now + MonotonicNanos.ToNanos(pause));
        var waitsForThread = _time.IsDisposed || _time.Clock.Now >= _due;
        if (waitsForThread)
            _time.Spec.TakeBackTo(_beganForWithin);

        var atMost = waitsForThread ? ProbeWait.Moment : ProbeWait.Moment - RealTime;
        var realTicks = Math.Max(VirtualTime.PollInterval.Ticks, Math.Min(pause.Ticks, atMost.Ticks));
        await Task.Delay(TimeSpan.FromTicks(realTicks), token).ConfigureAwait(false);
        if (!_time.IsDisposed)
            await _time.AdvanceIfFree(end, () => false).ConfigureAwait(false);
    }
}
