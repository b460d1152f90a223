namespace ActorUdp.Protocol;

/// <summary>What the waiting messages of an actor tree are.</summary>
internal enum BacklogKind
{
    /// <summary>They get fewer, or are too many for the drain. Waiting can help.</summary>
    Backlog,

    /// <summary>New ones replace those that are handled, and the drain has enough time for them.</summary>
    Stream,

    /// <summary>New ones arrive faster than they are handled. Serving on would only add to what is lost.</summary>
    Overload,
}

/// <summary>
/// Tells a backlog from steady traffic. In both cases, a mailbox is never empty. So this compares, for each actor of a tree, how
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

    /// <summary>Whether an actor has processed a backlog, also if steady traffic has remained.</summary>
    public bool HasFallen { get; private set; }

    /// <summary>Call it for each actor of the tree, and then <see cref="EndLook"/>.</summary>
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
        var elapsed = now - _periodAt;
        var hasTurnedOver = elapsed <= Period && _waiting.TrueForAll(actor => actor.HasTurnedOver);
        if (elapsed < Period && !hasTurnedOver)
            return BacklogKind.Backlog;
        var falls = _waiting.Exists(actor => actor.FallsClearly);
        HasFallen |= falls;
        if (hasTurnedOver)
            return BacklogKind.Stream;

        // The period lasts until a slow actor has shown its pace.
        if (!falls && _waiting.Exists(actor => actor.IsUnchanged))
            return BacklogKind.Backlog;

        var tooLong = _waiting.FindAll(actor => !actor.FitsIntoDrain(elapsed));
        var waitingHelps = falls || tooLong.Exists(actor => !actor.Grows);
        _withoutGain = waitingHelps ? 0 : _withoutGain + 1;
        BeginPeriod(now);
        if (_withoutGain < PeriodsWithoutGain)
            return BacklogKind.Backlog;
        return tooLong.Count == 0 ? BacklogKind.Stream : BacklogKind.Overload;
    }

    private void BeginPeriod(long now)
    {
        _periodAt = now;
        foreach (var actor in _actors.Values)
            actor.BeginPeriod();
    }

    /// <summary>The waiting messages of one actor in the current period.</summary>
    private sealed class Progress(ActorLoad first, int atStart)
    {
        // Steady traffic varies a little. So a backlog only falls clearly if it loses one for so many messages that the actor
        // takes.
        private const int TakenForEachGain = 8;

        private ActorLoad _last = first;
        private int _atStart = atStart;
        private int _peak;
        private int _taken;

        /// <summary>
        /// Whether it has taken as many messages as have ever waited. Those that wait now have arrived meanwhile.
        /// </summary>
        public bool HasTurnedOver => _taken >= _peak;

        /// <summary>Whether it is working a backlog off.</summary>
        public bool FallsClearly => Fall > 0 && Fall * TakenForEachGain >= _taken;

        public bool Grows => Fall < 0;

        public bool IsUnchanged => _taken == 0 && Fall == 0;

        private long Fall => _atStart - _last.Backlog;

        /// <summary>Whether the drain would be long enough for its messages, at its pace in this period.</summary>
        public bool FitsIntoDrain(long elapsed) => (double)(_peak + 1) * elapsed <= (double)_taken * HandOffLimits.SingletonClose;

        public void Observe(in ActorLoad load)
        {
            _taken += load.TakenSince(_last);
            _peak = Math.Max(_peak, load.Backlog);
            _last = load;
        }

        public void BeginPeriod()
        {
            _atStart = _last.Backlog;
            _peak = _last.Backlog;
            _taken = 0;
        }
    }
}
