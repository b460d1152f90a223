namespace ActorUdp.Protocol;

/// <summary>The work of an actor at one moment.</summary>
/// <param name="Turns">How many messages it has begun so far.</param>
/// <param name="IsRunning">Whether a handler runs, awaits, or is about to run.</param>
/// <param name="Queued">The messages in its mailbox.</param>
/// <param name="Stashed">The messages in its stashes.</param>
/// <param name="Writes">The events that its journal hasn't confirmed.</param>
/// <param name="HasTimer">Whether it has a timer that doesn't repeat.</param>
/// <param name="IsOwn">Whether it has sent its latest message to itself.</param>
internal readonly record struct ActorLoad(
    int Turns, bool IsRunning = false, int Queued = 0, int Stashed = 0, int Writes = 0, bool HasTimer = false, bool IsOwn = false)
{
    public int Work => Queued + Stashed + Writes;
}

/// <summary>
/// Decides when entities or singletons that get no more requests may be stopped: when each has once been idle together with all
/// its descendants. Work that an actor keeps giving itself doesn't count. Pure.
/// </summary>
/// <typeparam name="TActor">A reference to an actor.</typeparam>
/// <param name="childrenOf">The children of an actor.</param>
/// <param name="loadOf">Looks at an actor, which may be running on another thread.</param>
/// <param name="since">When the requests ended.</param>
internal sealed class ActorDrain<TActor>(
    Func<TActor, IEnumerable<TActor>> childrenOf, Func<TActor, ActorLoad> loadOf, MonotonicNanos since)
    where TActor : notnull
{
    // How long an actor's own messages and timers may still belong to a request.
    private const long Grace = MonotonicNanos.PerSecond / 2;

    // The messages beyond its backlog that show a loop. A journal sends two for each write, and a request may need several.
    private const int LoopTurns = 2, LoopTurnsOfWriter = 10;

    // Many children with timers are never idle together. It suffices that none is busy twice in a row, for so many polls.
    private const int CalmPolls = 5;

    // Timers and replies may keep them busy later, but those aren't requests.
    private readonly HashSet<TActor> _done = [];
    private readonly Dictionary<TActor, History> _histories = [];
    private long _keptAt = since.Value;
    private long _pausedAt = since.Value;
    private int _kept = int.MaxValue;

    /// <summary>The actors that hadn't finished at the last <see cref="Poll"/>.</summary>
    public List<TActor> Busy { get; } = [];

    /// <summary>Whether an actor waits for an answer that can only come after this drain.</summary>
    public Func<TActor, bool> IsBlocked { get; init; } = _ => false;

    /// <summary>The actors can't make progress now for a reason that will end, so the time doesn't count against them.</summary>
    public void Pause(MonotonicNanos now) => _pausedAt = now.Value;

    /// <summary>Returns whether the wait is over. It has reached a limit if actors are busy, or messages are kept.</summary>
    /// <param name="actors">The entities or singletons.</param>
    /// <param name="kept">How many messages their parent hasn't passed on yet.</param>
    /// <param name="now">The current time.</param>
    public bool Poll(IEnumerable<TActor> actors, int kept, MonotonicNanos now)
    {
        if (kept < _kept)
            (_kept, _keptAt) = (kept, now.Value);
        if (kept > 0)
            _done.Clear();
        Busy.Clear();
        var waits = kept > 0 && now.Value - _keptAt < HandOffWait.Drain.Limit();
        foreach (var actor in actors.Where(actor => !_done.Contains(actor)))
            waits |= Examine(actor, mayFinish: kept == 0, now.Value);
        return !waits || now.Value - since.Value >= HandOffLimits.LongestDrain;
    }

    /// <returns>Whether to wait for it.</returns>
    private bool Examine(TActor root, bool mayFinish, long now)
    {
        var family = FamilyOf(root).Select(actor => (Actor: actor, History: Observe(actor, now))).ToArray();
        var own = family[0].History;
        own.OnFamily(family.Sum(one => one.History.Load.Work), family.All(one => one.History.IsCalm), now);

        // A second look, because a child may have answered its parent during the first.
        if (family.All(one => one.History.Loops || (one.History.BusyPolls == 0 && loadOf(one.Actor) == one.History.Load))
            || (own.CalmPolls >= CalmPolls && now - since.Value >= Grace))
        {
            if (mayFinish)
                _done.Add(root);
            return false;
        }
        Busy.Add(root);
        var onlyWaits = family.All(one => one.History.Load is { IsRunning: false, Writes: 0 });
        var patience = onlyWaits && IsBlocked(root) ? HandOffLimits.Blocked : HandOffWait.Drain.Limit();
        return now - Math.Max(own.ProgressAt, _pausedAt) < patience;
    }

    private IEnumerable<TActor> FamilyOf(TActor actor) => childrenOf(actor).SelectMany(FamilyOf).Prepend(actor);

    private History Observe(TActor actor, long now)
    {
        if (!_histories.TryGetValue(actor, out var history))
            _histories[actor] = history = new(now);
        history.Add(loadOf(actor), now);
        return history;
    }

    private sealed class History(long first)
    {
        private long _turnAt = first;
        private (long At, ActorLoad Load) _busySince;
        private (int Most, int Least) _work;
        private bool _writes;

        public ActorLoad Load { get; private set; }

        public int BusyPolls { get; private set; }

        /// <summary>Whether it has finished its backlog, and is still never idle.</summary>
        public bool Loops { get; private set; }

        public bool IsCalm => Loops || (BusyPolls < 2 && Load.Stashed + Load.Writes == 0);

        public int CalmPolls { get; private set; }

        /// <summary>When its family last had less work than at any time since its peak.</summary>
        public long ProgressAt { get; private set; } = first;

        public void Add(ActorLoad load, long now)
        {
            if (load.Turns != Load.Turns || load.IsRunning)
                _turnAt = now;
            _writes |= load.Writes > 0;

            // A loop has one message and one write open. Anything more is a new backlog.
            if (BusyPolls == 0 || load.Stashed > 0 || load.Writes > 1 || load.Queued > _busySince.Load.Queued + 2)
                _busySince = (now, load);
            BusyPolls = load.IsRunning || load.Work > 0 || (load.HasTimer && now - _turnAt < Grace) ? BusyPolls + 1 : 0;
            Loops = BusyPolls > 0 && now - _busySince.At >= Grace
                && (load is { IsOwn: true, Work: 0 }
                    || load.Turns - _busySince.Load.Turns >= _busySince.Load.Work + (_writes ? LoopTurnsOfWriter : LoopTurns));
            Load = load;
        }

        public void OnFamily(int work, bool isCalm, long now)
        {
            CalmPolls = isCalm ? CalmPolls + 1 : 0;
            if (work > _work.Most)
                _work = (work, work);
            else if (work < _work.Least)
                (_work.Least, ProgressAt) = (work, now);
        }
    }
}
