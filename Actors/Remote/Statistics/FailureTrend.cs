using ActorUdp.Protocol;

namespace ActorUdp.Remote.Statistics;

/// <summary>
/// Decides whether some requests fail much more often than before. It is Page's CUSUM test: each second adds the logarithm of how
/// much better a raised chance of failure explains its requests than the usual one. So it works at any rate, and an incident
/// doesn't become a part of what is usual. Not thread-safe.
/// </summary>
internal sealed class FailureTrend
{
    // "Much more often" multiplies the odds of a failure by this. The test tips at about three times the usual share.
    private const double Factor = 8;

    // A smaller usual share counts as this one. So the test never tips below 6 %.
    private const double LeastUsual = 0.02;

    // While nothing changes, chance collects that much evidence in less than one of e^16 seconds, which is three months.
    private const double Proof = 16;

    // The requests of one moment often have one cause, such as a batch of invalid input. So no second decides alone.
    private const double TrialsPerSecond = 20, LeastSeconds = 4;

    // How much is remembered, in trials.
    private const double UsualTrials = 3_600 * TrialsPerSecond, LatelyTrials = 3 * TrialsPerSecond;

    // If the raised chance were 1, a single answer would end an incident.
    private const double HighestRaised = 0.9;

    // In seconds. After the longer time, a raised share is the usual one, unless most requests fail.
    private const long Shown = 60, Accepted = 3_600;

    private Share _usual, _lately, _undecided, _ofSecond;
    private double _evidence;
    private long _second, _failedAt;
    private long? _raisedAt;

    /// <summary>When the last request has ended, in nanoseconds.</summary>
    public long UsedAt { get; private set; }

    /// <param name="hasFailed">How a request has ended.</param>
    /// <param name="trials">How much it counts, at most 1.</param>
    /// <param name="now">The time in nanoseconds.</param>
    public void Add(bool hasFailed, double trials, long now)
    {
        Advance(now);
        UsedAt = now;
        _ofSecond += new Share(hasFailed ? trials : 0, trials);
        if (hasFailed)
            _failedAt = _second;
    }

    /// <returns>The shares of failures; null unless they have risen.</returns>
    public (double Lately, double Usual)? Read(long now)
    {
        Advance(now);
        var isRaised = _raisedAt is not null && _second - _failedAt < Shown;
        return isRaised ? (_lately.Value, _usual.Value) : null;
    }

    private static double Odds(double chance) => chance / (1 - chance);

    private void Advance(long now)
    {
        var second = now / MonotonicNanos.PerSecond;
        if (second <= _second)
            return;
        if (_ofSecond.Trials > 0)
            Judge(_ofSecond.Limit(TrialsPerSecond));
        _ofSecond = default;
        _second = second;
    }

    private void Judge(Share second)
    {
        _evidence = Math.Clamp(_evidence + Math.Min(EvidenceOf(second), Proof / LeastSeconds), 0, Proof);
        _lately = (_lately + second).Limit(LatelyTrials);
        _undecided += second;
        if (_evidence >= Proof)
            _raisedAt ??= _second;

        if (_evidence == 0)
            Settle(usual: _raisedAt is null ? _usual + _undecided : _usual);
        else if (_second - _raisedAt > Accepted && _lately.Value < 0.5)
            Settle(usual: _undecided);
    }

    private double EvidenceOf(Share second)
    {
        // Few requests allow a high usual share, so a young node needs a larger change.
        var usual = Math.Max(_usual.AtMost, LeastUsual);

        // The worse an incident is, the fewer answers show its end.
        var raised = _raisedAt is null ? 0 : Math.Min(_undecided.Value, HighestRaised);
        var factor = Math.Max(Factor, Odds(raised) / Odds(usual));
        return (second.Hits * Math.Log(factor)) - (second.Trials * Math.Log(1 - usual + (factor * usual)));
    }

    private void Settle(Share usual)
    {
        _usual = usual.Limit(UsualTrials);
        _undecided = default;
        _lately = default;
        _evidence = 0;
        _raisedAt = null;
    }
}
