namespace ActorUdp.Protocol;

/// <summary>
/// Decides which further jobs a moving actor begins. <b>It closes when its jobs have further steps, and what waits can't end in
/// time.</b> The rest of the time then goes to the jobs that it has begun. Pure. Nanoseconds.
/// </summary>
/// <remarks>
/// A request that wasn't begun can be repeated safely. The estimate takes each running step to be about to end, so it errs
/// towards going on. It knows nothing about a step that has never ended, so the actor pauses while such steps pile up.
/// </remarks>
/// <param name="trees">Looks at the actor and its descendants.</param>
/// <param name="entity">The actor.</param>
internal sealed class Intake<TActor>(ActorTrees<TActor> trees, TActor entity)
    where TActor : notnull
{
    // The actors with work, each since it last had none.
    private Dictionary<TActor, Pace> _working = [];
    private int _mostWork;
    private int _begun;
    private long? _firstLookAt;
    private long _lookedAt;
    private bool? _hadOwnWork;
    private bool _isClosed;

    // These are about later steps, those of the descendants.
    private int? _allowedSteps;
    private double _longestStep;
    private bool _hasStepEnded;

    /// <summary>Whether the requests in its stash must be given up now.</summary>
    public bool DropsStash { get; private set; }

    /// <summary>
    /// Whether further steps were seen outside its own messages: at a descendant, or in a timer. If not, what looks like steps
    /// may be the answers about its snapshots. Only the actor's own thread can tell that.
    /// </summary>
    public bool HasStepsElsewhere { get; private set; }

    /// <summary>Whether it must not go on after its present write.</summary>
    public bool Pauses { get; private set; }

    /// <summary>Decides again. Call it regularly.</summary>
    /// <param name="until">When the actor will be stopped.</param>
    /// <param name="isPaused">Whether it really pauses.</param>
    /// <param name="now">The current time.</param>
    public void Look(long until, bool isPaused, long now)
    {
        Measure(isPaused, now);
        var openSteps = Descendants().Sum(pace => pace.Last.Work);
        _allowedSteps ??= openSteps;
        if (!_working.TryGetValue(entity, out var own))
        {
            DropsStash = false;
            Pauses = false;
            return;
        }

        var hasFurtherSteps = HasFurtherSteps(own.Last);
        if (!_isClosed && hasFurtherSteps && TimeNeeded(own, now) > until - now)
        {
            _isClosed = true;

            // The job whose write is on its way has begun, too.
            _allowedSteps = openSteps + 1;
        }
        DropsStash = _isClosed && own.Last.FirstStashed is not null;
        Pauses = MustPause(own.Last, piledUp: openSteps - _allowedSteps.Value);
    }

    private void Measure(bool isPaused, long now)
    {
        _firstLookAt ??= now;
        var earlier = _working;
        _working = [];
        trees.Look([entity], now, (actor, load) =>
        {
            var mayBeginJobs = load.HasOwnWork && actor.Equals(entity);
            if (load.Work > 0 || mayBeginJobs)
                _working[actor] = earlier.TryGetValue(actor, out var pace) ? pace.With(load) : new(now, 0, load);
        });

        // A pause says nothing about the actor's pace.
        if (isPaused && earlier.TryGetValue(entity, out var before))
            _working[entity] = before with { Since = before.Since + now - _lookedAt };
        _lookedAt = now;

        if (_working.TryGetValue(entity, out var own))
            _begun += own.Taken - earlier.GetValueOrDefault(entity).Taken;
        _hasStepEnded |= earlier.Any(one => !one.Key.Equals(entity) && HasGoneOn(one.Key, one.Value));

        // Only steps that have begun since the first look are known to belong to a job.
        var newSteps = Descendants().Where(pace => pace.Since > _firstLookAt);
        _longestStep = newSteps.Select(pace => pace.TimeFor(1, now)).Append(_longestStep).Max();
    }

    private bool HasGoneOn(TActor actor, in Pace earlier) =>
        !_working.TryGetValue(actor, out var pace) || pace.Taken > earlier.Taken;

    private bool MustPause(in ActorLoad own, int piledUp)
    {
        if (piledUp <= 0)
            return false;

        // Without its stash, an actor can still take jobs from its own fields.
        if (_isClosed)
            return true;

        // Steady traffic only leaves a request or two in the stash. A pause would risk more than it can prevent.
        var waiting = own.Kept - 1;
        return !_hasStepEnded && waiting > piledUp;
    }

    private bool HasFurtherSteps(in ActorLoad own)
    {
        var work = _working.Values.Sum(pace => pace.Last.Work);
        _mostWork = Math.Max(_mostWork, work);
        _hadOwnWork ??= own.HasOwnWork;
        var hasNewTimer = own.HasOwnWork && _hadOwnWork == false;
        HasStepsElsewhere |= hasNewTimer || Descendants().Any();
        var ended = _mostWork - work;
        return _begun > ended || hasNewTimer || Descendants().Any(pace => pace.Last.Backlog > 0);
    }

    /// <summary>The time until the last job of the backlog ends.</summary>
    private double TimeNeeded(in Pace own, long now)
    {
        var alone = own.TimeFor(own.Last.Backlog, now) + _longestStep;

        // A descendant at which jobs wait also gets its share of those that follow.
        var share = (double)own.Last.Backlog / Math.Max(1, _working.Count - 1);
        var queues = Descendants().Where(pace => pace.Last.Backlog > 0);
        return queues.Select(pace => pace.TimeFor(pace.Last.Backlog + share, now)).Append(alone).Max();
    }

    private IEnumerable<Pace> Descendants() => _working.Where(one => !one.Key.Equals(entity)).Select(one => one.Value);

    private readonly record struct Pace(long Since, int Taken, ActorLoad Last)
    {
        // A quick actor takes several messages from its stash between two looks.
        public Pace With(in ActorLoad load) => new(Since, Taken + Math.Max(load.TakenSince(Last), Last.Work - load.Work), load);

        public double TimeFor(double messages, long now) => messages * (now - Since) / (Taken + 1);
    }
}
