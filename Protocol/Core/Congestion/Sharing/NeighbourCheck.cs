namespace ActorUdp.Protocol;

/// <summary>
/// Frequent losses below the rate of a policer come from other flows, or from the flow's own bursts and random loss. To tell
/// them apart, it sends at almost the whole rate for a moment. That loses much if others are there. Nanoseconds.
/// </summary>
internal sealed class NeighbourCheck
{
    /// <summary>The rate of the check, as a share of the capacity.</summary>
    public const double Gain = 0.9;

    /// <summary>It is due after so many losses in a row that are less than <see cref="Quick"/> apart.</summary>
    private const int QuickYields = 6;
    private const long Quick = MonotonicNanos.PerSecond / 2;
    private const long Pause = 3 * MonotonicNanos.PerSecond;

    /// <summary>Nobody else is there if this many intervals each lose less than <see cref="NeighbourLoss"/>.</summary>
    private const int Intervals = 8;
    private const double NeighbourLoss = 0.08;

    private int _quickYields;
    private long _yieldedAt;
    private long _nextAt;
    private int _intervals;
    private double _loss;

    /// <summary>The share that the last check has lost, or null if it has found other flows.</summary>
    public double? OwnLoss { get; private set; }

    /// <summary>The flow has reduced its rate for others. Returns whether a check begins.</summary>
    public bool IsDueAfterYield(long now)
    {
        (_quickYields, _yieldedAt) = (now - _yieldedAt < Quick ? _quickYields + 1 : 0, now);
        return _quickYields >= QuickYields && now >= _nextAt;
    }

    /// <summary>Takes the share of lost packets in an interval of the check. Returns whether the check has ended.</summary>
    public bool OnInterval(double lost, long now)
    {
        _loss += lost / Intervals;
        if (++_intervals < Intervals && lost < NeighbourLoss)
            return false;
        OwnLoss = lost < NeighbourLoss ? _loss : null;
        (_quickYields, _intervals, _loss, _nextAt) = (0, 0, 0, now + Pause);
        return true;
    }
}
