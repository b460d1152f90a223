using System.Diagnostics;
using System.Runtime.ExceptionServices;

namespace ActorUdp.Remote.Traces;

/// <summary>
/// An actor processes a message with a trace. With an asynchronous handler, the turn lasts until its task ends. Used by the
/// actor's thread.
/// </summary>
internal sealed class TracedTurn
{
    private const int MaximumThrown = 16;

    private static readonly AsyncLocal<TracedTurn?> _current = new(OnContextChanged);
    private static int _isWatching;

    private readonly ActorCell _cell;
    private bool _isOpen;
    private bool _isAwaiting;
    private List<Exception>? _thrown;
    private int _sentLate;
    private Exception? _failure;

    private TracedTurn(ActorCell cell, MessageTrace cause, Activity activity, int depth)
    {
        (_cell, Cause, Activity, Depth) = (cell, cause, activity, depth);
        _isOpen = activity is not RelayActivity;
        _current.Value = this;
    }

    /// <summary>The turn in which the calling code began, also in a task that continues later.</summary>
    public static TracedTurn? Current
    {
        get => _current.Value;
        set => _current.Value = value;
    }

    /// <summary>The trace of the message.</summary>
    public MessageTrace Cause { get; }

    public Activity Activity { get; }

    /// <summary>When the handler has returned, or begun if that isn't known.</summary>
    public DateTime EndedAt => Activity.StartTimeUtc + Activity.Duration;

    /// <summary>The depth of messages that the actor sends.</summary>
    public int Depth { get; }

    /// <summary>
    /// Akka catches the exception of an actor and passes it only to the supervisor. So turns note what is thrown.
    /// </summary>
    public static void WatchExceptions()
    {
        if (Interlocked.Exchange(ref _isWatching, 1) == 0)
            AppDomain.CurrentDomain.FirstChanceException += OnThrown;
    }

    /// <summary>Begins a turn without a span. The caller restores the trace of the thread.</summary>
    public static TracedTurn Relay(ActorCell cell, MessageTrace cause, bool isOnlyForAkka) =>
        new(cell, cause, RelayActivity.Begin(cause, isOnlyForAkka), cause.Depth);

    /// <summary>Begins a turn with a span. The caller restores the trace of the thread.</summary>
    /// <returns>Null if the trace ends here.</returns>
    public static TracedTurn? Begin(ActorCell cell, MessageTrace cause, object message, SpanTemplate template)
    {
        // Timers wrap their messages.
        while (message is IWrappedMessage wrapped and INoSerializationVerificationNeeded
            && Makers.IsOfAkka(message.GetType()))
        {
            message = wrapped.Message;
        }
        if (message is IAutoReceivedMessage and not Terminated)
            return Relay(cell, cause, isOnlyForAkka: false);
        var isNew = cause.Depth >= MessageTrace.MaximumDepth;
        if (!cause.IsSampled && !isNew)
            return Relay(cell, cause.Deeper(1), isOnlyForAkka: false);
        try
        {
            var source = MessageTrace.Source;
            var span = isNew
                ? source.CreateActivity(template.Name, ActivityKind.Consumer, null, template.Tags, [new(cause.Parent)])
                : source.CreateActivity(template.Name, ActivityKind.Consumer, cause.Parent, template.Tags);
            if (span is not null)
            {
                if (!isNew)
                    cause.AddBaggageTo(span);
                span.AddTag("akka.message.type", message.GetType().Name).Start();

                // Only now, so that a sampler's rule for an actor needs no list of its messages.
                if (template.NamesMessages)
                    span.DisplayName = $"{template.Name} {message.GetType().Name}";
                return new(cell, cause, span, isNew ? 1 : cause.Depth + 1);
            }
        }
        catch (Exception)
        {
            // A listener that fails must not lose the message.
            Activity.Current = null;
        }
        return isNew ? null : Relay(cell, cause.Deeper(1), isOnlyForAkka: false);
    }

