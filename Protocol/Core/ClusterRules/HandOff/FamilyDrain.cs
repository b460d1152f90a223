namespace ActorUdp.Protocol;

/// <summary>The work of an actor at one moment.</summary>
/// <param name="Turns">How many messages it has begun so far.</param>
/// <param name="IsRunning">Whether a handler runs, awaits, or is about to run.</param>
/// <param name="Queued">The messages in its mailbox.</param>
/// <param name="Kept">The messages in its stashes, and the events that its journal hasn't confirmed.</param>
/// <param name="HasOwnWork">Whether a timer, or a message to itself, will follow. The counts leave that out.</param>
/// <param name="IsOwn">Whether it has sent its latest message to itself.</param>
/// <param name="IsWrapper">Whether it only passes messages on, so that its children count as entities.</param>
/// <param name="IsRecovering">Whether it reads its journal. That counts as progress, and has a timeout of its own.</param>
internal readonly record struct ActorLoad(
    int Turns, bool IsRunning = false, int Queued = 0, int Kept = 0, bool HasOwnWork = false, bool IsOwn = false,
    bool IsWrapper = false, bool IsRecovering = false)
{
    public int Work => Queued + Kept + (IsRunning ? 1 : 0);
}

/// <summary>
/// Decides when entities or singletons may be stopped, together with their descendants. A member with waiting messages, and an
/// entity in a handler, have <see cref="HandOffWait.Drain"/>'s time since the last progress. All other work has half a second.
/// Progress means that such a member has less work than at any time since its peak, so a loop makes none. Pure.
/// </summary>
/// <param name="childrenOf">The children of an actor.</param>
/// <param name="loadOf">Looks at an actor, which may be running on another thread.</param>
/// <param name="since">When the requests ended.</param>
internal sealed class FamilyDrain<TActor>(
    Func<TActor, IEnumerable<TActor>> childrenOf, Func<TActor, ActorLoad> loadOf, MonotonicNanos since)
    where TActor : notnull
{
    private const long ShortTime = MonotonicNanos.PerSecond / 2;

    private readonly Dictionary<TActor, (int Most, int Least, bool HadMessages)> _seen = [];
    private long _progressAt = since.Value;

    /// <summary>Whether an actor may need more than the short time.</summary>
    public Func<TActor, bool> NeedsPatience { get; set; } = _ => true;

    /// <summary>Whether a member still had messages at the last look.</summary>
    public bool HasMessages { get; private set; }

    /// <param name="entities">The heads of the family.</param>
    /// <param name="now">The current time.</param>
    /// <param name="hinderedAt">The last time at which the family couldn't make progress, for a reason that ends.</param>
    public bool IsOver(IEnumerable<TActor> entities, MonotonicNanos now, long hinderedAt = long.MinValue)
    {
        HasMessages = false;
        var members = entities.SelectMany(entity => Observe(entity, isEntity: true, now.Value)).ToList();

        // A second look, because a child may have answered its parent during the first.
        if (members.TrueForAll(one => one.Load is { Work: 0, HasOwnWork: false } && loadOf(one.Actor) == one.Load))
        {
            _progressAt = now.Value;
            return true;
        }
        return HasMessages
            ? now.Value - Math.Max(_progressAt, hinderedAt) >= HandOffWait.Drain.Limit()
            : now.Value - _progressAt >= ShortTime;
    }

    private IEnumerable<(TActor Actor, ActorLoad Load)> Observe(TActor actor, bool isEntity, long now)
    {
        var (load, seen) = (loadOf(actor), _seen.GetValueOrDefault(actor));

        // Children that only answer their own timers keep becoming idle.
        var hasRequests = isEntity || seen.HadMessages;
        var hasAdvanced = hasRequests && load.Work < seen.Least;
        if (load.Work > seen.Most)
            (seen.Most, seen.Least) = (load.Work, load.Work);
        else if (hasAdvanced || (load.IsRecovering && load.Kept > 0))
            (seen.Least, _progressAt) = (load.Work, now);

        // The last message of a backlog counts like the others.
        var waits = load.Queued + load.Kept > 0;
        _seen[actor] = seen = seen with { HadMessages = seen.HadMessages || waits };
        HasMessages |= (waits || (load is { IsRunning: true, IsOwn: false } && (isEntity || seen.HadMessages)))
            && NeedsPatience(actor);
        return childrenOf(actor).SelectMany(child => Observe(child, isEntity && load.IsWrapper, now)).Prepend((actor, load));
    }
}
