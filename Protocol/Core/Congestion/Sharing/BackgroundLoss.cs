namespace ActorUdp.Protocol;

/// <summary>
/// The share of packets that a policed path loses below its rate, and a test for more than that (a cumulative sum). Without
/// such losses, a single one is significant.
/// </summary>
internal sealed class BackgroundLoss
{
    private const double Tolerance = 1.5;
    private const double LeastRaised = 0.002;
    private const double MostExcessPackets = 8;

    /// <summary>The share is an average over about this many packets.</summary>
    private const double Packets = 2_000;

    private double _excess;

    public double Share { get; private set; }

    public bool IsRaised { get; private set; }

    /// <summary>Takes an interval, and returns whether the recent ones have lost significantly more.</summary>
    /// <param name="lost">The share of lost packets.</param>
    /// <param name="packets">The number of packets.</param>
    /// <param name="learns">Whether the rate was below that of the policer.</param>
    public bool IsExceeded(double lost, double packets, bool learns)
    {
        _excess = Math.Max(0, _excess + (lost - Tolerance * Share) * packets);
        if (_excess > Math.Min(MostExcessPackets, 2 * Share * Packets))
            return true;
        if (learns)
            Share = Math.Max(IsRaised ? LeastRaised : 0, Share + (lost - Share) * Math.Min(1, packets / Packets));
        return false;
    }

    /// <summary>The path is known to lose packets below its rate, and this share was measured.</summary>
    public void Raise(double measured) => (Share, IsRaised) = (Math.Max(measured, LeastRaised), true);

    /// <summary>The rate has changed, so earlier losses don't count.</summary>
    public void Restart() => _excess = 0;
}
