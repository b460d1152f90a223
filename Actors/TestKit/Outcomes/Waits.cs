namespace ActorUdp.TestKit.Outcomes;

/// <summary>
/// How long the callers of a run have waited, and when that was no normal service. One thread at a time may use it.
/// </summary>
/// <param name="usual">How long the application needs for an answer without any fault.</param>
internal sealed class Waits(TimeSpan usual = default)
{
    private readonly List<(TimeSpan From, TimeSpan To)> _disturbed = [];

    /// <summary>A wait that exceeds the usual one by more isn't normal service.</summary>
    public static TimeSpan Normal { get; } = TimeSpan.FromSeconds(1);

    public TimeSpan Longest { get; private set; }

    public void Add(TimeSpan from, TimeSpan to)
    {
        if (to - from > Longest)
            Longest = to - from;
        if (to - from > usual + Normal)
            _disturbed.Add((from, to));
    }

    /// <summary>A request has failed. That is no normal service, however briefly its caller has waited.</summary>
    public void AddFailure(TimeSpan from, TimeSpan to) => _disturbed.Add((from, to));

    /// <summary>The periods without normal service, the earliest first.</summary>
    /// <param name="pause">Periods that overlap count as one, and so do those with at most this time between them.</param>
    public List<(TimeSpan From, TimeSpan To)> Outages(TimeSpan pause)
    {
        List<(TimeSpan From, TimeSpan To)> outages = [];
        foreach (var (from, to) in _disturbed.Order())
        {
            if (outages is not [.., var last] || from > last.To + pause)
                outages.Add((from, to));
            else if (to > last.To)
                outages[^1] = (last.From, to);
        }
        return outages;
    }
}
