namespace ActorUdp.Protocol;

/// <summary>What a connection is doing with its data.</summary>
/// <param name="Delivered">The bytes that were acknowledged so far.</param>
/// <param name="HasBacklog">Whether data waits that flow control allows.</param>
/// <param name="IsInFlight">Whether datagrams wait for their acknowledgement.</param>
/// <param name="IsOnEthernet">Whether the path is short, and has small datagrams. Elsewhere, TCP gains nothing, or its buffers limit it.</param>
internal readonly record struct Transfer(long Delivered, bool HasBacklog, bool IsInFlight, bool IsOnEthernet);

/// <summary>What the owner of a shortcut must do now.</summary>
internal enum ShortcutStep
{
    None,

    /// <summary>Open it, and report the result.</summary>
    Dial,

    /// <summary>Send datagrams over it.</summary>
    Enter,

    /// <summary>Close it, and send over UDP.</summary>
    Leave,
}

/// <summary>
/// Decides when data takes a <i>shortcut</i>: a TCP connection of its own, beside UDP that works. Without batches, the system calls limit
/// a transfer to a fraction of TCP's rate. So a lasting backlog tries the shortcut, and <b>keeps it while it is faster than UDP was</b>.
/// The path only changes with nothing in flight, so that no datagram overtakes another one. Pure. Bytes and nanoseconds.
/// </summary>
/// <param name="leastRate">Below this rate, the network is probably the limit.</param>
internal sealed class ShortcutRule(double leastRate = Pacer.HighRate)
{
    /// <summary>The time over which a rate is measured.</summary>
    public const long Period = 50 * MonotonicNanos.PerMillisecond;

    /// <summary>How far a backlog may fall behind where UDP would be. The code of a new shortcut may not be compiled yet.</summary>
    public const long LongestLag = 4 * Period;

    /// <summary>How long it stays after a faster period. Transfers often follow each other.</summary>
    public const long Hold = PeerRoute.ProbeInterval;

    private RelapseWait _wait = new();
    private State _state;
    private (long At, long Delivered)? _period;
    private long _polledAt;
    private long _backlogTime;
    private double _lag;
    private double _udpRate;
    private bool _wasFaster;
    private long _until;

    private enum State { Udp, Dialing, Entering, Used, Leaving }

    /// <summary>Whether datagrams use the shortcut.</summary>
    public bool IsUsed => _state is State.Used or State.Leaving;

    /// <summary>Whether new data must wait, because the path changes when nothing is in flight.</summary>
    public bool IsChanging => _state is State.Entering or State.Leaving;

    /// <summary>Call it in each turn, before datagrams are sent.</summary>
    public ShortcutStep Poll(in Transfer transfer, long now)
    {
        if (Measure(transfer, now) is { } period)
        {
            if (_state == State.Udp && transfer.IsOnEthernet)
                return TryDial(period, now);
            if (_state == State.Used)
                Judge(period, now);
        }
        if (!IsChanging || transfer.IsInFlight)
            return ShortcutStep.None;
        BeginPeriod(transfer, now);
        _until = now + Hold;
        _state = _state == State.Entering ? State.Used : State.Udp;
        return IsUsed ? ShortcutStep.Enter : ShortcutStep.Leave;
    }

    /// <summary>The peer has accepted the shortcut.</summary>
    public void OnOpened() => _state = State.Entering;

    /// <summary>The shortcut can't be opened, has closed, or doesn't deliver. Datagrams use UDP from now on.</summary>
    public void OnFailed(long now)
    {
        if (!_wasFaster)
            _wait.OnFailed(now);
        _period = null;
        _state = State.Udp;
    }

    /// <returns>The period that has just ended; null if none has.</returns>
    private Measured? Measure(in Transfer transfer, long now)
    {
        // What waits at the beginning of a turn was left by the last one.
        _backlogTime += transfer.HasBacklog ? now - _polledAt : 0;
        _polledAt = now;
        Measured? ended = null;
        if (_period is var (at, delivered))
        {
            var length = now - at;
            if (length < Period)
                return null;
            ended = new((double)(transfer.Delivered - delivered) / length, length, HadBacklog: 2 * _backlogTime > length);
        }
        BeginPeriod(transfer, now);
        return ended;
    }

    private void BeginPeriod(in Transfer transfer, long now)
    {
        _period = (now, transfer.Delivered);
        _backlogTime = 0;
    }

    private ShortcutStep TryDial(Measured period, long now)
    {
        if (!period.HadBacklog || period.Rate <= leastRate || now < _wait.Until)
            return ShortcutStep.None;
        _wait.OnReturned(now);
        _udpRate = period.Rate;
        _lag = 0;
        _wasFaster = false;
        _state = State.Dialing;
        return ShortcutStep.Dial;
    }

    private void Judge(Measured period, long now)
    {
        if (period.Rate > _udpRate)
        {
            _wasFaster = true;
            _until = now + Hold;
            _wait = new();
        }
        if (period.HadBacklog)
            _lag = Math.Max(0, _lag + (period.Length * (1 - (period.Rate / _udpRate))));
        if (_lag > LongestLag)
            _wait.OnFailed(now);
        if (_lag > LongestLag || now >= _until)
            _state = State.Leaving;
    }

    /// <param name="Rate">The delivered bytes per nanosecond.</param>
    /// <param name="Length">At least <see cref="Period"/>.</param>
    /// <param name="HadBacklog">Whether data has waited for most of that time.</param>
    private readonly record struct Measured(double Rate, long Length, bool HadBacklog);
}
