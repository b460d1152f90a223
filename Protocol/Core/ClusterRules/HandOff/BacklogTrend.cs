namespace ActorUdp.Protocol;

/// <summary>What the waiting messages of a family are.</summary>
internal enum BacklogKind
{
    /// <summary>They may get fewer, so waiting can help.</summary>
    Backlog,

    /// <summary>Each has only waited for a moment, so the drain has enough time for them.</summary>
    Stream,

    /// <summary>New ones arrive as fast as they are handled, or faster. Waiting doesn't help.</summary>
    Endless,
}

/// <summary>
/// Tells a backlog from a steady stream. In both cases, a mailbox is never empty. So this compares, for each actor of a family, how
/// many messages it takes in a period with how many wait. Pure. Nanoseconds.
/// </summary>
/// <param name="beganAt">The time of the first look.</param>
internal sealed class BacklogTrend<TActor>(long beganAt)
    where TActor : notnull
{
    private const long Period = MonotonicNanos.PerSecond;

    // In one period, a parent may just have passed its backlog to a child.
    private const int PeriodsWithoutGain = 2;

    private readonly Dictionary<TActor, Progress> _actors = [];

    // Those with waiting messages, in the current look.
    private readonly List<Progress> _waiting = [];
    private long _periodAt = beganAt;
    private bool _isFirstLook = true;
    private int _withoutGain;

    /// <summary>Call it for each actor of the family, and then <see cref="EndLook"/>.</summary>
    public void Observe(TActor actor, ActorLoad load)
    {
        if (!_actors.TryGetValue(actor, out var progress))
        {
            if (load.Backlog == 0)
                return;
            _actors[actor] = progress = new(load, atStart: _isFirstLook ? load.Backlog : 0);
        }
        progress.Observe(load);
        if (load.Backlog > 0)
            _waiting.Add(progress);
    }

    public BacklogKind EndLook(long now)
    {
        var kind = _waiting.Count == 0 ? BacklogKind.Backlog : Judge(now);
        _waiting.Clear();
        _isFirstLook = false;
        return kind;
    }

    private BacklogKind Judge(long now)
    {
        if (now - _periodAt <= Period && _waiting.TrueForAll(actor => actor.HasTurnedOver))
            return BacklogKind.Stream;
        if (now - _periodAt < Period)
            return BacklogKind.Backlog;

        // The period lasts until a slow actor has shown its pace.
        var gains = _waiting.Exists(actor => actor.Gains);
        if (!gains && _waiting.Exists(actor => actor.IsUnchanged))
            return BacklogKind.Backlog;
        _withoutGain = gains ? 0 : _withoutGain + 1;
        _periodAt = now;
        foreach (var actor in _actors.Values)
            actor.BeginPeriod();
        return _withoutGain >= PeriodsWithoutGain ? BacklogKind.Endless : BacklogKind.Backlog;
    }

    /// <summary>The waiting messages of one actor in the current period.</summary>
    private sealed class Progress(ActorLoad first, int atStart)
    {
        // A stream varies a little. So a backlog only falls clearly if it loses one for so many messages that the actor takes.
        private const int TakenForEachGain = 8;

        // What an actor takes in so many periods fits into the drain.
        private const int PeriodsOfDrain = (int)(HandOffLimits.SingletonClose / Period);

        private ActorLoad _last = first;
        private int _atStart = atStart;
        private int _lowest = first.Backlog;
        private bool _hasNewLow;
        private int _peak;
        private int _taken;

        /// <summary>Whether it has taken as many messages as have ever waited. Those that wait now have arrived meanwhile.</summary>
        public bool HasTurnedOver => _taken >= _peak;

        /// <summary>Whether it is working a backlog off. A slow gain only counts while the rest is too long for the drain.</summary>
        public bool Gains => FallsClearly || (_hasNewLow && _peak > (long)PeriodsOfDrain * _taken);

        public bool IsUnchanged => _taken == 0 && Fall == 0;

        private long Fall => _atStart - _last.Backlog;

        private bool FallsClearly => Fall > 0 && Fall * TakenForEachGain >= _taken;

        public void Observe(in ActorLoad load)
        {
            _taken += TakenSince(_last, load);
            _peak = Math.Max(_peak, load.Backlog);
            _hasNewLow |= load.Backlog < _lowest;
            _lowest = Math.Min(_lowest, load.Backlog);
            _last = load;
        }

        public void BeginPeriod()
        {
            _atStart = _last.Backlog;
            _peak = _last.Backlog;
            _taken = 0;
            _hasNewLow = false;
        }

        private static int TakenSince(in ActorLoad earlier, in ActorLoad load)
        {
            if (earlier.FirstStashed is null && load.FirstStashed is null)
                return load.Turns - earlier.Turns;

            // An actor may handle many replies while a request stays in its stash.
            return earlier.FirstStashed == load.FirstStashed ? 0 : 1;
        }
    }
}
