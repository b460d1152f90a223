namespace ActorUdp.Protocol;

/// <summary>
/// Decides when a leaving node has worked off its backlogs. It still serves meanwhile, so callers notice nothing, and a busy
/// node is never idle as a whole. So each family only has to be without a backlog once. Pure. Nanoseconds.
/// </summary>
/// <param name="families">Looks at the actors.</param>
/// <param name="list">The entities or singletons that exist now.</param>
internal sealed class Backlogs<TActor>(Families<TActor> families, Func<IEnumerable<TActor>> list)
    where TActor : notnull
{
    // A backlog that lasts so long may have caused others.
    private const long Long = MonotonicNanos.PerSecond / 2;

    // The families of this round that aren't done.
    private readonly Dictionary<TActor, Backlog> _open = [];
    private readonly HashSet<TActor> _endless = [];
    private long _roundAt;
    private int _rounds;
    private bool _needsRound = true;

    /// <summary>How long the longest backlog will last if it keeps its pace; <see cref="long.MaxValue"/> if one doesn't shrink.</summary>
    public long TimeLeft => _endless.Count > 0 ? long.MaxValue : _open.Values.Select(one => one.TimeLeft).DefaultIfEmpty().Max();

    // In each round, one of many busy families has a short backlog by chance. That must not cause rounds for ever.
    private long CausesRound => _rounds == 1 ? Long : HandOffLimits.Close;

    public bool AreWorkedOff(long now)
    {
        if (_open.Count == 0 && _needsRound)
            BeginRound(now);
        foreach (var (head, backlog) in _open)
        {
            var work = families.Look([head], now, backlog.Trend.Observe);
            var kind = backlog.Trend.EndLook(now);
            backlog.Observe(work, now);
            _needsRound |= work.Backlog > 0 && now - _roundAt >= CausesRound;
            if (kind == BacklogKind.Endless)
                _endless.Add(head);
            if (kind != BacklogKind.Backlog || backlog.IsOver(work))
                _open.Remove(head);
        }
        return _open.Count == 0 && !_needsRound;
    }

    /// <summary>The families whose backlog has lasted, and is still there.</summary>
    public HashSet<TActor> Unfinished(long now) => now - _roundAt >= Long ? [.. _endless, .. _open.Keys] : [.. _endless];

    private void BeginRound(long now)
    {
        _roundAt = now;
        _rounds++;
        _needsRound = false;
        foreach (var head in list().Except(_endless))
            _open[head] = new(now);
    }

    private sealed class Backlog(long beganAt)
    {
        private readonly long _beganAt = beganAt;
        private long _seenAt = beganAt;
        private int? _first;

        public BacklogTrend<TActor> Trend { get; } = new(beganAt);

        public long TimeLeft { get; private set; }

        public void Observe(in FamilyWork work, long now)
        {
            _first ??= work.Backlog;
            var done = _first.Value - work.Backlog;
            TimeLeft = work.Backlog == 0 ? 0 : done > 0 ? (now - _beganAt) / done * work.Backlog : long.MaxValue;
            if (work.Backlog > 0)
                _seenAt = now;
        }

        /// <summary>Handlers that have begun after the backlog are ordinary work, for which the drain has time.</summary>
        public bool IsOver(in FamilyWork work) => work.Backlog == 0 && !(work.HandlerSince <= _seenAt + HandOffLimits.Interval);
    }
}
