using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;

namespace ActorUdp;

/// <summary>
/// Publishes the events and log lines of a transport in order, on the thread pool. Akka calls some subscribers and loggers on the
/// thread that publishes, so that the transport's thread would run code of the application. What exceeds the queue's limit
/// is left out, and a warning counts it. Thread-safe.
/// </summary>
internal sealed class EventQueue : LoggingBus, IThreadPoolWorkItem
{
    private const int MaximumWaiting = 50_000;

    // What peers can cause in any number leaves room for the rest.
    private const int MaximumFrequent = 10_000;

    private static readonly ConditionalWeakTable<ActorSystem, EventQueue> _ofSystem = [];

    private readonly ActorSystem _system;
    private readonly ConcurrentQueue<(Action Action, bool IsCounted)> _waiting = new();
    private readonly Lock _lock = new();

    // Held while actions run, because Flush has a thread of its own.
    private readonly Lock _publishing = new();
    private CallbackLog? _callbacks;
    private int _count;
    private int _isRunning;

    // What was left out since the last warning, and how many lost messages it should have reported. Guarded by the lock.
    private (long Items, long Messages) _omitted;

    private EventQueue(ActorSystem system) => _system = system;

    public static EventQueue Of(ActorSystem system) => _ofSystem.GetValue(system, static system => new EventQueue(system));

    /// <summary>Publishes an event or a log line.</summary>
    public override void Publish(object happened) => Publish(happened, MaximumWaiting);

    /// <summary>Publishes an event that peers can cause in any number.</summary>
    public void PublishFrequent(object happened) => Publish(happened, MaximumFrequent);

    /// <summary>Calls code of the application behind the events so far, unless too many wait.</summary>
    public void Run(Action action) => Run(action, MaximumWaiting, lost: 0);

    /// <summary>Like <see cref="Run(Action)"/>, for an action that publishes one dead letter.</summary>
    public void RunForDeadLetter(Action action) => Run(action, MaximumFrequent, lost: 1);

    /// <summary>Like <see cref="Run(Action)"/>, however many events wait. The caller limits the memory of its actions.</summary>
    public void RunAlways(Action action) => Add(action, isCounted: false);

    /// <summary>Blocks until the events so far are published, or the timeout has passed.</summary>
    /// <remarks>
    /// The caller may occupy the last thread of the pool, so a new thread publishes them. The caller can't do that itself,
    /// because a subscriber may never return.
    /// </remarks>
    public void Flush(TimeSpan timeout)
    {
        var published = new TaskCompletionSource();
        RunAlways(published.SetResult);
        if (published.Task.IsCompleted)
            return;
        new Thread(RunWaiting) { Name = "actor-udp-events", IsBackground = true }.UnsafeStart();
        published.Task.Wait(timeout);
    }

    /// <summary>Calls subscribers on this thread, and logs what they throw.</summary>
    public void Guard(Action action)
    {
        try
        {
            action();
        }
        catch (Exception e)
        {
            ReportFailure(e);
        }
    }

    /// <summary>Returns a logger whose lines take this queue.</summary>
    /// <param name="logger">The logger with the same source.</param>
    public ILoggingAdapter Wrap(ILoggingAdapter logger)
    {
        if (logger is not BusLogging bus)
            return logger;
        SetLogLevel(bus.Bus.LogLevel);
        return new BusLogging(this, bus.LogSource, bus.LogClass, bus.Formatter);
    }

    void IThreadPoolWorkItem.Execute()
    {
        do
        {
            RunWaiting();
            Interlocked.Exchange(ref _isRunning, 0);
        }
        while (!_waiting.IsEmpty && Interlocked.Exchange(ref _isRunning, 1) == 0);
    }

    private void RunWaiting()
    {
        using var scope = _publishing.EnterScope();
        while (_waiting.TryDequeue(out var next))
        {
            if (next.IsCounted)
                Interlocked.Decrement(ref _count);
            Guard(next.Action);
        }
    }

    // Akka reports what actors throw. This was a logger, or a subscriber that isn't an actor.
    private void ReportFailure(Exception thrown)
    {
        try
        {
            _callbacks ??= new(TransportLog.Of(_system), TimeProvider.System);
            _callbacks.OnFailed("A subscriber of the transport's events or log lines", thrown);
        }
        catch (Exception)
        {
            // The log itself is what fails.
        }
    }

    private void Publish(object happened, int limit) => Run(
        () => _system.EventStream.Publish(happened),
        limit,
        lost: happened switch { MessagesUndelivered undelivered => undelivered.Count, MessageDropped => 1, _ => 0 });

    private void Run(Action action, int limit, long lost)
    {
        if (Volatile.Read(ref _count) < limit)
        {
            Add(action, isCounted: true);
            return;
        }
        lock (_lock)
        {
            _omitted = (_omitted.Items + 1, _omitted.Messages + lost);
            if (_omitted.Items == 1)
                RunAlways(ReportOmitted);
        }
    }

    /// <summary>In a simulated network, which has no thread to protect, the action runs at once.</summary>
    private void Add(Action action, bool isCounted)
    {
        if (TransportEnvironment.Of(_system).Network.IsSimulated)
        {
            action();
            return;
        }
        if (isCounted)
            Interlocked.Increment(ref _count);
        _waiting.Enqueue((action, isCounted));
        if (Interlocked.Exchange(ref _isRunning, 1) == 0)
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    private void ReportOmitted()
    {
        (long Items, long Messages) omitted;
        lock (_lock)
            (omitted, _omitted) = (_omitted, default);
        TransportLog.Of(_system).Warning(
            "{Count} events, log lines, dead letters or measurements of the transport weren't published, because too many "
                + "waited. "
            + "Check whether a subscriber is slow. Undelivered or dropped messages that they would report: {Messages}.",
            omitted.Items, omitted.Messages);
    }
}
