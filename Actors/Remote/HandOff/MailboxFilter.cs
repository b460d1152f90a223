using ActorUdp.Protocol;
using Akka.Dispatch.MessageQueues;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Decides which messages an actor of Akka gets now, and which later. Its mailbox calls it on the actor's thread, between two
/// messages. No supervisor sees an exception there, so it would end the process. Instead, a filter that throws gives up its
/// messages in order, and is bypassed from then on.
/// </summary>
internal abstract class MailboxFilter(Filters filters, IActorRef self)
{
    public static readonly TimeSpan Interval = TimeSpan.FromTicks(HandOffLimits.Interval / TimeSpan.NanosecondsPerTick);

    private readonly Queue<Envelope> _released = new();
    private readonly List<Envelope> _held = [];
    private volatile bool _isBypassed;
    private volatile bool _hasReleased;
    private volatile bool _isPaused;
    private ITimer? _timer;
    private bool _isTicking;
    private bool _isCurrentHeld;

    /// <summary>Whether messages wait that come before all others. Any thread.</summary>
    public bool HasReleased => _hasReleased;

    /// <summary>Whether the actor gets no message from its queue until the next tick. Any thread.</summary>
    public bool IsPaused => _isPaused;

    public IActorRef Self => self;

    /// <summary>Whether it has failed, so that the actor works as with Akka alone. Any thread.</summary>
    public bool IsBypassed => _isBypassed;

    protected Filters Filters => filters;

    protected MonotonicNanos Now => filters.Now;

    /// <summary>The messages of <see cref="Hold"/>, in their order.</summary>
    protected List<Envelope> Held => _held;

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
            try
            {
                if (Pauses() || !queue.TryDequeue(out envelope))
                    return false;
                if (Examine(envelope))
                    return true;
                envelope = default;
                if (!_isBypassed && IsWaiting)
                    PollLater();
            }
            catch (Exception fault) when (!_isBypassed)
            {
                Bypass(fault, envelope);
            }
        }
        envelope = _released.Dequeue();
        _hasReleased = _released.Count > 0;
        return true;
    }

    /// <summary>The actor has stopped. Its watchers and its parent learn that, so nobody waits for Akka's messages.</summary>
    /// <param name="queue">Its queue.</param>
    /// <param name="drop">Makes a message a dead letter.</param>
    public void CleanUp(IMessageQueue queue, Action<Envelope> drop)
    {
        _timer?.Dispose();
        filters.OnEnded(this);
        try
        {
            End(TakeUnread(queue), drop);
        }
        catch (Exception fault)
        {
            filters.OnFault(this, fault);
            foreach (var envelope in _held.Concat(TakeUnread(queue)))
                drop(envelope);
        }
        _held.Clear();
    }

    /// <summary>Disposes of what is left in the mailbox of an actor that has stopped.</summary>
    protected virtual void End(IEnumerable<Envelope> unread, Action<Envelope> drop)
    {
        foreach (var envelope in unread)
            drop(envelope);
    }

    /// <summary>Keeps back the message that <see cref="Passes"/> is looking at.</summary>
    protected void Hold(Envelope message)
    {
        _held.Add(message);
        _isCurrentHeld = true;
    }

    protected void ReleaseHeld()
    {
        _held.ForEach(Release);
        _held.Clear();
    }

    /// <summary>After a fault: ends all waits, and releases what is kept outside of <see cref="Held"/>.</summary>
    protected virtual void GiveUp()
    {
    }

    /// <summary>
    /// Replaces <see cref="Passes"/> after a fault. It only removes the feature's own messages, and must not throw.
    /// </summary>
    protected virtual bool PassesWhenBypassed(in Envelope envelope) => true;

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
                _timer = filters.Time.CreateTimer(_ => PollSoon(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
        _timer.Change(Interval, Timeout.InfiniteTimeSpan);
    }

    /// <returns>Whether the actor gets the message now.</returns>
    private bool Examine(in Envelope envelope)
    {
        _isCurrentHeld = false;
        if (envelope.Message is not Tick)
            return _isBypassed ? PassesWhenBypassed(envelope) : Passes(envelope);
        _isTicking = false;
        if (!_isBypassed)
            Poll();
        return false;
    }

    /// <param name="fault">What the filter has thrown.</param>
    /// <param name="current">What it was looking at; default: nothing.</param>
    private void Bypass(Exception fault, Envelope current)
    {
        _isBypassed = true;
        _isPaused = false;
        try
        {
            GiveUp();
        }
        catch (Exception second)
        {
            fault = new AggregateException(fault, second);
        }
        var isTaken = _isCurrentHeld || _released.Any(one => ReferenceEquals(one.Message, current.Message));
        var isOpen = current.Message is not null && !isTaken;
        ReleaseHeld();
        if (isOpen && Examine(current))
            Release(current);
        filters.OnFault(this, fault);
    }

    private IEnumerable<Envelope> TakeUnread(IMessageQueue queue)
    {
        _hasReleased = false;
        while (_released.TryDequeue(out var envelope) || queue.TryDequeue(out envelope))
            yield return envelope;
    }

    private bool Pauses()
    {
        var pauses = !_isBypassed && MustPause;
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
