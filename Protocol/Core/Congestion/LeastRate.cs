namespace ActorUdp.Protocol;

/// <summary>
/// The rate below which single losses don't push a flow. It keeps one of several flows from starving. But many flows together may
/// exceed the path with it, so lasting loss lowers it (RFC 8085 section 3.1). The flow then acts as if time were stretched: its least
/// rate and its growth fall by the same factor. All flows of a path see that loss, so they stay equals. Datagrams and nanoseconds.
/// </summary>
/// <remarks>
/// Only packets that begin a burst count. They meet the path as a single packet of another program does.
/// </remarks>
internal struct LeastRate()
{
    /// <summary>The usual least rate is the minimum window in this time, or in a round if that is longer (pol-senders).</summary>
    public const double Period = 20 * MonotonicNanos.PerMillisecond;

    /// <summary>Lost packets per delivered one that may last. With more, small requests over TCP spend most time in timeouts.</summary>
    private const double BearableLoss = 0.065;

    /// <summary>A slower flow bears a little more loss, so that flows which began at different times meet (pol-crowd).</summary>
    private const double Convergence = 0.1;

    /// <summary>What one loss adds to the stretch. Larger steps let equal flows drift apart (pol-lan-senders).</summary>
    private const double Step = 0.04;

    /// <summary>On every path, the flow may send the minimum window in this time.</summary>
    private const double LongestPeriod = 2 * MonotonicNanos.PerSecond;
    private const double LongestStretch = LongestPeriod / Period;

    /// <summary>The factor by which lasting loss has slowed the flow down; 1: not at all.</summary>
    public double Stretch { get; private set; } = 1;

    /// <summary>The least rate as the window of a round. On a short path, it is less than the minimum window.</summary>
    public readonly double WindowOf(double round) => Math.Max(UsualWindowOf(round) / Stretch, SmallestWindowOf(round));

    /// <summary>The same after any loss.</summary>
    public static double SmallestWindowOf(double round) => CongestionWindow.MinimumDatagrams * Math.Min(1, round / LongestPeriod);

    public void OnLost(double packets) => Stretch = Math.Min(LongestStretch, Stretch * Math.Exp(Step * packets));

    public void OnDelivered(double packets)
    {
        if (Stretch == 1)
            return;
        var bearable = BearableLoss * Math.Pow(Stretch, Convergence) * packets;
        Stretch = Math.Max(1, Stretch * Math.Exp(-Step * bearable));
    }

    private static double UsualWindowOf(double round) => CongestionWindow.MinimumDatagrams * Math.Min(1, round / Period);
}
