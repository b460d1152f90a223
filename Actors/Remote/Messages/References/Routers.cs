using Akka.Routing;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Recognizes the references that a router creates for its routees. A router has no mailbox for the application's messages, so
/// only the recipient shows that one has passed a router. Thread-safe.
/// </summary>
internal static class Routers
{
    [ThreadStatic]
    private static int _starting;

    /// <summary>Marks this thread while it creates an actor, if that is a router.</summary>
    public static Start Starting(Props props) => new(IsRouter(props) ? 1 : 0);

    /// <summary>Whether a reference that this thread creates now is for a routee.</summary>
    /// <param name="path">Its path.</param>
    /// <param name="parent">The parent of an actor that this node deploys; otherwise null.</param>
    public static bool IsRoutee(ActorPath path, IInternalActorRef? parent)
    {
        // A pool deploys its routees as its children.
        if (parent is ActorRefWithCell pool)
            return IsRouter(pool.Underlying.Props);

        // A group has a selection for each one, with an anchor of its own.
        return path is RootActorPath && IsRouterSelecting();
    }

    private static bool IsRouterSelecting()
    {
        if (_starting > 0)
            return true;
        if (InternalCurrentActorCellKeeper.Current is not { } cell)
            return false;

        // A guardian starts its children later, on its own thread. A router of a cluster adds routees when members join.
        var isGuardian = cell.Self.Path.Depth == 1;
        return isGuardian || IsRouter(cell.Props);
    }

    private static bool IsRouter(Props props) => props.RouterConfig is not (null or NoRouter);

    /// <summary>Disposing removes the mark.</summary>
    public readonly ref struct Start
    {
        private readonly int _routers;

        public Start(int routers)
        {
            _routers = routers;
            _starting += routers;
        }

        public void Dispose() => _starting -= _routers;
    }
}
