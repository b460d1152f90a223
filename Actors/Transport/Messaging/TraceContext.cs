using System.Diagnostics;
using ActorUdp.Diagnostics;

namespace ActorUdp.Messaging;

/// <summary>
/// The trace context of a message, which precedes its envelope while the sender traces. docs/internals/wire.md describes it.
/// Allocates nothing unless somebody traces. The format is frozen. Thread-safe.
/// </summary>
internal static class TraceContext
{
    /// <summary>The first byte. No envelope begins with it.</summary>
    public const byte Mark = 0x7E;

    /// <summary>The mark, the trace ID, the span ID and the flags.</summary>
    public const int Length = 1 + TraceIdLength + SpanIdLength + 1;

    private const int TraceIdLength = 16;
    private const int SpanIdLength = 8;
    private const ActivityTraceFlags KnownFlags = ActivityTraceFlags.Recorded | ActivityTraceFlags.RandomTraceId;

    private static readonly ActivitySource _source = new(TransportMetrics.MeterName);

    /// <summary>Whether somebody traces. The application's listeners then run when an activity begins or ends.</summary>
    public static bool HasListeners => _source.HasListeners();

    /// <summary>The activity to which messages of the calling thread belong; null: none, or nobody traces.</summary>
    public static Activity? Current =>
        HasListeners && Activity.Current is { IdFormat: ActivityIdFormat.W3C } current ? current : null;

    public static void Write(Span<byte> target, Activity activity)
    {
        target[0] = Mark;
        activity.TraceId.CopyTo(target.Slice(1, TraceIdLength));
        activity.SpanId.CopyTo(target.Slice(1 + TraceIdLength, SpanIdLength));
        target[Length - 1] = (byte)(activity.ActivityTraceFlags & KnownFlags);
    }

    /// <summary>Reads the context, if the message has one. Any bytes are allowed.</summary>
    /// <param name="message">The message. Afterwards, its rest.</param>
    /// <param name="traceParent">
    /// The context as in the header <c>traceparent</c> of HTTP. Null: none, or one with an invalid ID.
    /// </param>
    /// <returns>False if the message is invalid.</returns>
    public static bool TryRead(ref ReadOnlySpan<byte> message, out string? traceParent)
    {
        traceParent = null;
        if (message is not [Mark, ..])
            return true;
        if (message.Length < Length)
            return false;
        ReadOnlySpan<byte> trace = message.Slice(1, TraceIdLength), span = message.Slice(1 + TraceIdLength, SpanIdLength);
        if (trace.ContainsAnyExcept((byte)0) && span.ContainsAnyExcept((byte)0))
        {
            var flags = message[Length - 1] & (int)KnownFlags;
            traceParent = $"00-{Convert.ToHexStringLower(trace)}-{Convert.ToHexStringLower(span)}-0{flags}";
        }
        message = message[Length..];
        return true;
    }

    /// <summary>Begins the activity in which a handler processes a message.</summary>
    /// <returns>Null if nobody traces.</returns>
    public static Activity? Process(string recipient, string traceParent)
    {
        if (!HasListeners || !ActivityContext.TryParse(traceParent, traceState: null, isRemote: true, out var parent))
            return null;
        return _source.StartActivity(
            ActivityKind.Consumer,
            parent,
            [
                new("messaging.system", "actorudp"),
                new("messaging.operation.type", "process"),
                new("messaging.destination.name", recipient),
            ],
            name: $"process {recipient}");
    }
}
