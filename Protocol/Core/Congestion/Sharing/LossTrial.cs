namespace ActorUdp.Protocol;

/// <summary>What causes the losses of a path.</summary>
internal enum LossSource : byte
{
    /// <summary>The path loses the same share at any rate.</summary>
    Random,

    /// <summary>A queue overflows.</summary>
    Queue,

    /// <summary>The path drops what exceeds a rate, without a queue.</summary>
    Policer,
}

/// <summary>
/// Finds the cause of losses by sending much slower for a moment. Random loss stays the same. Loss at a bottleneck ends, and if
/// the bottleneck has a queue, the RTT falls, too. Bytes and nanoseconds.
/// </summary>
internal sealed class LossTrial(LossyRate before, StandingQueue queue, int datagramSize, long maximum, long startedAt)
    : PacedController(datagramSize, maximum, Gain * before.Rate, queue.Rtt, startedAt)
{
    private const double Gain = 0.4;

    /// <summary>The trial lasts until random loss would have hit this many packets.</summary>
    private const int ExpectedLosses = 16;
    private const int FewestPackets = 200;
    private const long ShortTime = 100 * MonotonicNanos.PerMillisecond;
    private const long LongestTime = MonotonicNanos.PerSecond;

    /// <summary>The loss is not random if less than this share of it remains.</summary>
    private const double Remaining = 0.3;

    /// <summary>The same if TCP flows in the queue can explain the loss that remains.</summary>
    private const double RemainingBesideTcp = 0.6;

    /// <summary>If the loss grows by this factor and is heavy, other flows have caused it.</summary>
    private const double Growing = 3;

    /// <summary>Without a queue, the loss is random if it falls by less than so many standard deviations.</summary>
    private const double Deviations = 3;

    private readonly long _rttBefore = queue.Rtt;

    public LossyRate Before => before;

    /// <summary>The share of packets that were lost in the trial.</summary>
    public double Share { get; private set; }

    /// <summary>The result, or null while the trial runs.</summary>
    public LossSource? Source { get; private set; }

    protected override bool IsEnough(in LossInterval interval, double packets) =>
        interval.Duration > LongestTime
        || (packets >= ExpectedLosses / before.Share && (packets >= FewestPackets || interval.Duration > ShortTime));

    protected override void OnInterval(in LossInterval interval, double packets, long now)
    {
        Share = interval.Share;
        var remaining = Share / before.Share;
        if (before.IsQueued || queue.IsDelayed(_rttBefore))
        {
            var least = Competition.TcpRate(Share, DatagramSize, queue.Rtt) > Rate ? RemainingBesideTcp : Remaining;
            var hasGrown = remaining >= Growing && Share >= HeavyLoss.LeastShare;
            Source = remaining > least && !hasGrown ? LossSource.Random : LossSource.Queue;
        }
        else
        {
            // Many flows may overload a policer. One that slows down then reduces the loss only a little.
            var least = Math.Max(Remaining, 1 - Deviations / Math.Sqrt(packets * before.Share / (1 - before.Share)));
            Source = remaining > least ? LossSource.Random : LossSource.Policer;
        }
    }
}
