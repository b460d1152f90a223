namespace ActorUdp.Protocol;

/// <summary>Finds actors that have been in the same handler for half a second. Pure.</summary>
/// <param name="loadOf">Looks at an actor.</param>
internal sealed class LongAwaits<TActor>(Func<TActor, ActorLoad> loadOf)
    where TActor : notnull
{
    private const long Limit = MonotonicNanos.PerSecond / 2;

    private readonly Dictionary<TActor, (int Turns, long Since)> _seen = [];

    public bool Any(IEnumerable<TActor> actors, MonotonicNanos now)
    {
        var isFound = false;
        foreach (var actor in actors)
        {
            var load = loadOf(actor);
            if (!_seen.TryGetValue(actor, out var last) || last.Turns != load.Turns || !load.IsRunning)
                _seen[actor] = last = (load.Turns, now.Value);
            isFound |= now.Value - last.Since >= Limit;
        }
        return isFound;
    }
}
