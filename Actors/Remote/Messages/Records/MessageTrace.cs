using System.Diagnostics;
using ActorUdp.Diagnostics;

namespace ActorUdp.Remote.Messages;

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

    public bool IsSampled => Parent.TraceFlags.HasFlag(ActivityTraceFlags.Recorded);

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
}
