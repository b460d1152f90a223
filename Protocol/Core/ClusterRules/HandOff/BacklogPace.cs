namespace ActorUdp.Protocol;

/// <summary>
/// Estimates how long actors need for the messages that wait now. Each actor has the pace that it has shown since it last had
/// none. An actor that has taken no message since then needs nothing, because more time may not help it. Pure. Nanoseconds.
/// </summary>
/// <param name="trees">Looks at the actors.</param>
internal sealed class BacklogPace<TActor>(ActorTrees<TActor> trees)
    where TActor : notnull
{
    private Dictionary<TActor, Progress> _waiting = [];

    /// <summary>The time that the slowest actor of the trees needs. Call it regularly.</summary>
    public long TimeNeeded(IEnumerable<TActor> heads, long now)
    {
        var earlier = _waiting;
        _waiting = [];
        trees.Look(heads, now, (actor, load) =>
        {
            if (load.Backlog > 0)
                _waiting[actor] = earlier.TryGetValue(actor, out var progress) ? progress.With(load) : new(now, 0, load);
        });
        return _waiting.Values.Select(progress => progress.TimeNeeded(now)).DefaultIfEmpty().Max();
    }

    private readonly record struct Progress(long Since, int Taken, ActorLoad Last)
    {
        public Progress With(in ActorLoad load) => new(Since, Taken + load.TakenSince(Last), load);

        public long TimeNeeded(long now) => Taken > 0 ? (now - Since) / Taken * Last.Backlog : 0;
    }
}
