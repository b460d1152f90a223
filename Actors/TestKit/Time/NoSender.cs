using Akka.Actor.Internal;

namespace ActorUdp.TestKit.Time;

/// <summary>
/// Hides the current actor of this thread, until it is disposed. Akka's TestKit leaves its test actor on the threads of the pool.
/// It would become the sender of a node's messages, depending on which thread runs the node.
/// </summary>
internal readonly struct NoSender : IDisposable
{
    private readonly ActorCell? _outer;

    public NoSender()
    {
        _outer = InternalCurrentActorCellKeeper.Current;
        InternalCurrentActorCellKeeper.Current = null;
    }

    public void Dispose() => InternalCurrentActorCellKeeper.Current = _outer;
}
