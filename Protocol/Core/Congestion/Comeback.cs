namespace ActorUdp.Protocol;

/// <summary>
/// Lets a flow that others have pushed down try what TCP does after a timeout: send the minimum window in each round trip. Behind a
/// policer on a short path, TCP bears a loss that would otherwise keep the flow down for ever. As with TCP, each failure doubles the
/// time until the next try (RFC 6298 section 5.5). Datagrams and nanoseconds. A name in parentheses is the scenario of the scoreboard
/// that needs a constant.
/// </summary>
internal struct Comeback()
{
    /// <summary>A try fails if so many losses are unpaid. With fewer, TCP never has to yield (pol-fast-tcp).</summary>
    private const double Credit = 16;

    /// <summary>What a delivered packet pays, so that a try fails if it loses about a sixth. More starves equals (pol-lan-senders).</summary>
    private const double Payment = 0.125;

    /// <summary>A try has succeeded when so many packets have arrived.</summary>
    private const double Goal = 200;

    /// <summary>Linux's shortest retransmission timeout.</summary>
    private const long FirstWait = 200 * MonotonicNanos.PerMillisecond;
    private const long LongestWait = 64 * FirstWait;

    private double _debt;
    private double _delivered;
    private long _wait = FirstWait;
    private long _nextAt = long.MinValue;

    public bool IsRunning { get; private set; }

    /// <summary>The window before the last try. The flow returns to it if the try fails.</summary>
    public double Before { get; private set; }

    /// <summary>Begins a try if one is due.</summary>
    public bool TryBegin(double window, long now)
    {
        if (IsRunning || now < _nextAt)
            return false;
        IsRunning = true;
        Before = window;
        _debt = 0;
        _delivered = 0;
        return true;
    }

    /// <summary>
    /// The path has had room, so the flow grows without a try. Any TCP beside it is waiting for a timeout, and needs the time after
    /// that to recover (pol-fast-tcp).
    /// </summary>
    public void OnRoom(long now) => _nextAt = Math.Max(_nextAt, now + 2 * FirstWait);

    /// <summary>Packets have arrived during a try.</summary>
    public void OnDelivered(double packets)
    {
        _debt = Math.Max(0, _debt - Payment * packets);
        _delivered += packets;
        if (_delivered < Goal)
            return;
        IsRunning = false;
        _wait = FirstWait;
    }

    /// <summary>A packet was lost during a try. That may end it.</summary>
    public void OnLost(long now)
    {
        _debt++;
        if (_debt < Credit)
            return;
        IsRunning = false;
        _nextAt = now + _wait;
        _wait = Math.Min(2 * _wait, LongestWait);
    }
}
