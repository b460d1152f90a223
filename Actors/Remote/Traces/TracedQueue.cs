using System.Diagnostics;
using Akka.Dispatch.MessageQueues;

namespace ActorUdp.Remote.Traces;

/// <summary>
/// One of Akka's message queues, which also keeps the trace of each message. Akka has checked that the inner queue has the
/// semantics that the actor requires.
/// </summary>
internal class TracedQueue(IMessageQueue inner, ActorRole role, ActorTraces traces)
    : Messaging.IWrappedQueue, IUnboundedMessageQueueSemantics, IBoundedMessageQueueSemantics, IMultipleConsumerSemantics
{
    private SpanTemplate? _template;

    public IMessageQueue Inner => inner;

    public virtual bool HasMessages => inner.HasMessages;

    public int Count => inner.Count;

    public TimeSpan PushTimeOut => (inner as IBoundedMessageQueueSemantics)?.PushTimeOut ?? TimeSpan.Zero;

    /// <summary>The last message, if it had a trace. Used by the actor's thread.</summary>
    public TracedTurn? Turn { get; private set; }

    public void Enqueue(IActorRef receiver, Envelope envelope)
    {
        var sender = role == ActorRole.End ? envelope.Sender : traces.AddTo(envelope.Sender, envelope.Message);
        inner.Enqueue(receiver, new Envelope(envelope.Message, sender));
    }

    /// <summary>
    /// Returns the next message without a trace. It processes those before it itself, because Akka doesn't say when a turn ends.
    /// It returns false where Akka would pause: the mailbox then runs again if it has messages.
    /// </summary>
    public bool TryDequeue(out Envelope envelope)
    {
        for (var turns = 1; TryTake(out envelope); turns++)
        {
            // With some dispatchers, the thread has the trace of another message.
            if (envelope.Sender is not TracedSender && Activity.Current is null)
                return true;
            var cell = InternalCurrentActorCellKeeper.Current!;
            var mailbox = cell.Mailbox!;
            Process(cell, envelope);
            if (turns >= cell.Dispatcher.Throughput || cell.Dispatcher.ThroughputDeadlineTime > 0
                || !TraceInternals.IsOpen(mailbox) || TraceInternals.SystemMessagesOf(mailbox) is not null)
            {
                break;
            }
        }
        envelope = default;
        return false;
    }

    public void CleanUp(IActorRef owner, IMessageQueue deadletters)
    {
        (inner as IFilteredQueue)?.CleanUp(owner, deadletters);
        while (TryTake(out var envelope))
            TracedSender.Drop(owner, envelope, deadletters);
    }

    /// <summary>Takes the next message. The turn of the last one is over.</summary>
    protected virtual bool TryTake(out Envelope envelope)
    {
        if (Turn is { } last)
        {
            Turn = null;
            last.End();
        }
        return inner.TryDequeue(out envelope);
    }

    // A TraceScope would also undo what the handler does to other variables of its context, such as the culture.
    private void Process(ActorCell cell, Envelope envelope)
    {
        var (activity, turn) = (Activity.Current, TracedTurn.Current);
        try
        {
            Activity.Current = null;
            Invoke(cell, envelope);
        }
        finally
        {
            Activity.Current = activity is { IsStopped: false } ? activity : null;
            TracedTurn.Current = turn;
        }
    }

    private void Invoke(ActorCell cell, Envelope envelope)
    {
        if (envelope.Sender is not TracedSender traced || (role == ActorRole.Forwarder && !ActorRoles.IsOfAkka(envelope.Message)))
        {
            cell.Invoke(envelope);
            return;
        }
        envelope = new Envelope(envelope.Message, traced.Sender);
        if (role != ActorRole.End)
        {
            Turn = role == ActorRole.Application
                ? TracedTurn.Begin(cell, traced.Trace, envelope.Message, _template ??= new(cell, traces.NamesMessages))
                : TracedTurn.Relay(cell, traced.Trace, isOnlyForAkka: role == ActorRole.Forwarder);
        }
        cell.Invoke(envelope);
        Turn?.OnReturned();
    }
}

/// <summary>A <see cref="TracedQueue"/> for actors with a stash, and persistent ones.</summary>
internal sealed class TracedDeque(IMessageQueue inner, ActorRole role, ActorTraces traces)
    : TracedQueue(inner, role, traces), IUnboundedDequeBasedMessageQueueSemantics, IBoundedDequeBasedMessageQueueSemantics
{
    private readonly KeptTraces _kept = new();

    // How many messages at the front come from a stash.
    private volatile int _unstashed;

    // Priority queues don't count them.
    public override bool HasMessages => _unstashed > 0 || base.HasMessages;

    public void EnqueueFirst(Envelope envelope)
    {
        _kept.NoteStashed(Turn);
        ((IDequeBasedMessageQueueSemantics)Inner).EnqueueFirst(envelope);
        _unstashed++;
    }

    protected override bool TryTake(out Envelope envelope)
    {
        _kept.AfterTurn(Turn, hasUnstashed: _unstashed > 0);
        if (!base.TryTake(out envelope))
        {
            // A filter may have kept such a message. The mailbox must not run again and again for it.
            _unstashed = 0;
            return false;
        }
        var isUnstashed = _unstashed > 0;
        if (isUnstashed)
            _unstashed--;
        if (_kept.BeforeTurn(envelope, isUnstashed) is { } trace)
            envelope = new Envelope(envelope.Message, new TracedSender(TracedSender.Remove(envelope.Sender), trace));
        return true;
    }
}
