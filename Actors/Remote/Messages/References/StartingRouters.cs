using System.Collections.Concurrent;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The routers that have deployed routees, but can't be found by their path yet. Akka starts a router before it adds it to the
/// children of its parent. A routee's node watches the router at once, and stops the routee if it doesn't exist. Thread-safe.
/// </summary>
internal sealed class StartingRouters
{
    // By their UID. Nothing says when a start has ended, so the next one removes the entry.
    private readonly ConcurrentDictionary<long, WeakReference<ActorRefWithCell>> _routers = new();

    /// <summary>An actor is about to deploy a child at another node.</summary>
    public void OnDeploying(IInternalActorRef parent)
    {
        if (parent is not ActorRefWithCell router || !IsStarting(router))
            return;
        foreach (var (uid, known) in _routers)
        {
            if (StillStarting(known) is null)
                _routers.TryRemove(new(uid, known));
        }
        _routers[router.Path.Uid] = new(router);
    }

    /// <summary>Call it before Akka is asked, because the start may end in between.</summary>
    /// <returns>Null if no such router starts.</returns>
    public IInternalActorRef? Find(ActorPath path)
    {
        if (!_routers.TryGetValue(path.Uid, out var known) || StillStarting(known) is not { } router)
            return null;
        return router.Path.Elements.SequenceEqual(path.Elements) ? router : null;
    }

    private static ActorRefWithCell? StillStarting(WeakReference<ActorRefWithCell> known) =>
        known.TryGetTarget(out var router) && IsStarting(router) ? router : null;

    // A router may be the routee of another one that starts.
    private static bool IsStarting(ActorRefWithCell actor)
    {
        if (actor.Path.Depth == 0 || actor.Parent is not ActorRefWithCell parent)
            return false;
        parent.Underlying.ChildrenContainer.TryGetByName(actor.Path.Name, out var child);
        return child is ChildNameReserved || IsStarting(parent);
    }
}
