namespace ActorUdp.Protocol;

/// <summary>Estimates the minimum RTT, and detects from recent samples whether a queue adds to it. Nanoseconds.</summary>
internal sealed class PathDelay(int datagramSize)
{
    /// <summary>
    /// Extra data in flight if the hosts are the bottleneck, as time at the measured rate. It compensates for thread scheduling,
    /// which makes the rate of the receiving host vary.
    /// </summary>
    public const long HostBacklog = 4 * MonotonicNanos.PerMillisecond;

    /// <summary>Limits <see cref="HostBacklog"/> in bytes. Urgent messages wait behind it in the receiver's socket.</summary>
    public const long MaximumHostBacklog = 1 << 20;

    /// <summary>The minimum RTT must be confirmed this often. Otherwise ProbeRTT measures it (ProbeRTTInterval).</summary>
    private const long ProbeRttInterval = 5 * MonotonicNanos.PerSecond;

    /// <summary>A queue must delay this many samples in a row. A single late sample is noise.</summary>
    private const int Samples = 4;

    /// <summary>
    /// Samples that arrive together count as one, because a delay of either host affects all of them. This many fit one minimum
    /// RTT.
    /// </summary>
    private const int GroupsPerRtt = 64;

    /// <summary>The noise from our own bursts, and from timers and threads of both hosts.</summary>
    private const double HostNoise = 1.5 * Pacer.Quantum;

    /// <summary>If the hosts are the bottleneck, RTTs reflect thread scheduling. Only a much longer RTT is a queue.</summary>
    private const long HostTolerance = 50 * MonotonicNanos.PerMillisecond;

    private readonly long[] _recent = new long[Samples];
    private int _count;
    private long _sampledAt;
    private long _confirmedAt;
    private long _roundMinimum = long.MaxValue;

    /// <summary>The size of a full datagram.</summary>
    public int DatagramSize { get; set; } = datagramSize;

    /// <summary>Whether the RTT varies without a queue, as on busy hosts and on paths that lose packets at random.</summary>
    public bool IsNoisy { get; set; }

    /// <summary>The minimum RTT, or <see cref="long.MaxValue"/> before the first sample.</summary>
    public long Minimum { get; private set; } = long.MaxValue;

    public bool HasSample => Minimum != long.MaxValue;

    /// <summary>Whether the hosts, rather than a network between them, are the bottleneck, as over loopback.</summary>
    public bool IsHostLimited { get; private set; }

    /// <summary>The lowest of the last <see cref="Samples"/> samples.</summary>
    public long Recent
    {
        get
        {
            var lowest = _recent[0];
            for (var i = 1; i < Samples; i++)
                lowest = Math.Min(lowest, _recent[i]);
            return lowest;
        }
    }

    public void OnSample(long rtt, long now)
    {
        if (!HasSample || now - _sampledAt >= Minimum / GroupsPerRtt)
        {
            _sampledAt = now;
            _recent[_count++ % Samples] = rtt;
            if (_count >= 2 * Samples)
                _count -= Samples;
        }
        else
        {
            ref var latest = ref _recent[(_count - 1) % Samples];
            latest = Math.Min(latest, rtt);
        }
        _roundMinimum = Math.Min(_roundMinimum, rtt);
        if (rtt <= Minimum)
            _confirmedAt = now;
        Minimum = Math.Min(Minimum, rtt);
    }

    /// <summary>Ends a round trip.</summary>
    /// <returns>The lowest sample in it, or <see cref="long.MaxValue"/> if there was none.</returns>
    public long EndRound()
    {
        var lowest = _roundMinimum;
        _roundMinimum = long.MaxValue;
        return lowest;
    }

    /// <summary>Whether the minimum was not confirmed for so long that the path may have changed.</summary>
    public bool IsExpired(long now) => HasSample && now - _confirmedAt > ProbeRttInterval;

    /// <summary>Replaces the minimum with the result of ProbeRTT, even if that is higher.</summary>
    public void Replace(long minimum, long now)
    {
        Minimum = minimum;
        _confirmedAt = now;
    }

    /// <summary>Updates <see cref="IsHostLimited"/>.</summary>
    /// <param name="bandwidth">The measured bandwidth.</param>
    /// <param name="hasNetwork">Whether loss has indicated a bottleneck between the hosts.</param>
    public void UpdateHostLimited(double bandwidth, bool hasNetwork) =>
        IsHostLimited = !hasNetwork && Minimum < RttEstimator.LocalPath && bandwidth > Pacer.HighRate;

    /// <summary>Whether all recent samples exceed the minimum by more than the tolerance.</summary>
    public bool IsQueued(double bandwidth) => _count >= Samples && Recent > Minimum + Tolerance(bandwidth);

    /// <summary>Whether the queue has drained. The lower threshold prevents switching back and forth.</summary>
    public bool IsDrained(double bandwidth) => Recent <= Minimum + Tolerance(bandwidth) / 2;

    /// <summary>
    /// How far the RTT may exceed the minimum before it counts as a queue. The largest of: a sixteenth of the minimum, or an
    /// eighth (as in RFC 9406) if <see cref="IsNoisy"/>; the hosts' noise, which grows with the rate; and three datagrams at the
    /// bottleneck's rate.
    /// </summary>
    public double Tolerance(double bandwidth)
    {
        if (IsHostLimited)
            return HostTolerance;
        var noise = HostNoise * Math.Clamp(bandwidth / Pacer.HighRate, 1, 8);
        var datagrams = bandwidth > 0 ? 3 * DatagramSize / bandwidth : 0;
        return Math.Max(Minimum / (IsNoisy ? 8.0 : 16.0), Math.Max(noise, datagrams));
    }
}
