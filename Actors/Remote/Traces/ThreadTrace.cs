using System.Diagnostics;

namespace ActorUdp.Remote.Traces;

/// <summary>Finds the trace that the messages of the calling thread continue.</summary>
internal static class ThreadTrace
{
    /// <summary>The trace of the calling thread; null: it has none.</summary>
    public static MessageTrace? Current => Activity.Current is { } activity ? Of(activity) : null;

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
