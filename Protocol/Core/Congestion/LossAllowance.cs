namespace ActorUdp.Protocol;

/// <summary>
/// Lets random loss pass without a reduction of the window. An allowance is granted if reductions don't end the loss, and no
/// queue explains it. It then only falls, to twice the measured loss. Windows are in datagrams. Loss is in lost packets per
/// delivered packet.
/// </summary>
/// <remarks>
/// One of many flows behind a policer can't end the loss either. But a bottleneck that has no room for a packet also drops its
/// follower, which is sent at the same moment. A loss is <i>isolated</i> if the follower arrives. Only isolated losses justify
/// more than a light allowance.
/// </remarks>
internal struct LossAllowance()
{
    /// <summary>Smaller windows collapse by chance (pol-senders), so only isolated losses count for them.</summary>
    public const double SmallWindow = 16;

    /// <summary>40 % of the packets, so that 30 % pass (loss-extreme). A new connection begins with it.</summary>
    private const double Largest = 2 / 3.0;

    /// <summary>The allowance for losses that aren't isolated (loss-bursts). More makes flows starve (pol-senders).</summary>
    private const double Light = 0.04;

    /// <summary>A queue that drops early loses less. So only a larger allowance outlasts signs of a queue (red).</summary>
    private const double Heavy = 0.15;

    /// <summary>A smaller allowance doesn't outlast a reduction. It would only let bursts of loss pass (pol-deep-tcp).</summary>
    private const double LeastKept = 0.01;

    /// <summary>The losses of so many packets may come at once, within the next two limits (loss-bursts).</summary>
    private const double BurstPackets = 1_000;
    private const double LeastBurst = 3;
    private const double LargestBurst = 20;

    /// <summary>Reductions are useless if they have left this share of the window. That takes up to six (loss-begins).</summary>
    private const double Collapse = 0.4;

    /// <summary>Isolated loss is averaged over so many followers: about as many as a collapse has (loss-begins).</summary>
    private const double AveragedFollowers = 128;

    private double _allowed = Largest;

    // The recent losses that the allowance hasn't paid for yet.
    private double _debt;
    private (double Share, double Followers) _isolated;

    // A series of reductions: the window with which it began, and the packets since then.
    private (double Window, double Lost, double Delivered) _series;

    public readonly bool IsHeavy => _allowed > Heavy;

    // The allowance that isolated losses justify.
    private readonly double Isolated => Math.Min(Largest, 2 * _isolated.Share / Math.Max(1 - _isolated.Share, 0.5));

    /// <param name="packets">The packets that have arrived.</param>
    /// <param name="followers">The followers among them.</param>
    /// <param name="isDelayed">Whether they have met a queue.</param>
    public void OnDelivered(double packets, int followers, bool isDelayed)
    {
        _debt = Math.Max(0, _debt - packets * _allowed);
        _series.Delivered += packets;
        // A few packets say little about the loss, so there is a margin.
        _allowed = Math.Min(_allowed, (2 * _series.Lost + (isDelayed ? 2 * LeastBurst : LargestBurst)) / _series.Delivered);
        if (followers == 0 || isDelayed)
            return;
        _isolated.Followers = Math.Min(_isolated.Followers + followers, Math.Max(AveragedFollowers, 2 * followers));
        _isolated.Share *= 1 - followers / _isolated.Followers;
    }

    /// <summary>Other flows use the queue, so they may have caused the loss.</summary>
    public void OnSharedQueue() => _allowed = IsHeavy ? _allowed : 0;

    /// <summary>Counts a loss, and returns whether it is allowed.</summary>
    /// <param name="isIsolated">Whether its follower has arrived, and there is no queue.</param>
    public bool Covers(bool isIsolated)
    {
        _series.Lost++;
        if (isIsolated)
            _isolated.Share += 1 / Math.Max(_isolated.Followers, SmallWindow);
        if (_allowed == 0 || _debt + 1 > Math.Clamp(_allowed * BurstPackets, LeastBurst, LargestBurst))
            return false;
        _debt++;
        return true;
    }

    /// <summary>The window is about to be reduced. If that is useless, the loss is allowed from now on.</summary>
    /// <returns>The window before the useless reductions; otherwise null.</returns>
    public double? TryGrant(double window, bool isQueued)
    {
        _allowed = Isolated < (isQueued ? Heavy : LeastKept) ? 0 : Math.Min(_allowed, Isolated);
        var before = _series.Window;
        var hasCollapsed = window < Collapse * before;
        var justified = Math.Min(Largest, Isolated + (hasCollapsed && before > SmallWindow ? Light : 0));
        var isUseless = (hasCollapsed || window <= Math.Min(before, SmallWindow)) && !isQueued;
        if (isUseless && _series.Lost <= justified * _series.Delivered)
        {
            (_allowed, _debt, _series.Window) = (justified, 0, 0);
            return before;
        }
        if (hasCollapsed || window > before)
            _series = (window, 0, 0);
        return null;
    }
}
