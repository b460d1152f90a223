namespace ActorUdp.Protocol;

/// <summary>
/// HyStart++ (RFC 9406): ends slow start when the round-trip time rises. Conservative slow start (CSS) comes first; it returns
/// to slow start if the rise was jitter. Nanoseconds.
/// </summary>
internal sealed class HyStart
{
    private const long MinimumRttThreshold = 4 * MonotonicNanos.PerMillisecond;
    private const long MaximumRttThreshold = 16 * MonotonicNanos.PerMillisecond;
    private const int RttDivisor = 8;
    private const int SamplesPerRound = 8;
    private const int ConservativeRounds = 5;

    private long _windowEnd;
    private long _lastRoundMinimum = long.MaxValue;
    private long _currentRoundMinimum = long.MaxValue;
    private long _conservativeBaseline = long.MaxValue;
    private int _samples;
    private int _conservativeRounds;

    /// <summary>Whether the window should grow at the reduced rate of conservative slow start.</summary>
    public bool IsConservative { get; private set; }

    /// <summary>Takes the new RTT sample of an acknowledgement, if it has one, before <see cref="OnAcknowledged"/>.</summary>
    public void OnRttSample(long rtt)
    {
        _currentRoundMinimum = Math.Min(_currentRoundMinimum, rtt);
        if (++_samples < SamplesPerRound)
            return;
        if (IsConservative)
            ResumeIfSpurious();
        else
            CheckDelayIncrease();
    }

    /// <summary>Ends the round when the first packet sent after its start is acknowledged.</summary>
    /// <param name="largest">The largest newly acknowledged packet number.</param>
    /// <param name="next">The next packet number to be sent.</param>
    /// <returns>True if slow start is over.</returns>
    public bool OnAcknowledged(long largest, long next)
    {
        if (largest < _windowEnd)
            return false;
        _windowEnd = next;
        _lastRoundMinimum = _currentRoundMinimum;
        _currentRoundMinimum = long.MaxValue;
        _samples = 0;
        return IsConservative && ++_conservativeRounds >= ConservativeRounds;
    }

    public void Reset()
    {
        _lastRoundMinimum = _currentRoundMinimum = _conservativeBaseline = long.MaxValue;
        _samples = 0;
        _conservativeRounds = 0;
        IsConservative = false;
    }

    private void CheckDelayIncrease()
    {
        if (_lastRoundMinimum == long.MaxValue)
            return;
        var threshold = Math.Clamp(_lastRoundMinimum / RttDivisor, MinimumRttThreshold, MaximumRttThreshold);
        if (_currentRoundMinimum < _lastRoundMinimum + threshold)
            return;
        _conservativeBaseline = _currentRoundMinimum;
        IsConservative = true;
        _conservativeRounds = 0;
    }

    private void ResumeIfSpurious()
    {
        if (_currentRoundMinimum >= _conservativeBaseline)
            return;
        IsConservative = false;
        _conservativeBaseline = long.MaxValue;
    }
}
