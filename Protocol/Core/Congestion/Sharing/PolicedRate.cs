namespace ActorUdp.Protocol;

/// <summary>
/// Sends at the rate of a policer. Loss at that rate means that the flow has found the limit. Loss clearly below it means that
/// others use the policer, too; then the flow gives up about half of the rate. Bytes and nanoseconds.
/// </summary>
/// <param name="policed">What was delivered before the trial.</param>
/// <param name="randomShare">The share of packets that were lost in the trial.</param>
/// <param name="datagramSize">The size of a full datagram.</param>
/// <param name="maximum">The largest window.</param>
/// <param name="rtt">The RTT.</param>
/// <param name="startedAt">The current time.</param>
internal sealed class PolicedRate(LossyRate policed, double randomShare, int datagramSize, long maximum, long rtt, long startedAt)
    : PacedController(datagramSize, maximum, policed.Rate, rtt, startedAt)
{
    /// <summary>The search raises the rate by this factor in each round trip, until it loses <see cref="SearchLoss"/>.</summary>
    private const double SearchGain = 1.08;

    /// <summary>So much loss also stops TCP flows for a moment, so that the whole capacity is measured.</summary>
    private const double SearchLoss = 0.25;
    private const long FirstMeasurement = 80 * MonotonicNanos.PerMillisecond;

    /// <summary>A flow that has yielded for so long doesn't know whether there still is a policer, and searches again.</summary>
    private const long SearchPause = 60 * MonotonicNanos.PerSecond;

    /// <summary>
    /// Each of many flows would measure the whole policer, so a later search raises the capacity at most so much.
    /// </summary>
    private const double LargestRaise = 1.5;

    /// <summary>
    /// Other measurements raise the capacity only with this loss. With less, the bucket may not have been empty.
    /// </summary>
    private const double SaturatedLoss = 0.025;

    /// <summary>
    /// The flow sends at this share of the measured rate. Loss below this share of the capacity is caused by others.
    /// </summary>
    private const double LimitGain = 0.97;

    /// <summary>After a measurement, the bucket needs this time until it holds a burst again.</summary>
    private const long RefillTime = 100 * MonotonicNanos.PerMillisecond;

    /// <summary>A busy host sends this much at once after a pause, until a loss shows that the bucket may be smaller.</summary>
    private const long UsualCatchUp = 2 * MonotonicNanos.PerMillisecond;

    private const double YieldGain = 0.6;
    private const double FloorShare = 0.45;

    /// <summary>Growth per second after a reduction, as a share of the capacity. It doubles while nothing is lost.</summary>
    private const double InitialGrowth = 0.01;
    private const double DoublingSeconds = 1.5;

    /// <summary>If the floor loses this share for a second, the capacity has fallen, or many flows share it.</summary>
    private const double OverloadLoss = 0.25;

    /// <summary>The flow forgets the policer if it hasn't used its rate for so long.</summary>
    private const long Memory = 10 * MonotonicNanos.PerSecond;

    private readonly BackgroundLoss _background = new();
    private readonly NeighbourCheck _check = new();
    private Step _step = Step.Search;
    private long _measuredAt;
    private double _capacity = policed.Rate;
    private double _growth;
    private long _limitedAt = startedAt;
    private (long End, long Lost, long Sent) _second;

    private enum Step : byte
    {
        /// <summary>Raises the rate quickly, because the first estimate may be far too low.</summary>
        Search,

        /// <summary>Keeps the rate after a loss. The bucket is empty now, so the policer passes exactly its rate.</summary>
        Measure,

        /// <summary>Raises the rate slowly.</summary>
        Grow,

        /// <summary>Runs a <see cref="NeighbourCheck"/>.</summary>
        Check,
    }

    /// <summary>Whether the policer seems to be gone, or hasn't mattered for long.</summary>
    public bool IsOver { get; private set; }

    /// <summary>Whether the search has found the policer. Otherwise, the losses before may have had another cause.</summary>
    public bool HasMeasured { get; private set; }

    // The loss in the trial may come from other flows, so it only counts while nothing else is known.
    private double Random => HasMeasured ? _background.Share : Math.Max(_background.Share, randomShare);

    private double Floor => FloorShare * _capacity;

    protected override bool IsEnough(in LossInterval interval, double packets) =>
        packets >= _step switch { Step.Search => 16, Step.Grow => 32, Step.Measure => 200, _ => 100 }
        && (_step != Step.Measure || HasMeasured || interval.Duration >= FirstMeasurement);

    protected override void OnInterval(in LossInterval interval, double packets, long now)
    {
        IsOver = Rate > (HasMeasured ? 3 : 16) * _capacity || now - _limitedAt > Memory;
        if (interval.IsLimited)
            _limitedAt = now;
        WatchOverload(interval, now);
        _capacity = Math.Max(_capacity, LowestRate);
        var excess = Math.Max(0, interval.Share - Random);
        switch (_step)
        {
            case Step.Search when excess > SearchLoss:
                _step = Step.Measure;
                break;
            case Step.Search:
                // At a low rate, an interval takes longer than it must.
                var intervals = Math.Min(8, (double)interval.Duration / Math.Max(Rtt, AverageRate.Span));
                Rate *= interval.IsLimited ? Math.Pow(SearchGain, intervals) : 1;
                break;
            case Step.Measure when !HasMeasured && excess < SearchLoss / 2:
                _step = Step.Search;
                break;
            case Step.Measure:
                Measure(interval, excess, now);
                break;
            case Step.Check:
                Check(interval.Share, now);
                break;
            case Step.Grow when now - _measuredAt > SearchPause:
                (_step, HasMeasured, CatchUp) = (Step.Search, false, 0);
                break;
            default:
                Grow(interval, packets, now);
                break;
        }
    }

    private void Measure(in LossInterval interval, double excess, long now)
    {
        // On a busy host, less is sent than the rate allows, and acknowledgements come in bursts. Each spoils one estimate.
        var passed = Rate * (1 - excess);
        var delivered = Math.Min(passed, interval.Rate / (1 - Random));
        _capacity = HasMeasured ? Math.Max(_capacity, excess < SaturatedLoss ? 0 : delivered)
            : Math.Min(Math.Max(delivered, passed / 2), _measuredAt == 0 ? passed : LargestRaise * _capacity);
        Change(LimitGain * (HasMeasured ? passed : Math.Min(passed, 1.1 * _capacity)), now);
        _growth *= 2;
        if (!_background.IsRaised)
            CatchUp = UsualCatchUp;
        (HasMeasured, _measuredAt) = (true, now);
    }

    private void Grow(in LossInterval interval, double packets, long now)
    {
        if (now - _measuredAt > RefillTime && _background.IsExceeded(interval.Share, packets, learns: Rate < _capacity))
        {
            if (Rate >= LimitGain * _capacity)
                _step = Step.Measure;
            else if (CatchUp > 0)
                StopCatchingUp(now);
            else
                Yield(now);
        }
        else if (interval.IsLimited)
        {
            var seconds = Math.Min(0.1, (double)interval.Duration / MonotonicNanos.PerSecond);
            _growth *= Math.Pow(2, seconds / DoublingSeconds);
            Rate += _growth * _capacity * seconds;
        }
    }

    // The first loss below the capacity may come from the flow's own burst.
    private void StopCatchingUp(long now)
    {
        CatchUp = 0;
        Change(Rate, now);
    }

    private void Yield(long now)
    {
        // Others would have taken more than this, so the capacity may be lower than it was measured.
        if (YieldGain * Rate > Floor)
            _capacity *= LimitGain;
        Change(YieldGain * Rate, now);
        if (_check.IsDueAfterYield(now))
            (Rate, _step) = (NeighbourCheck.Gain * _capacity, Step.Check);
    }

    private void Check(double share, long now)
    {
        if (!_check.OnInterval(share, now))
            return;
        if (_check.OwnLoss is { } loss)
            _background.Raise(loss);
        Change(_check.OwnLoss is null ? Floor : _capacity, now);
    }

    private void WatchOverload(in LossInterval interval, long now)
    {
        _second = (_second.End, _second.Lost + interval.Lost, _second.Sent + interval.Sent);
        if (now < _second.End)
            return;
        var excess = (double)_second.Lost / _second.Sent - _background.Share;
        _second = (now + MonotonicNanos.PerSecond, 0, 0);
        if (excess > OverloadLoss && Rate < 1.1 * Floor)
            _capacity *= Math.Max(0.5, 0.9 * (1 - excess));
    }

    private void Change(double rate, long now)
    {
        Reduce(Math.Max(Floor, rate), now);
        (_step, _growth) = (Step.Grow, InitialGrowth);
        _background.Restart();
    }
}
