using ActorUdp.Timing;

namespace ActorUdp.Diagnostics;

/// <summary>
/// Logs what code of the application has thrown, with its stack. Peers can cause any number of calls, so the same exception of
/// the same callback is logged once a minute. Thread-safe.
/// </summary>
internal sealed class CallbackLog(ILoggingAdapter log, TimeProvider time)
{
    private readonly LogLimiter<string> _limiter = new(new TransportClock(time));

    /// <param name="callback">The name by which the application knows its code. It begins the line.</param>
    /// <param name="thrown">The exception.</param>
    /// <param name="subject">What it was called for, or null.</param>
    public void OnFailed(string callback, Exception thrown, string? subject = null)
    {
        if (!_limiter.IsDue(callback, HashCode.Combine(thrown.GetType(), thrown.Message, subject)))
            return;
        var detail = subject is null ? "" : $" for the {subject}";
        log.Error(thrown, "{Callback} has failed{Detail}. The same exception is logged once a minute.", callback, detail);
    }
}
