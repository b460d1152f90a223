namespace ActorUdp.Protocol;

/// <summary>
/// Lets a flow that others have pushed down to its least rate ignore losses, until its window is no longer small. Behind a policer on
/// a short path, TCP bears a loss that would keep the flow there for ever. Only delivered packets pay for the ignored losses. So they
/// stay few where a comeback can't succeed. Datagrams. A name in parentheses is the scenario of the scoreboard that needs a constant.
/// </summary>
internal sealed class Comeback
{
    /// <summary>The losses that may be unpaid. A comeback begins if at least half of them are left (pol-fast-tcp).</summary>
    private const double Credit = 300;

    /// <summary>What a delivered packet pays: about the loss of CUBIC behind a policer. More wastes packets (pol-slow).</summary>
    private const double Payment = 0.1;

    private double _debt;
    private bool _isRunning;

    /// <param name="packets">The packets that have arrived.</param>
    /// <param name="window">The flow's window.</param>
    public void OnDelivered(double packets, double window)
    {
        _debt = Math.Max(0, _debt - Payment * packets);
        if (window >= LossAllowance.SmallWindow)
            _isRunning = false;
    }

    /// <summary>Counts a loss, and returns whether it is ignored.</summary>
    /// <param name="isPushedDown">Whether the flow has reason to begin a comeback.</param>
    public bool Covers(bool isPushedDown)
    {
        if (isPushedDown && _debt <= Credit / 2)
            _isRunning = true;
        if (_debt + 1 > Credit)
            _isRunning = false;
        if (_isRunning)
            _debt++;
        return _isRunning;
    }
}
