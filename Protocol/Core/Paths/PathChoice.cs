namespace ActorUdp.Protocol;

/// <summary>What a connection is doing with its data.</summary>
/// <param name="Delivered">The bytes that were acknowledged so far.</param>
/// <param name="HasBacklog">Whether data waits that flow control allows.</param>
/// <param name="IsInFlight">Whether datagrams wait for their acknowledgement.</param>
/// <param name="RoundTrip">The usual one, in nanoseconds.</param>
/// <param name="IsCostly">Whether the path is a local Ethernet, and a host needs a system call for each packet.</param>
internal readonly record struct Transfer(long Delivered, bool HasBacklog, bool IsInFlight, long RoundTrip, bool IsCostly = false);

/// <summary>What both paths have delivered, in bytes per second.</summary>
/// <param name="Udp">Before the try.</param>
/// <param name="Tcp">During the try.</param>
/// <param name="KeepsTcp">Whether TCP was clearly faster in this try, and in the one before it.</param>
/// <param name="IsCostly">Whether TCP is kept without a comparison.</param>
internal sealed record PathRates(double Udp, double Tcp, bool KeepsTcp, bool IsCostly);

/// <summary>
/// Chooses between UDP that works and TCP, by one rule: <b>after a lasting backlog, TCP is tried, and stays while it is clearly
/// faster.</b> The cause doesn't matter: a host without batches, or a network that limits UDP. Pure. Bytes and nanoseconds.
/// </summary>
/// <remarks>
/// <para>
/// Each try ends, so that UDP is measured again. If TCP was faster, the next backlog begins a longer try at once. If it wasn't,
/// the next try waits for a longer time. So a wrong choice doesn't last, and a right one is rarely questioned.
/// </para>
/// <para>
/// On a <i>costly</i> path, the processors are the limit. A peer that gains over UDP only takes that from all others, and several
/// times as much. Its own rates can't show that. So there, TCP stays for as long as it delivers.
/// </para>
/// </remarks>
internal sealed class PathChoice
{
    /// <summary>How many times UDP's rate TCP must deliver. Flows that share a link often differ by less.</summary>
    public const double ClearGain = 1.5;

    /// <summary>A try ends if nothing has needed it for so long. Transfers often follow each other.</summary>
    public const long Hold = 15 * MonotonicNanos.PerSecond;

    // Rates are compared in periods. Shorter ones would measure the scheduling of threads, or bursts of acknowledgements.
    private const long ShortestPeriod = 50 * MonotonicNanos.PerMillisecond;
    private const int RoundTripsOfPeriod = 3;

    // A backlog lasts if it fills so many periods, or one on a costly path. A try has as many to take the lead.
    private const int LastingPeriods = 4;

    // The first try, and the first wait, have so many periods. Periods with a backlog only add up if they are closer.
    private const int FirstPeriods = 20;

    private GrowingTime _length = new();
    private GrowingTime _wait = new();
    private GrowingTime _openWait = new();
    private Sample _period;
    private Sample _total;

    // What UDP has delivered since the last try, also without a backlog. Older periods count less.
    private Sample _recent;
    private long _periodLength = ShortestPeriod;
    private long _periodStart = long.MinValue / 2;
    private long _polledAt;
    private long _delivered;
    private bool _isPeriodValid;
    private long _beganAt;
    private long _neededAt;
    private long _endsAt;
    private long _triesAt = long.MinValue;
    private long _opensAt = long.MinValue;
    private double _udpRate;

    // The time that the try has gained, compared with a path that is just clearly faster than UDP.
    private double _lead;

    // The tries in a row that were clearly faster, and whether the current one is among them.
    private int _wins;
    private bool _hasWon;
    private bool _isCostly;

    /// <summary>Whether data uses TCP.</summary>
    public bool UsesTcp { get; private set; }

    /// <summary>The last result; null if there is none. Any thread.</summary>
    public PathRates? Rates { get; private set; }

    private long First => FirstPeriods * _periodLength;

    private long Lasting => LastingPeriods * _periodLength;

    /// <summary>Call it in each turn in which the peer answers over UDP, before datagrams are sent.</summary>
    /// <returns>Whether TCP is wanted. The owner then calls <see cref="Begin"/>, or <see cref="MayOpen"/>.</returns>
    public bool Poll(in Transfer transfer, long now)
    {
        if (Measure(transfer, now) is not { } period)
            return false;
        _isCostly = transfer.IsCostly;
        if (!UsesTcp)
            return HasLasted(period, now) && now >= _triesAt;
        if (_isCostly)
            Keep(period, now);
        else
            Judge(period, now);
        return false;
    }

    /// <summary>TCP is wanted and open. Data uses it from now on.</summary>
    public void Begin(long now)
    {
        UsesTcp = true;
        _hasWon = false;
        _lead = 0;
        _beganAt = now;
        _neededAt = now;
        _endsAt = now + _length.Next(First);
    }

    /// <summary>Whether a try is too new for an answer. One that is overdue now was owed over UDP.</summary>
    public bool HasJustBegun(long now) => UsesTcp && now - _beganAt < _periodLength;

