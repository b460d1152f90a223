using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace ActorUdp.Protocol;

/// <summary>The work of an actor at one moment.</summary>
/// <param name="Turns">How many messages it has begun so far.</param>
/// <param name="IsRunning">Whether a handler runs, awaits, or is about to run.</param>
/// <param name="Queued">The messages in its mailbox.</param>
/// <param name="Kept">The messages in its stashes, and the events that its journal hasn't confirmed.</param>
/// <param name="HasOwnWork">Whether a timer, or a message to itself, will follow. The counts leave that out.</param>
/// <param name="IsOwn">Whether it has sent its latest message to itself.</param>
/// <param name="IsWrapper">Whether it only passes messages on, so that its children count as entities.</param>
/// <param name="IsRecovering">Whether it reads its journal. That has a timeout of its own.</param>
/// <param name="StopsInOrder">
/// Whether it is neither persistent nor a parent, so that a stop message waits behind its work.
/// </param>
/// <param name="MayBeTimer">Whether it has timers, and its latest message had no sender, like theirs.</param>
internal readonly record struct ActorLoad(
    int Turns, bool IsRunning = false, int Queued = 0, int Kept = 0, bool HasOwnWork = false, bool IsOwn = false,
    bool IsWrapper = false, bool IsRecovering = false, bool StopsInOrder = false, bool MayBeTimer = false)
{
    /// <summary>The oldest message in its stash; null if that is empty.</summary>
    public StashedMessage? FirstStashed { get; init; }

    /// <summary>How many messages wait.</summary>
    public int Backlog => Queued + Kept;

    public int Work => Backlog + (IsRunning ? 1 : 0);

    /// <summary>How many waiting messages it has taken since an earlier look, at least.</summary>
    public int TakenSince(in ActorLoad earlier)
    {
        if (earlier.FirstStashed is null && FirstStashed is null)
            return Turns - earlier.Turns;

        // An actor may handle many replies while a request stays in its stash.
        return earlier.FirstStashed == FirstStashed ? 0 : 1;
    }
}

/// <summary>Tells one message from the next. It compares references, because <c>Equals</c> is code of the application.</summary>
internal readonly record struct StashedMessage(object? Message, object? Sender)
{
    public bool Equals(StashedMessage other) => ReferenceEquals(Message, other.Message) && ReferenceEquals(Sender, other.Sender);

    public override int GetHashCode() => RuntimeHelpers.GetHashCode(Message);
}

/// <summary>What entities or singletons have left to do, together with their descendants.</summary>
/// <param name="Backlog">How many messages wait.</param>
/// <param name="HandlerSince">When the oldest running handler of a request was first seen; null: none runs.</param>
/// <param name="RequestsSince">
/// Since when an actor has been at a request that a stop message would overtake; the earliest.
/// </param>
/// <param name="IsBusy">Whether there is any work, also that of timers and loops.</param>
internal readonly record struct TreeWork(int Backlog, long? HandlerSince, long? RequestsSince, bool IsBusy)
{
    /// <summary>Whether a stop message would overtake a request.</summary>
    public bool HasRequests => RequestsSince is not null;

    /// <summary>Since when an actor has been at a message behind which new ones have arrived; the earliest.</summary>
    public long? PileUpSince { get; init; }
}

/// <summary>
/// Looks at actors and their descendants. An actor that hasn't begun a message for <see cref="HandOffLimits.Close"/> is stuck,
/// for example in a long poll, and its work no longer counts. Pure, and thread-safe. Nanoseconds.
/// </summary>
/// <param name="childrenOf">The children of an actor.</param>
/// <param name="loadOf">Looks at an actor, which may be running on another thread.</param>
internal sealed class ActorTrees<TActor>(Func<TActor, IEnumerable<TActor>> childrenOf, Func<TActor, ActorLoad> loadOf)
    where TActor : notnull
{
    // When each actor with work was first seen in its present state.
    private readonly ConcurrentDictionary<TActor, Sighting> _seen = [];

    /// <param name="heads">The entities or singletons.</param>
    /// <param name="now">The current time.</param>
    /// <param name="observe">Gets each actor whose work counts.</param>
    public TreeWork Look(IEnumerable<TActor> heads, long now, Action<TActor, ActorLoad>? observe = null)
    {
        var members = heads.SelectMany(head => FamilyOf(head, isHead: true, isEntity: true)).ToList();
        var work = default(TreeWork);
        foreach (var (actor, isHead, _, load) in members)
        {
            var first = FirstSighting(actor, load, now);
            if (now - first.At >= HandOffLimits.Close && !load.IsRecovering)
                continue;
            work = Add(work, load, isHead, first);
            observe?.Invoke(actor, load);
        }

        // A second look, because a child may have answered its parent during the first.
        if (!work.HasRequests && members.Exists(IsHidden))
            return work with { RequestsSince = now, IsBusy = true };
        return work;
    }

    private static TreeWork Add(TreeWork work, in ActorLoad load, bool isHead, in Sighting first)
    {
        var backlog = load.Backlog;
        var isHandling = load is { IsRunning: true, IsOwn: false };
        var hasRequests = (backlog > 0 || isHandling) && CanBeOvertaken(load, isHead);
        return new(
            work.Backlog + backlog,
            isHandling ? Earliest(work.HandlerSince, first.At) : work.HandlerSince,
            hasRequests ? Earliest(work.RequestsSince, first.At) : work.RequestsSince,
            work.IsBusy || load.Work > 0 || load.HasOwnWork)
        {
            PileUpSince = backlog > first.Backlog ? Earliest(work.PileUpSince, first.At) : work.PileUpSince,
        };
    }

    private static long Earliest(long? soFar, long time) => Math.Min(soFar ?? time, time);

    private static bool CanBeOvertaken(in ActorLoad load, bool isHead) => !isHead || !load.StopsInOrder || load.Kept > 0;

    /// <summary>Whether an actor has got a request since the first look.</summary>
    private bool IsHidden(Member member)
    {
        var second = LoadOf(member.Actor, member.IsEntity);
        var hasBegun = second.Turns != member.Load.Turns && !second.IsOwn;
        return (hasBegun || second.Queued > member.Load.Queued) && CanBeOvertaken(second, member.IsHead);
    }

    private IEnumerable<Member> FamilyOf(TActor actor, bool isHead, bool isEntity)
    {
        var load = LoadOf(actor, isEntity);
        return childrenOf(actor)
            .SelectMany(child => FamilyOf(child, isHead: false, isEntity && load.IsWrapper))
            .Prepend(new(actor, isHead, isEntity, load));
    }

    // An entity's requests may have no sender either, but those of a child come from its parent.
    private ActorLoad LoadOf(TActor actor, bool isEntity)
    {
        var load = loadOf(actor);
        return load.MayBeTimer && !isEntity ? load with { IsOwn = true } : load;
    }

    private Sighting FirstSighting(TActor actor, in ActorLoad load, long now)
    {
        var present = new Sighting(load.Turns, load.IsRunning, load.Backlog, now);
        if (load.Work == 0)
        {
            _seen.TryRemove(actor, out _);
            return present;
        }
        if (!_seen.TryGetValue(actor, out var seen) || seen.Turns != load.Turns || seen.IsRunning != load.IsRunning)
            _seen[actor] = seen = present;
        return seen;
    }

    private readonly record struct Sighting(int Turns, bool IsRunning, int Backlog, long At);

    private readonly record struct Member(TActor Actor, bool IsHead, bool IsEntity, ActorLoad Load);
}
