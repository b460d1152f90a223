using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace ActorUdp.Remote.Traces;

/// <summary>
/// The traces of what one actor does later: of messages in its stashes, and of handlers that wait until their events are stored.
/// Used by the actor's thread.
/// </summary>
internal sealed class KeptTraces
{
    private static readonly ConcurrentDictionary<Type, FieldInfo[]> _fields = new();

    private ActorCell? _cell;
    private ActorBase? _actor;
    private AbstractStash[] _stashes = [];
    private int _notedId;

    // Several requests may send the same object, also without a trace. So each stashed message has an entry.
    private Dictionary<Stashed, Queue<Kept>>? _stashed;

    // The handlers of a persistent actor, and their traces. Each answer of the journal ends the first one.
    private ICollection? _handlers;
    private Queue<Kept>? _handlerTraces;
    private DateTime _lastWrite;
    private bool _isAnswer;

    /// <summary>Returns the trace that a message gets back; null: none.</summary>
    public MessageTrace? BeforeTurn(in Envelope envelope, bool isUnstashed)
    {
        _cell ??= InternalCurrentActorCellKeeper.Current is { Mailbox.MessageQueue: TracedDeque } cell ? cell : null;
        if (_cell is not null && ActorInternals.ActorOf(_cell) is { } actor && !ReferenceEquals(actor, _actor))
        {
            _actor = actor;
            _stashes = [.. PartsOf(actor).OfType<AbstractStash>().Distinct()];
            _handlers = PartsOf(actor).OfType<ICollection>().FirstOrDefault();
            _handlerTraces = _handlers is null ? null : new();
        }
        if (isUnstashed)
        {
            var key = new Stashed(envelope);
            if (_stashed?.GetValueOrDefault(key) is not { } traces)
                return null;
            if (traces.Count == 1)
                _stashed.Remove(key);
            var (stashed, stashedAt) = traces.Dequeue();
            stashed?.AddWait("wait in stash", stashedAt, _cell!.Self);
            return stashed;
        }
        _isAnswer = _handlerTraces is { Count: > 0 } && TraceInternals.IsAnswerOfJournal(envelope.Message);
        if (!_isAnswer)
            return null;

        // One span for all events of a turn.
        var (trace, since) = _handlerTraces!.Peek();
        if (trace is not null && since != _lastWrite && TraceInternals.EndsWrite(envelope.Message))
            trace.AddWait("wait for journal", _lastWrite = since, _cell!.Self);
        return trace;
    }

    /// <summary>Keeps the trace of the current message if the actor has stashed it.</summary>
    public void NoteStashed(TracedTurn? turn)
    {
        foreach (var stash in _stashes)
        {
            var id = TraceInternals.LastIdOf(stash);
            if (id != _cell!.CurrentEnvelopeId || id == _notedId || ActorInternals.MessagesOf(stash).Last is not { } last)
                continue;
            _notedId = id;
            var key = new Stashed(last.Value);
            if (!(_stashed ??= []).TryGetValue(key, out var traces))
                _stashed[key] = traces = new(1);
            traces.Enqueue(turn is null ? default : new(turn.Cause, turn.EndedAt));
        }
    }

    /// <summary>Keeps the traces of what the actor has postponed in its last turn.</summary>
    /// <param name="turn">The turn, if it had a trace.</param>
    /// <param name="hasUnstashed">Whether the mailbox has messages from a stash.</param>
    public void AfterTurn(TracedTurn? turn, bool hasUnstashed)
    {
        NoteStashed(turn);

        // The actor may have discarded messages.
        if (_stashed is not null && !hasUnstashed && Array.TrueForAll(_stashes, stash => stash.IsEmpty))
            _stashed = null;
        if (_handlerTraces is not { } traces)
            return;
        for (; _isAnswer || traces.Count > _handlers!.Count; _isAnswer = false)
            traces.Dequeue();
        while (traces.Count < _handlers.Count)
            traces.Enqueue(turn is null ? default : new(ThreadTrace.Of(turn.Activity, turn.Depth), turn.EndedAt));
    }

    /// <summary>The stashes and handlers of an actor. A persistent one has a stash that consists of others.</summary>
    private static IEnumerable<object?> PartsOf(object owner) =>
        _fields.GetOrAdd(owner.GetType(), static type => [.. ActorInternals.KeepingFieldsOf(type)])
        .Select(field => field.GetValue(owner))
        .SelectMany(part =>
            part is IStash and not AbstractStash && Makers.IsOfAkka(part.GetType()) ? PartsOf(part) : [part]);

    private readonly record struct Kept(MessageTrace? Trace, DateTime Since);

    /// <summary>A message and its sender, compared by identity.</summary>
    private readonly record struct Stashed(Envelope Envelope)
    {
        public bool Equals(Stashed other) =>
            ReferenceEquals(Envelope.Message, other.Envelope.Message) && ReferenceEquals(Envelope.Sender, other.Envelope.Sender);

        public override int GetHashCode() =>
            RuntimeHelpers.GetHashCode(Envelope.Message) ^ RuntimeHelpers.GetHashCode(Envelope.Sender);
    }
}
