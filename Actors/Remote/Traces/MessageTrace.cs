using System.Diagnostics;
using ActorUdp.Diagnostics;

namespace ActorUdp.Remote;

/// <summary>
/// The trace that a message continues. One that isn't sampled travels, too. Otherwise, spans inside actors would become traces of
/// their own. Immutable.
/// </summary>
/// <param name="Parent">The span in which the message was sent.</param>
/// <param name="Baggage">The baggage of that span.</param>
/// <param name="Depth">How many messages to the application's actors have led to this one.</param>
internal sealed record MessageTrace(ActivityContext Parent, KeyValuePair<string, string?>[] Baggage, int Depth)
{
    /// <summary>
    /// The depth at which a new trace begins. Otherwise, the trace of an actor that keeps itself busy would never end.
    /// </summary>
    public const int MaximumDepth = 100;

    public static ActivitySource Source { get; } = new(TransportMetrics.MeterName);

    /// <summary>The trace of the calling thread; null: it has none.</summary>
    public static MessageTrace? Current => Activity.Current is { } activity ? Of(activity) : null;

    public bool IsSampled => Parent.TraceFlags.HasFlag(ActivityTraceFlags.Recorded);

    /// <summary>The trace of a message that the calling thread sends; null: none.</summary>
    public static MessageTrace? For(object message) =>
        Activity.Current is not { } activity
        || (activity is RelayActivity { IsOnlyForAkka: true } && !ActorRoles.IsOfAkka(message))
            ? null
            : Of(activity);

    /// <summary>The trace of messages that are sent in an activity.</summary>
    public static MessageTrace? Of(Activity activity, int depth) => activity switch
    {
        RelayActivity relay => relay.Trace,
        { IdFormat: ActivityIdFormat.W3C } => new(activity.Context, BaggageOf(activity), depth),
        _ => null,
    };

    /// <summary>The same trace, as if more messages had led to this one.</summary>
    public MessageTrace Deeper(int by) => by == 0 ? this : this with { Depth = Math.Min(Depth + by, MaximumDepth) };

    /// <summary>Adds a span for a time in which no code has run for this trace.</summary>
    /// <param name="name">What it has waited for.</param>
    /// <param name="since">When the wait began. It ends now.</param>
    /// <param name="actor">The actor at which it has waited.</param>
    public void AddWait(string name, DateTime since, IActorRef actor)
    {
        if (!IsSampled)
            return;
        using var scope = new TraceScope(null);
        try
        {
            KeyValuePair<string, object?>[] tags =
                [new("messaging.system", "akka"), new("messaging.destination.name", actor.Path.ToStringWithoutAddress())];
            Source.StartActivity(name, ActivityKind.Internal, Parent, tags, startTime: since)?.Dispose();
        }
        catch (Exception)
        {
            // A listener that fails must not lose the message.
        }
    }

    /// <summary>Gives an activity the baggage.</summary>
    public void AddBaggageTo(Activity activity)
    {
        // An activity lists the last item first.
        for (var i = Baggage.Length - 1; i >= 0; i--)
            activity.AddBaggage(Baggage[i].Key, Baggage[i].Value);
    }

    private static MessageTrace? Of(Activity activity)
    {
        // Outside a turn, as in PreStart, a dispatcher's thread may still have the activity in which it was created. Akka's
        // TestKit leaves its actor current on any thread, but that has another kind of dispatcher.
        if (activity is { IsStopped: true } or RelayActivity
            && InternalCurrentActorCellKeeper.Current is { CurrentMessage: null, Dispatcher: Dispatcher } cell
            && cell.Mailbox?.MessageQueue is TracedQueue)
        {
            return null;
        }
        return Of(activity, TracedTurn.Current is { } turn && turn.Activity.TraceId == activity.TraceId ? turn.NextDepth() : 0);
    }

    // The items of an activity hide those of its parents.
    private static KeyValuePair<string, string?>[] BaggageOf(Activity activity) =>
        activity.Baggage.Any() ? [.. activity.Baggage.DistinctBy(item => item.Key)] : [];
}
