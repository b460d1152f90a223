namespace ActorUdp.Protocol;

/// <summary>
/// Decides when a moving actor begins no more of the requests in its stash: <b>when its jobs have further steps, and what waits
/// can't end in time.</b> The rest of the time then goes to the jobs that it has begun. Pure. Nanoseconds.
/// </summary>
/// <remarks>
/// A request that wasn't begun can be repeated safely. The estimate takes each running step to be about to end, so it errs
/// towards going on.
/// </remarks>
/// <param name="families">Looks at the actor and its descendants.</param>
/// <param name="entity">The actor.</param>
internal sealed class Intake<TActor>(Families<TActor> families, TActor entity)
    where TActor : notnull
{
    // The actors with work, each since it last had none.
    private Dictionary<TActor, Pace> _working = [];
    private int _mostWork;
    private int _begun;
    private long? _firstLookAt;
    private bool? _hadOwnWork;
    private bool _isClosed;

    /// <summary>Whether the requests in its stash must be given up now. Call it regularly.</summary>
    /// <param name="until">When the actor will be stopped.</param>
    /// <param name="now">The current time.</param>
    public bool IsClosed(long until, long now)
    {
        _firstLookAt ??= now;
        var earlier = _working;
        _working = [];
        families.Look([entity], now, (actor, load) =>
        {
            if (load.Work > 0)
                _working[actor] = earlier.TryGetValue(actor, out var pace) ? pace.With(load) : new(now, 0, load);
        });
        if (!_working.TryGetValue(entity, out var own))
            return false;
        _begun += own.Taken - earlier.GetValueOrDefault(entity).Taken;
        var hasFurtherSteps = HasFurtherSteps(own.Last);
        _isClosed |= hasFurtherSteps && TimeNeeded(own, now) > until - now;
        return _isClosed && own.Last.FirstStashed is not null;
    }

    private bool HasFurtherSteps(in ActorLoad own)
    {
        var work = _working.Values.Sum(pace => pace.Last.Work);
        _mostWork = Math.Max(_mostWork, work);
        _hadOwnWork ??= own.HasOwnWork;
        var hasNewTimer = own.HasOwnWork && _hadOwnWork == false;
        var ended = _mostWork - work;
        return _begun > ended || hasNewTimer || Descendants().Any(pace => pace.Last.Backlog > 0);
    }

    /// <summary>The time until the last job of the backlog ends.</summary>
    private double TimeNeeded(in Pace own, long now)
    {
        // After the entity's step, it takes one like those that descendants have begun since the first look.
        var laterStep = Descendants().Where(pace => pace.Since > _firstLookAt).Select(pace => pace.TimeFor(1, now))
            .Append(0).Max();
        var alone = own.TimeFor(own.Last.Backlog, now) + laterStep;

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
