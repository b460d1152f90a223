namespace ActorUdp.Protocol;

/// <summary>
/// The default controller. It uses BBR, which keeps queues short, while the flow is alone on a path with a queue. It changes to
/// <see cref="Competition"/> while other flows fill the queue, and to <see cref="PolicedRate"/> behind a policer. If the cause
/// of losses is unknown, a <see cref="LossTrial"/> finds it. Bytes and nanoseconds.
/// </summary>
internal sealed class SharingCongestionController : ICongestionController
{
    /// <summary>The share of the delivery rate at which a flow competes after it has overflowed a queue.</summary>
    private const double OverflowGain = CubicFunction.Beta;

    private readonly long _maximum;
    private readonly long _maximumAckDelay;
    private readonly bool _isSameMachine;
    private readonly StandingQueue _queue = new();
    private readonly HeavyLoss _loss = new();
    private BbrCongestionController _bbr;
    private HostPauses _pauses;
    private int _datagramSize;
    private ulong _seed;
    private bool _hasLost;

    // Losses that need a trial if the test of the queue finds other flows.
    private LossyRate? _doubt;

    /// <inheritdoc cref="BbrCongestionController(int, long, long, ulong, bool)"/>
    public SharingCongestionController(int datagramSize, long maximum, long maximumAckDelay, ulong seed, bool isSameMachine)
    {
        (_datagramSize, _maximum, _maximumAckDelay, _seed, _isSameMachine) =
            (datagramSize, maximum, maximumAckDelay, seed, isSameMachine);
        Active = _bbr = new(datagramSize, maximum, maximumAckDelay, seed, isSameMachine);
    }

    public long Window => Active.Window;

    public long ControlWindow => Active.ControlWindow;

    public long? CatchUp => Active.CatchUp;

    private ICongestionController Active { get; set; }

    // If the hosts are the bottleneck, BBR needs these losses to fit its backlog to the receiver's socket.
    private bool CountsLoss => !_pauses.Explains || (Active == _bbr && _bbr.IsHostLimited);

    private bool IsStarting => _bbr.Phase is BbrPhase.Startup or BbrPhase.Drain;

    public double PacingRate(RttEstimator rtt) => Active.PacingRate(rtt);

    public void OnDatagramSize(int size)
    {
        // The losses before may have come from a path that dropped large datagrams.
        if (size < _datagramSize)
            ForgetLosses();
        _bbr.OnDatagramSize(_datagramSize = size);
        if (Active != _bbr)
            Active.OnDatagramSize(size);
    }

    public void OnSent(in SentPacket packet) => Active.OnSent(packet);

    public void OnAcknowledged(in AckSample sample)
    {
        // Within one machine, queues and losses come from waiting for a processor.
        if (_isSameMachine && Active == _bbr && _bbr.IsHostLimited)
        {
            _bbr.OnAcknowledged(sample);
            return;
        }
        _pauses.OnAcknowledged(sample);
        _queue.OnAcknowledged(sample, _datagramSize);
        Active.OnAcknowledged(sample);
        // BBR builds these queues on purpose.
        if (Active == _bbr && (_bbr.IsHostLimited || IsStarting))
            _queue.Restart();
        Active = Choose(sample, _loss.OnAcknowledged(sample, _datagramSize, _queue.IsDelayed(sample.Rtt.LatestAdjusted)));
        _hasLost = false;
    }

    public void OnLost(in SentPacket packet, long totalLost)
    {
        if (!_pauses.Explains)
        {
            _hasLost = true;
            _loss.OnLost(packet.Size);
        }
        if (CountsLoss)
            Active.OnLost(packet, totalLost);
    }

    public void OnCongestion(long now, long minimumRtt)
    {
        if (CountsLoss)
            Active.OnCongestion(now, minimumRtt);
    }

    public void OnPersistentCongestion() => Active.OnPersistentCongestion();

    public void OnSpuriousCongestion()
    {
        // Reordered packets count as lost until they are acknowledged.
        ForgetLosses();
        Active.OnSpuriousCongestion();
    }

    private ICongestionController Choose(in AckSample sample, LossyRate? heavyLoss)
    {
        var now = sample.Now;
        switch (Active)
        {
            case LossTrial { Source: LossSource.Random } trial:
                _loss.OnRandomLoss(trial.Share, now);
                return _bbr;
            case LossTrial { Source: LossSource.Queue } trial:
                return new Competition(_queue, OverflowGain * trial.Before.Rate, _datagramSize, _maximum, now);
            case LossTrial { Source: LossSource.Policer } trial:
                return new PolicedRate(trial.Before, trial.Share, _datagramSize, _maximum, _queue.Rtt, now);
            case Competition { IsOver: true, IsConfirmed: false }:
                _queue.Restart();
                return _bbr;
            case Competition { IsConfirmed: true } when _doubt is { } loss:
                return Try(loss, now);
            case Competition { IsOver: true }:
            case PolicedRate rate when rate.IsOver || HasQueueInstead(rate):
                return RenewBbr(now);
            case Competition when heavyLoss is { IsQueued: false } loss:
                return Try(loss, now);
            case BbrCongestionController when heavyLoss is { } loss && !(loss.IsQueued && IsStarting):
                return Try(loss, now);
            case BbrCongestionController when !_bbr.IsHostLimited && (_queue.IsStanding || IsQueueFull(sample)):
                return TestQueue(now);
            default:
                return Active;
        }
    }

    // Until the policer is measured, bursts of random losses may have misled the trial.
    private bool HasQueueInstead(PolicedRate rate) =>
        rate.HasMeasured ? _queue.IsStandingLong : _queue.IsStanding || (_hasLost && _queue.IsGrowing);

    // Other flows may fill a short queue, lose packets and back off before it counts as standing.
    private bool IsQueueFull(in AckSample sample) =>
        _hasLost && _queue.IsQueued && _bbr.Phase == BbrPhase.ProbeCruise && sample.IsWindowLimited;

    // Jitter looks like a queue, too. If the path also loses packets at random, CUBIC would give up most of the rate.
    private ICongestionController TestQueue(long now)
    {
        var share = Math.Max(_bbr.RandomLossShare, _loss.LightShare);
        var isLossy = share >= RandomLoss.NoticeableShare
            && Competition.TcpRate(share, _datagramSize, _queue.Rtt) < _queue.Rate / 2;
        if (isLossy && _loss.KnowsRandomLoss(now))
            return _bbr;
        _doubt = isLossy ? new LossyRate(_queue.Rate, share, IsQueued: true) : null;
        return new Competition(_queue, _queue.Rate, _datagramSize, _maximum, now).BeginWithTest(ignoresLoss: isLossy);
    }

    private void ForgetLosses()
    {
        _loss.Restart();
        if (Active is LossTrial)
            Active = _bbr;
    }

    private LossTrial Try(LossyRate loss, long now)
    {
        _doubt = null;
        return new(loss, _queue, _datagramSize, _maximum, now);
    }

    // The old model describes a path that has changed since.
    private BbrCongestionController RenewBbr(long now)
    {
        _queue.Restart();
        _bbr = new(_datagramSize, _maximum, _maximumAckDelay, _seed += 2, _isSameMachine);
        _bbr.Resume(_queue.Rate, _queue.Base, now);
        return _bbr;
    }
}
