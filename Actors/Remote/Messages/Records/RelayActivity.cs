using System.Diagnostics;
using System.Reflection;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Makes the span of another thread or node the current one, without a span of its own. It is never stopped, so nobody exports
/// it.
/// </summary>
internal sealed class RelayActivity : Activity
{
    // .NET has no way to set it. With the ID of the parent, spans that begin here, such as those of a database, have the right
    // parent.
    private static readonly FieldInfo? _spanId =
        typeof(Activity).GetField("_spanId", BindingFlags.Instance | BindingFlags.NonPublic) is { } found
        && found.FieldType == typeof(string) ? found : null;

    private RelayActivity(MessageTrace trace)
        : base("ActorUdp.Relay") => Trace = trace;

    /// <summary>Whether this version of .NET has the field for the ID.</summary>
    public static bool HasIdOfParent => _spanId is not null;

    public MessageTrace Trace { get; }

    /// <summary>
    /// Whether only Akka's own messages continue the trace. Others come from a buffer, and belong to other requests.
    /// </summary>
    public bool IsOnlyForAkka { get; private init; }

    /// <summary>Begins the activity. Call it in a <see cref="TraceScope"/>.</summary>
    public static RelayActivity Begin(MessageTrace trace, bool isOnlyForAkka = false)
    {
        var parent = trace.Parent;
        var relay = new RelayActivity(trace) { IsOnlyForAkka = isOnlyForAkka, TraceStateString = parent.TraceState };
        relay.IsAllDataRequested = false;
        trace.AddBaggageTo(relay);
        relay.SetParentId(parent.TraceId, parent.SpanId, parent.TraceFlags).Start();
        _spanId?.SetValue(relay, parent.SpanId.ToHexString());
        return relay;
    }
}

/// <summary>
/// Code that runs without the trace of its thread, or with another one. Afterwards, the thread has its own again.
/// </summary>
internal readonly ref struct TraceScope : IDisposable
{
    private readonly ExecutionContext? _context = ExecutionContext.Capture();
    private readonly Activity? _activity = Activity.Current;

    /// <param name="trace">The trace inside; null: none.</param>
    public TraceScope(MessageTrace? trace)
    {
        if (trace is not null)
            RelayActivity.Begin(trace);
        else if (_activity is not null)
            Activity.Current = null;
    }

    public void Dispose()
    {
        // There is no context while its flow is suppressed.
        if (_context is not null)
            ExecutionContext.Restore(_context);
        else
            Activity.Current = _activity is { IsStopped: false } ? _activity : null;
    }
}