    /// <summary>The depth of a message that is sent now. A task that outlives the turn counts like a timer. Any thread.</summary>
    public int NextDepth() => _isOpen || _sentLate >= MessageTrace.MaximumDepth
        ? Math.Min(Depth + _sentLate, MessageTrace.MaximumDepth)
        : Math.Min(Depth + Interlocked.Increment(ref _sentLate) - 1, MessageTrace.MaximumDepth);

    /// <summary>The handler has returned or thrown.</summary>
    public void OnReturned()
    {
        if (!_isOpen)
            return;

        // Akka keeps the message that an actor has failed with.
        if (_cell.CurrentMessage is not null)
        {
            _failure = _thrown?.FindLast(IsCaughtByAkka) ?? _thrown?[^1];
        }
        else if (_cell.Mailbox is { } mailbox && !TraceInternals.IsOpen(mailbox))
        {
            _isAwaiting = _cell.TaskScheduler.CurrentMessage is not null;
            _failure = TraceInternals.FailureOfTask(mailbox);
        }
        if (!_isAwaiting)
            Stop();
    }

    /// <summary>The actor takes its next message, or stops.</summary>
    public void End()
    {
        if (!_isOpen)
            return;
        using var scope = new TraceScope(null);
        Stop();
    }

    private static void OnThrown(object? sender, FirstChanceExceptionEventArgs thrown)
    {
        if (InternalCurrentActorCellKeeper.Current?.Mailbox?.MessageQueue is not TracedQueue { Turn: { _isOpen: true } turn })
            return;
        if ((turn._thrown ??= []).Count == MaximumThrown)
            turn._thrown.RemoveAt(0);
        turn._thrown.Add(thrown.Exception);
    }

    // A finally block may have thrown and caught others since. A stack trace ends where its exception was caught.
    private static bool IsCaughtByAkka(Exception thrown) =>
        new StackTrace(thrown).GetFrames() is [.., var last] && last.GetMethod()?.DeclaringType == typeof(ActorCell);

    /// <summary>
    /// The last part of an asynchronous handler is Akka's, and runs in the context of the turn. When the thread leaves that
    /// context, the handler's exception is still in the mailbox. This method must not throw.
    /// </summary>
    private static void OnContextChanged(AsyncLocalValueChangedArgs<TracedTurn?> change)
    {
        if (change.PreviousValue is { _isAwaiting: true, _cell.Mailbox: { } mailbox } turn
            && ReferenceEquals(InternalCurrentActorCellKeeper.Current, turn._cell)
            && turn._cell.TaskScheduler.CurrentMessage is null)
        {
            turn._isAwaiting = false;
            turn._failure = TraceInternals.FailureOfTask(mailbox);
            turn.Activity.SetEndTime(DateTime.UtcNow);
        }
    }

    private void Stop()
    {
        (_isOpen, _isAwaiting, _thrown) = (false, false, null);
        try
        {
            if (_failure is { } failure)
            {
                Activity.SetStatus(ActivityStatusCode.Error, failure.Message).SetTag("error.type", failure.GetType().FullName);
                Activity.AddException(failure);
            }
            Activity.Stop();
        }
        catch (Exception)
        {
            // A listener that fails must not end the dispatcher's thread.
        }
    }
}

/// <summary>What all spans of an actor have in common, as in OpenTelemetry's conventions for messaging.</summary>
internal sealed class SpanTemplate(ActorCell cell, bool namesMessages)
{
    public string Name { get; } = $"process {cell.Props.Type.Name}";

    public bool NamesMessages => namesMessages;

    public KeyValuePair<string, object?>[] Tags { get; } =
    [
        new("messaging.system", "akka"),
        new("messaging.operation.name", "process"),
        new("messaging.operation.type", "process"),
        new("messaging.destination.name", cell.Self.Path.ToStringWithoutAddress()),
        new("messaging.destination.template", cell.Props.Type.Name),
    ];
}
