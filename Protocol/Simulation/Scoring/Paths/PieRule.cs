using static ActorUdp.Simulation.Scoring.SharedPath;

namespace ActorUdp.Simulation.Scoring;

/// <summary>
/// The rule of PIE (RFC 8033, section 4) with its default values: a target of 15 ms, and an update every 15 ms.
/// </summary>
internal sealed class PieRule
{
    private const double Target = 0.015;

    private long _updatedAt;
    private double _chance;
    private double _lastDelay;
    private long _burstUntil;

    /// <summary>The chance that a packet is dropped now.</summary>
    /// <param name="delay">The length of the queue in seconds.</param>
    /// <param name="now">The current time.</param>
    public double Chance(double delay, long now)
    {
        for (; now - _updatedAt >= Ms(15); _updatedAt += Ms(15))
            Update(delay, now);
        var isCalm = _lastDelay < Target / 2 && _chance < 0.2;
        return isCalm || now < _burstUntil ? 0 : _chance;
    }

    private void Update(double delay, long now)
    {
        var divisor = _chance switch
        {
            < 1e-6 => 2_048,
            < 1e-5 => 512,
            < 1e-4 => 128,
            < 1e-3 => 32,
            < 1e-2 => 8,
            < 1e-1 => 2,
            _ => 1,
        };
        var step = (0.125 * (delay - Target) + 1.25 * (delay - _lastDelay)) / divisor;
        var decay = delay == 0 && _lastDelay == 0 ? 0.98 : 1;
        _chance = Math.Clamp((_chance + step) * decay, 0, 1);
        if (_chance == 0 && Math.Max(delay, _lastDelay) < Target / 2)
            _burstUntil = now + Ms(150);
        _lastDelay = delay;
    }
}
