namespace ActorUdp.Protocol;

/// <summary>A fixed window for a link that nobody shares. It ignores loss.</summary>
internal sealed class FixedCongestionController(long window) : ICongestionController
{
    /// <summary>Above 1, so that pacing doesn't limit the rate (RFC 9002 section 7.7).</summary>
    private const double PacingGain = 1.25;

    public long Window { get; } = window;

    public double PacingRate(RttEstimator rtt) => PacingGain * Window / Math.Max(rtt.Smoothed, 1);
}
