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

    /// <summary>How long a new shortcut has for a faster period. Its code may not be compiled yet.</summary>
    public const long Trial = MonotonicNanos.PerSecond;

    /// <summary>How long it stays after such a period. Transfers often follow each other.</summary>
    public const long Hold = PeerRoute.ProbeInterval;

    private RelapseWait _wait = new();
    private State _state;
    private (long At, long Delivered, bool HasBacklog)? _period;
    private bool _hadBacklog;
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
        var rate = Measure(transfer, now);
        if (_state == State.Udp && transfer.IsOnEthernet && rate > leastRate)
            return TryDial(rate, now);
        if (_state == State.Used)
            Judge(rate, now);
        if (!IsChanging || transfer.IsInFlight)
            return ShortcutStep.None;
        _period = null;
        _until = now + Trial;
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

    /// <returns>The rate of the period that has just ended; 0 if none has.</returns>
    private double Measure(in Transfer transfer, long now)
    {
        var (at, delivered, hasBacklog) = _period ?? (now, transfer.Delivered, true);
        hasBacklog &= transfer.HasBacklog;
        if (now - at < Period)
        {
            _period = (at, delivered, hasBacklog);
            return 0;
        }
        _hadBacklog = hasBacklog;
        _period = (now, transfer.Delivered, transfer.HasBacklog);
        return (double)(transfer.Delivered - delivered) / (now - at);
    }

    private ShortcutStep TryDial(double rate, long now)
    {
        if (!_hadBacklog || now < _wait.Until)
            return ShortcutStep.None;
        _wait.OnReturned(now);
        _udpRate = rate;
        _wasFaster = false;
        _state = State.Dialing;
        return ShortcutStep.Dial;
    }

    private void Judge(double rate, long now)
    {
        if (rate > _udpRate)
        {
            _wasFaster = true;
            _until = now + Hold;
            _wait = new();
        }
        if (now < _until)
            return;

        // Otherwise, the transfer has ended.
        if (_hadBacklog)
            _wait.OnFailed(now);
        _state = State.Leaving;
    }
}
