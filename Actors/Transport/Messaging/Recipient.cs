using System.Diagnostics;
using System.Runtime.CompilerServices;
using ActorUdp.Endpoints;
using Akka.Dispatch.MessageQueues;

namespace ActorUdp.Messaging;

/// <summary>The actor or handler of a registered name. Immutable except for its revocation.</summary>
internal sealed class Recipient
{
    // One for each dispatcher, so that messages to an actor with several names stay in order.
    private static readonly ConditionalWeakTable<MessageDispatcher, OrderedCalls?> _entrances = [];

    private volatile bool _isRevoked;
    private MessageDispatcher? _ordinary;

    public Recipient(IActorRef actor) => Actor = actor;

    public Recipient(PayloadBatchHandler handler) => Handler = handler;

    public Recipient(PayloadHandler handler)
        : this(batch => HandleEach(batch, handler))
    {
    }

    public IActorRef? Actor { get; }

    /// <summary>For caches, which must not keep this object after its revocation.</summary>
    public WeakReference<Recipient> Handle => field ??= new(this);

    /// <summary>
    /// Whether a message for the actor is only added to a queue. Otherwise, code of the application may run on the thread that
    /// sends it: the comparer of a priority mailbox, or a subscriber for dead letters if the actor has stopped.
    /// </summary>
    public bool IsOrdinary =>
        Actor is ActorRefWithCell { Underlying: ActorCell { Mailbox.MessageQueue: var queue } cell }
        && cell.GetType() == typeof(ActorCell)
        && ((queue as IWrappedQueue)?.Inner ?? queue).GetType() is var type
        && (type == typeof(UnboundedMessageQueue) || type == typeof(UnboundedDequeMessageQueue))
        && (ReferenceEquals(cell.Dispatcher, _ordinary) || TryRemember(cell.Dispatcher));

    /// <summary>
    /// Passes messages to an actor whose dispatcher could keep the receiver's thread for a long time; null for other actors.
    /// A bounded mailbox gets none, because it must slow the receiver down.
    /// </summary>
    public OrderedCalls? Entrance =>
        Actor is ActorRefWithCell { Underlying: ActorCell { Mailbox.MessageQueue: not IBoundedMessageQueueSemantics } cell }
            ? _entrances.GetValue(cell.Dispatcher, static dispatcher =>
                OrdinaryDispatcher.KeepsCallers(dispatcher) ? new(work => DeliveryExecutor.Enter(dispatcher, work)) : null)
            : null;

    public PayloadBatchHandler? Handler { get; }

    /// <summary>
    /// Whether the handler gets one message at a time, because it may call <see cref="MessageDecoder.TryPostpone"/>.
    /// </summary>
    public bool MayPostpone { get; init; }

    /// <summary>Whether it receives the answers to streams, which arrive as long as one is sent.</summary>
    public bool IsOfStreams { get; init; }

    /// <summary>
    /// Whether the name now has another recipient or none. Callers that cached this object must look the name up again.
    /// Thread-safe.
    /// </summary>
    public bool IsRevoked => _isRevoked;

    public void Revoke() => _isRevoked = true;

    private bool TryRemember(MessageDispatcher dispatcher)
    {
        if (!OrdinaryDispatcher.Is(dispatcher))
            return false;
        _ordinary = dispatcher;
        return true;
    }

    private static void HandleEach(ReceivedBatch batch, PayloadHandler handler)
    {
        var activity = Activity.Current;
        foreach (var message in batch)
        {
            handler(message);

            // The handler may have left an activity open. The next message doesn't belong to it.
            if (Activity.Current != activity)
                Activity.Current = activity;
        }
    }
}

/// <summary>A queue that passes each message to another one, and calls no code of the application for that.</summary>
internal interface IWrappedQueue : IMessageQueue
{
    IMessageQueue Inner { get; }
}