    /// <summary>TCP is wanted, but not open. Returns whether the owner may try to open it now.</summary>
    public bool MayOpen(long now)
    {
        if (IsOpening(now))
            return false;
        _opensAt = now + _openWait.Next(First);
        return true;
    }

    /// <summary>Whether the last attempt to open TCP still holds back the next one.</summary>
    public bool IsOpening(long now) => now < _opensAt;

    /// <summary>TCP is open. Only attempts that fail in a row get rarer.</summary>
    public void OnOpen()
    {
        _openWait = new();
        _opensAt = long.MinValue;
    }

    /// <summary>An answer is overdue, or TCP has closed. Data uses UDP from now on, and this period says nothing.</summary>
    public void Interrupt(long now)
    {
        _isPeriodValid = false;
        if (UsesTcp)
            End(now);
    }

    /// <returns>The period that has just ended; null if none has, or if it says nothing.</returns>
    private Sample? Measure(in Transfer transfer, long now)
    {
        // What waits at the beginning of a turn was left by the last one.
        var elapsed = now - _polledAt;
        var isBusy = transfer.HasBacklog || transfer.IsInFlight || transfer.Delivered > _delivered;
        _period += new Sample(transfer.Delivered - _delivered, isBusy ? elapsed : 0, transfer.HasBacklog ? elapsed : 0, elapsed);
        _polledAt = now;
        _delivered = transfer.Delivered;
        if (now - _periodStart < _periodLength)
            return null;
        Sample? ended = _isPeriodValid ? _period : null;
        _period = default;
        _periodStart = now;
        _periodLength = transfer.IsCostly ? ShortestPeriod : Math.Max(ShortestPeriod, RoundTripsOfPeriod * transfer.RoundTrip);
        _isPeriodValid = true;
        return ended;
    }

    private bool HasLasted(Sample period, long now)
    {
        _recent += period;
        if (_recent.Length > First)
            _recent = _recent.Half;
        if (!period.HasBacklog || period.Bytes == 0)
            return false;
        if (now - _neededAt > period.Length + First)
            _total = default;
        _neededAt = now;

        // A pause of this process makes one period long, but no backlog lasting.
        _total += period with { Length = _periodLength };
        if (_total.Length < (_isCostly ? ShortestPeriod : Lasting))
            return false;

        // A backlog often begins in UDP's worst moments.
        _udpRate = Math.Max(_total.Rate, (double)_recent.Bytes / _recent.Length);
        _total = default;
        return true;
    }

    private void Judge(Sample period, long now)
    {
        // Without a backlog, the application may be the limit. Such a period can't count against the path.
        var gain = (period.Bytes / (ClearGain * _udpRate)) - period.Busy;
        if (period.HasBacklog || gain > 0)
        {
            _lead = Math.Min(_lead + gain, Lasting);
            _total += period;
        }
        if (period.HasBacklog || period.Bytes > _udpRate * period.Length)
            _neededAt = now;
        if (!_hasWon && _lead >= Lasting / 2.0)
            Win();
        var hasFailed = _lead < -Lasting || (!_hasWon && _lead < 0 && _total.Length >= Lasting);
        if (hasFailed || now >= Math.Min(_endsAt, _neededAt + Hold))
            End(now);
    }

    private void Keep(Sample period, long now)
    {
        _total += period;
        if (period.HasBacklog || period.Bytes > _udpRate * period.Length)
            _neededAt = now;
        if (!_hasWon && period.Bytes > 0)
            Win();
        if (now >= _neededAt + Hold)
            End(now);
    }

    private void Win()
    {
        _hasWon = true;
        _wins++;

        // One comparison can be chance.
        if (_wins < 2 && !_isCostly)
            return;
        _wait = new();
        Report(keepsTcp: true);
    }

    private void End(long now)
    {
        if (!_hasWon)
        {
            _wins = 0;
            _length = new();
            _triesAt = now + _wait.Next(First);
            Report(keepsTcp: false);
        }
        UsesTcp = false;
        _total = default;
        _recent = default;
    }

    private void Report(bool keepsTcp) =>
        Rates = new(_udpRate * MonotonicNanos.PerSecond, _total.Rate * MonotonicNanos.PerSecond, keepsTcp, _isCostly);

    /// <param name="Bytes">What was delivered.</param>
    /// <param name="Busy">The time in which data has waited, or was in flight.</param>
    /// <param name="Backlog">The time in which data has waited.</param>
    /// <param name="Length">The whole time.</param>
    private readonly record struct Sample(long Bytes, long Busy, long Backlog, long Length)
    {
        public bool HasBacklog => 2 * Backlog > Length;

        public double Rate => (double)Bytes / Math.Max(Busy, 1);

        public Sample Half => new(Bytes / 2, Busy / 2, Backlog / 2, Length / 2);

        public static Sample operator +(Sample a, Sample b) =>
            new(a.Bytes + b.Bytes, a.Busy + b.Busy, a.Backlog + b.Backlog, a.Length + b.Length);
    }

    /// <summary>A time that is four times as long with each use, up to that of a repeated failure.</summary>
    private struct GrowingTime()
    {
        private long _last = 0;

        public long Next(long first)
        {
            _last = Math.Max(first, Math.Min(4 * _last, PathBackoff.Longest));
            return _last;
        }
    }
}
