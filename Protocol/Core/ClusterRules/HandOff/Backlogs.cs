namespace ActorUdp.Protocol;

/// <summary>
/// Decides when a leaving node has processed its backlogs. It still serves meanwhile, so callers notice nothing, and a busy
/// node is never idle as a whole. So each actor tree only has to be without a backlog once. Pure. Nanoseconds.
/// </summary>
/// <param name="trees">Looks at the actors.</param>
/// <param name="list">The entities or singletons that exist now.</param>
internal sealed class Backlogs<TActor>(ActorTrees<TActor> trees, Func<IEnumerable<TActor>> list)
    where TActor : notnull
{
    // Work that ends sooner is ordinary. A backlog that lasts so long may have caused others.
    private const long Long = MonotonicNanos.PerSecond / 2;

    // The actor trees of this round that aren't done.
    private readonly Dictionary<TActor, Backlog> _open = [];
    private readonly HashSet<TActor> _overloaded = [];
    private long _roundAt;
    private long _lastDoneAt;
    private int _rounds;
    private bool _needsRound = true;

    // In each round, one of many busy actor trees has a short backlog by chance. That must not cause rounds for ever.
    private long CausesRound => _rounds == 1 ? Long : HandOffLimits.Close;

    public bool AreWorkedOff(long now)
    {
        if (_open.Count == 0 && _needsRound)
            BeginRound(now);
        foreach (var (head, backlog) in _open)
        {
            var work = trees.Look([head], now, backlog.Trend.Observe);
            var kind = backlog.Trend.EndLook(now);
            backlog.Observe(work, now);
            if (kind == BacklogKind.Backlog && !backlog.IsOver(work))
                continue;

            // Beside the steady traffic, another actor of the tree may be stuck.
            if (kind == BacklogKind.Stream && backlog.StandsStill)
                continue;
            _open.Remove(head);
            _lastDoneAt = now;
            if (kind == BacklogKind.Overload)
                _overloaded.Add(head);
            var wasOnlyStream = kind == BacklogKind.Stream && !backlog.Trend.HasFallen;
            _needsRound |= !wasOnlyStream && backlog.SeenFor >= CausesRound;
        }
        return _open.Count == 0 && !_needsRound;
    }

    /// <summary>
    /// Whether the drain would only find out that actors are stuck: some haven't moved since the first look, and no other work
    /// has lasted. Call <see cref="AreWorkedOff"/> first.
    /// </summary>
    public bool AwaitsOnlyStuckActors(long now)
    {
        if (_rounds > 1 || !_open.Values.Any(one => one.StandsStill))
            return false;
        var othersWorkedUntil = _open.Values.All(one => one.StandsStill) ? _lastDoneAt : now;
        return othersWorkedUntil - _roundAt < Long;
    }

    /// <summary>The actor trees whose backlog has lasted, and is still there.</summary>
    public HashSet<TActor> Unfinished(long now) => now - _roundAt >= Long ? [.. _overloaded, .. _open.Keys] : [.. _overloaded];

    private void BeginRound(long now)
    {
        _roundAt = now;
        _lastDoneAt = now;
        _rounds++;
        _needsRound = false;
        foreach (var head in list().Except(_overloaded))
            _open[head] = new(now);
    }

    private sealed class Backlog(long beganAt)
    {
        private readonly long _beganAt = beganAt;
        private long _seenAt = beganAt;

        public BacklogTrend<TActor> Trend { get; } = new(beganAt);

        /// <summary>Whether an actor is still at the request of the first look, and no new ones pile up behind it.</summary>
        public bool StandsStill { get; private set; }

        /// <summary>The time until the last look that has found waiting messages.</summary>
        public long SeenFor => _seenAt - _beganAt;

        public void Observe(in TreeWork work, long now)
        {
            StandsStill = work.RequestsSince <= _beganAt && !(work.PileUpSince <= _beganAt);
            if (work.Backlog > 0)
                _seenAt = now;
        }

        /// <summary>Handlers that have begun after the backlog are ordinary work, for which the drain has time.</summary>
        public bool IsOver(in TreeWork work) => work.Backlog == 0 && !(work.HandlerSince <= _seenAt + HandOffLimits.Interval);
    }
}
