using ActorUdp.Protocol;
using Akka.Dispatch.MessageQueues;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Decides which messages an actor of Akka gets now, and which later. Its mailbox calls it on the actor's thread, between two
/// messages.
/// </summary>
internal abstract class MailboxFilter(HandOffContext context, IActorRef self)
{
    public static readonly TimeSpan Interval = TimeSpan.FromTicks(HandOffLimits.Interval / TimeSpan.NanosecondsPerTick);

    private readonly Queue<Envelope> _released = new();
    private volatile bool _hasReleased;
    private volatile bool _isPaused;
    private ITimer? _timer;
    private bool _isTicking;

    /// <summary>Whether messages wait that come before all others. Any thread.</summary>
    public bool HasReleased => _hasReleased;

    /// <summary>Whether the actor gets no message from its queue until the next tick. Any thread.</summary>
    public bool IsPaused => _isPaused;

    public IActorRef Self => self;

    protected HandOffContext Context => context;

    protected ActorCell Cell => (ActorCell)((ActorRefWithCell)self).Underlying;

    /// <summary>Whether <see cref="Poll"/> must be called again soon.</summary>
    protected virtual bool IsWaiting => false;

    /// <summary>Whether all messages stay in the queue for now.</summary>
    protected virtual bool MustPause => false;

    /// <summary>The filter of an actor; null if it has none, or has stopped.</summary>
    public static MailboxFilter? Of(IActorRef actor) => (ActorInternals.FilteredQueueOf(actor) as FilteredQueue)?.Filter;

    /// <summary>Lets the actor process a message before all that are still in its queue.</summary>
    public void Release(Envelope message)
    {
        _released.Enqueue(message);
        _hasReleased = true;
    }

    /// <summary>Returns the actor's next message.</summary>
    public bool TryTake(IMessageQueue queue, out Envelope envelope)
    {
        while (!_hasReleased)
        {
            envelope = default;
            if (Pauses() || !queue.TryDequeue(out envelope))
                return false;
            _isTicking &= envelope.Message is not Tick;
            if (envelope.Message is Tick)
                Poll();
            else if (Passes(envelope))
                return true;
            if (IsWaiting)
                PollLater();
        }
        envelope = _released.Dequeue();
        _hasReleased = _released.Count > 0;
        return true;
    }

    /// <summary>Empties the queue of an actor that has stopped.</summary>
    public IEnumerable<Envelope> TakeUnread(IMessageQueue queue)
    {
        _hasReleased = false;
        while (_released.TryDequeue(out var envelope) || queue.TryDequeue(out envelope))
            yield return envelope;
    }

    /// <summary>The actor has stopped. Its watchers and its parent learn that, so nobody waits for Akka's messages.</summary>
    /// <param name="unread">What is left in its mailbox.</param>
    /// <param name="drop">Makes a message a dead letter.</param>
    public virtual void End(IEnumerable<Envelope> unread, Action<Envelope> drop)
    {
        _timer?.Dispose();
        context.OnEnded(this);
        foreach (var envelope in unread)
            drop(envelope);
    }

    /// <summary>Whether the actor gets a message now.</summary>
    protected abstract bool Passes(in Envelope envelope);

    protected virtual void Poll()
    {
    }

    /// <summary>Causes a <see cref="Poll"/> after the messages that are in the queue. Any thread.</summary>
    protected void PollSoon() => self.Tell(Tick.Instance, ActorRefs.NoSender);

    /// <summary>
    /// Causes a <see cref="Poll"/> within the interval. Not with Akka's scheduler, which tests may have stopped.
    /// </summary>
    protected void PollLater()
    {
        if (_isTicking)
            return;
        _isTicking = true;
        if (_timer is null)
        {
            using (ExecutionContext.SuppressFlow())
                _timer = context.Time.CreateTimer(_ => PollSoon(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
        _timer.Change(Interval, Timeout.InfiniteTimeSpan);
    }

    private bool Pauses()
    {
        var pauses = MustPause;
        if (pauses != _isPaused)
            _isPaused = pauses;
        if (!pauses)
            return false;

        // Ticks stay in the queue, too. But each one makes the mailbox look again.
        _isTicking = false;
        PollLater();
        return true;
    }

    private sealed class Tick : IFilterMessage
    {
        public static readonly Tick Instance = new();
    }
}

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
        filter.End(filter.TakeUnread(inner), envelope => TracedSender.Drop(owner, envelope, deadletters));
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
