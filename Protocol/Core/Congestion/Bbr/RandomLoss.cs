namespace ActorUdp.Protocol;

/// <summary>
/// Distinguishes random loss from congestion. The share lost without a queue and without probing is random. More loss is
/// congestion, unless two reductions of the rate don't reduce it: then the random loss has increased. Shares are 0 to 1.
/// </summary>
internal sealed class RandomLoss(int datagramSize)
{
    /// <summary>A lower <see cref="Share"/> may come from the flow's own probing.</summary>
    public const double NoticeableShare = 0.003;

    /// <summary>The additional loss tolerated while probing for bandwidth (LossThresh in draft-ietf-ccwg-bbr).</summary>
    private const double Threshold = 0.02;

    private const int MinimumLosses = 3;
    private const int MinimumPackets = 64;
    private const double MaximumShare = 0.5;

    private long _lost;
    private long _delivered;
    private double _previousRatio = -1;
    private double _ratioBeforeReductions;
    private int _reductions;
    private long _lostInRound;
    private long _deliveredInRound;

    /// <summary>The size of a full datagram.</summary>
    public int DatagramSize { get; set; } = datagramSize;

    /// <summary>The share of packets that the path loses at any rate.</summary>
    public double Share { get; private set; }

    public bool IsExcessInRound => IsExcess(_lostInRound, _lostInRound + _deliveredInRound);

    public void OnLost(long bytes) => _lostInRound += bytes;

    public void OnDelivered(long bytes) => _deliveredInRound += bytes;

    /// <summary>Whether <paramref name="lost"/> of <paramref name="sent"/> bytes is clearly more than random loss.</summary>
    public bool IsExcess(double lost, double sent)
    {
        var packets = sent / DatagramSize;
        var deviation = MinimumLosses - 1 + 3 * Math.Sqrt(packets * Math.Max(Share, 0.005));
        return lost / DatagramSize > packets * (Share * 1.25 + Threshold) + deviation;
    }

    /// <summary>Ends a round of Startup. If the rate grew in spite of the previous round's loss, that loss was random.</summary>
    public void OnStartupRound(bool isGrowing)
    {
        if (isGrowing && _previousRatio >= 0)
            Share = Math.Min(_previousRatio, MaximumShare);
        _previousRatio = Ratio(_lostInRound, _deliveredInRound);
        EndRound();
    }

    /// <summary>Ends a round of probing for bandwidth, whose losses don't indicate the random share.</summary>
    public void OnProbingRound() => EndRound();

    /// <summary>Ends a round at or below the bottleneck's rate.</summary>
    public LossCause OnSteadyRound(bool isQueued)
    {
        _lost += _lostInRound;
        _delivered += _deliveredInRound;
        EndRound();
        if (_lost + _delivered < MinimumPackets * DatagramSize)
            return LossCause.Unknown;
        var ratio = Ratio(_lost, _delivered);
        var isExcess = IsExcess(_lost, _lost + _delivered);
        _lost = _delivered = 0;
        if (!isExcess)
        {
            // Adapt more slowly with a queue, which may have caused some of the loss.
            Share += (ratio - Share) / (isQueued ? 16 : 4);
            _reductions = 0;
            return LossCause.Random;
        }
        if (isQueued)
            return LossCause.Congestion;
        if (_reductions == 0)
            _ratioBeforeReductions = ratio;
        if (_reductions < 2 || ratio < 0.8 * _ratioBeforeReductions)
        {
            _reductions++;
            return LossCause.Congestion;
        }
        Share = Math.Min(ratio, MaximumShare);
        _reductions = 0;
        return LossCause.ConfirmedRandom;
    }

    /// <summary>Discards the effect of earlier reductions, because the sending behavior has changed.</summary>
    public void Restart()
    {
        _reductions = 0;
        _lost = _delivered = 0;
    }

    private void EndRound() => _lostInRound = _deliveredInRound = 0;

    private static double Ratio(long lost, long delivered) => lost == 0 ? 0 : (double)lost / (lost + delivered);
}
