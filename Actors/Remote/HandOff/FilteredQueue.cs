using Akka.Dispatch.MessageQueues;

namespace ActorUdp.Remote.HandOff;

/// <summary>The queue that an actor would have anyway, with a <see cref="MailboxFilter"/> at its exit.</summary>
internal class FilteredQueue(IMessageQueue inner, MailboxFilter filter) : IFilteredQueue, IUnboundedMessageQueueSemantics
{
    public IMessageQueue Inner { get; } = (inner as Messaging.IWrappedQueue)?.Inner ?? inner;

    public MailboxFilter Filter => filter;

    public bool HasMessages => filter.HasReleased || (!filter.IsPaused && inner.HasMessages);

    public int Count => inner.Count;

    public void Enqueue(IActorRef receiver, Envelope envelope) => inner.Enqueue(receiver, envelope);

    public bool TryDequeue(out Envelope envelope) => filter.TryTake(inner, out envelope);

    public void CleanUp(IActorRef owner, IMessageQueue deadletters)
    {
        filter.CleanUp(inner, envelope => TracedSender.Drop(owner, envelope, deadletters));
        inner.CleanUp(owner, deadletters);
    }

    /// <summary>Creates such queues.</summary>
    public sealed class Type(MailboxType inner, Func<IActorRef, MailboxFilter> newFilter) : MailboxType(null, null)
    {
        public override IMessageQueue Create(IActorRef owner, ActorSystem system) => inner.Create(owner, system) switch
        {
            IDequeBasedMessageQueueSemantics and IMessageQueue deque => new Deque(deque, newFilter(owner)),
            var queue => new FilteredQueue(queue, newFilter(owner)),
        };
    }

    /// <summary>For an actor with a stash. Messages from the stash pass the filter again.</summary>
    private sealed class Deque(IMessageQueue inner, MailboxFilter filter) : FilteredQueue(inner, filter),
        IUnboundedDequeBasedMessageQueueSemantics
    {
        public void EnqueueFirst(Envelope envelope) => ((IDequeBasedMessageQueueSemantics)Inner).EnqueueFirst(envelope);
    }
}
