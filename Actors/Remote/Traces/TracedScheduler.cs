namespace ActorUdp.Remote.Traces;

/// <summary>
/// Lets timers continue the trace in which they were started. Each repetition counts like a message. Thread-safe.
/// </summary>
internal sealed class TracedScheduler(IScheduler inner, ActorSystem system)
    : SchedulerBase(system.Settings.Config, system.Log), IDateTimeOffsetNowTimeProvider, IDisposable
{
    public override TimeSpan MonotonicClock => inner.MonotonicClock;

    public override TimeSpan HighResMonotonicClock => inner.HighResMonotonicClock;

    protected override DateTimeOffset TimeNow => inner.Now;

    // Akka's scheduler wraps messages to actors. Priority mailboxes and dead letters see that, and serialize-messages skips them.
    private bool Wraps => inner is HashedWheelTimerScheduler || system.Settings.SerializeAllMessages;

    public void Dispose() => (inner as IDisposable)?.Dispose();

    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        inner.ScheduleTellOnce(delay, Traced(receiver, message), message, sender, cancelable);

    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        inner.ScheduleTellRepeatedly(initialDelay, interval, Traced(receiver, message), message, sender, cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable) =>
        inner.Advanced.ScheduleOnce(delay, Traced(action), cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) =>
        InternalScheduleOnce(delay, action.Run, cancelable);

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        inner.Advanced.ScheduleRepeatedly(initialDelay, interval, Traced(action), cancelable);

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable) =>
        InternalScheduleRepeatedly(initialDelay, interval, action.Run, cancelable);

    private static Action Traced(Action action)
    {
        if (ThreadTrace.Current is not { } trace)
            return action;
        return () =>
        {
            using var scope = new TraceScope(trace);
            trace = trace.Deeper(1);
            action();
        };
    }

    // Akka's own timers, such as ReceiveTimeout, don't belong to a request.
    private ICanTell Traced(ICanTell receiver, object message) =>
        ThreadTrace.For(message) is { } trace && (!ActorRoles.IsOfAkka(message) || TraceInternals.IsTimer(message))
            ? new Receiver(receiver, trace, wraps: Wraps && receiver is ActorRefWithCell)
            : receiver;

    private sealed class Receiver(ICanTell receiver, MessageTrace trace, bool wraps) : ICanTell
    {
        public void Tell(object message, IActorRef sender)
        {
            using var scope = new TraceScope(trace);
            trace = trace.Deeper(1);
            receiver.Tell(wraps ? TraceInternals.AsScheduled(message) : message, sender);
        }
    }
}
