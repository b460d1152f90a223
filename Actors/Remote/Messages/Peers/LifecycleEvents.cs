using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Publishes Akka's events about peers, in DotNetty's order: a quarantine precedes the end of its
/// connection, and <see cref="RemotingShutdownEvent"/> is the last event. Thread-safe.
/// </summary>
/// <remarks>
/// Akka's own remoting publishes that event. This object is its first subscriber, and isn't an actor, so the other subscribers
/// get the event only when this one has returned.
/// </remarks>
internal sealed class LifecycleEvents : MinimalActorRef
{
    // The event queue holds as many, and warns of those that are left out.
    private const int MaximumWaiting = 50_000;

    private readonly LocalNode _local;
    private readonly EventQueue _queue;
    private readonly LogLevel _logLevel;
    private readonly ConditionalWeakTable<RemotingLifecycleEvent, object?> _own = [];
    private readonly Lock _lock = new();

    // Held while subscribers run. Each event stays in the queue until they all have it.
    private readonly Lock _publishing = new();
    private readonly ConcurrentQueue<RemotingLifecycleEvent> _waiting = new();
    private readonly List<RemotingLifecycleEvent> _postponed = [];
    private int _quarantines;
    private volatile bool _hasEnded;
    private volatile bool _isTooLate;

    public LifecycleEvents(LocalNode local)
    {
        (_local, _queue) = (local, EventQueue.Of(local.System));
        _logLevel = Logging.LogLevelFor(local.Provider.RemoteSettings.RemoteLifecycleEventsLogLevel);
        Associations = new(Publish, AfterDelivery);
        OfTcp = new(local, Associations, PublishWaiting);
        Path = local.Provider.RootPath / RemotingInternals.Guardian / "actor-udp-events";
        local.System.EventStream.Subscribe(this, typeof(RemotingShutdownEvent));
    }

    public override ActorPath Path { get; }

    public override IActorRefProvider Provider => _local.Provider;

    public Associations Associations { get; }

    /// <summary>Whether the subscribers haven't got all events yet.</summary>
    public bool HasWaiting => !_waiting.IsEmpty;

    /// <summary>The events about the connections of Akka's own remoting.</summary>
    public TcpEvents OfTcp { get; }

    /// <summary>How long the shutdown has already waited for slow subscribers.</summary>
    public TimeSpan Waited { get; private set; }

    /// <summary>Publishes an event, and logs it according to <c>akka.remote.log-remote-lifecycle-events</c>.</summary>
    public void Publish(RemotingLifecycleEvent happened)
    {
        _own.Add(happened, null);
        lock (_lock)
        {
            if (_quarantines > 0 && !_hasEnded && happened is AssociationEvent)
            {
                _postponed.Add(happened);
                return;
            }
        }
        Enqueue(happened);
    }

    /// <summary>A process has said that it has quarantined this one.</summary>
    public void OnQuarantinedBy(Address remote, AkkaUid uid) =>
        Publish(EventInternals.QuarantinedBy<ThisActorSystemQuarantinedEvent>(_local.DefaultAddress, remote, uid));

    /// <summary>Publishes the events that wait for the event queue, on this thread. Not on the transport's thread.</summary>
    public void PublishWaiting()
    {
        // In a simulated network, subscribers run at once, and may cause more events.
        if (_publishing.IsHeldByCurrentThread)
            return;
        using var publishing = _publishing.EnterScope();
        while (_waiting.TryPeek(out var happened))
        {
            if (!_isTooLate)
                _queue.Guard(() => _local.System.EventStream.Publish(happened));
            _waiting.TryDequeue(out _);
        }
    }

    /// <summary>Whether this object has published an event, and not Akka's own remoting.</summary>
    public bool IsOwn(RemotingLifecycleEvent happened) => _own.TryGetValue(happened, out _);

    /// <summary>Events about connections wait until <see cref="EndQuarantine"/>.</summary>
    public void BeginQuarantine()
    {
        lock (_lock)
            _quarantines++;
    }

    /// <summary>The <see cref="QuarantinedEvent"/> is published, or there is none.</summary>
    public void EndQuarantine()
    {
        lock (_lock)
        {
            if (_quarantines == 1)
                EnqueuePostponed();
            _quarantines--;
        }
    }

    protected override void TellInternal(object message, IActorRef sender)
    {
        Associations.EndAll();
        lock (_lock)
        {
            EnqueuePostponed();
            _hasEnded = true;
        }
        var start = Stopwatch.GetTimestamp();
        _queue.Flush(Durations.ForTimer(_local.Provider.RemoteSettings.ShutdownTimeout));
        (_isTooLate, Waited) = (true, Stopwatch.GetElapsedTime(start));
    }

    private void AfterDelivery(Address from, Action delivered)
    {
        if (AkkaAddresses.TryToPeer(from, out var peer) && _local.Core is { } core)
            core.Inbound.AfterDelivery(peer, delivered);
        else
            delivered();
    }

    // In a simulated network, subscribers run at once, and may cause more events.
    private void EnqueuePostponed()
    {
        for (var i = 0; i < _postponed.Count; i++)
            Enqueue(_postponed[i]);
        _postponed.Clear();
    }

    private void Enqueue(RemotingLifecycleEvent happened)
    {
        if (_hasEnded)
            return;
        if (_waiting.Count < MaximumWaiting)
            _waiting.Enqueue(happened);
        _queue.Run(PublishWaiting);

        // Akka has logged its own errors. After a failed dial, messages still wait, and the log warns when they are given up.
        var level = happened is AssociationErrorEvent ? LogLevel.DebugLevel : happened.LogLevel();
        if (level >= _logLevel)
            _local.Log.Log(level, happened.ToString());
    }
}
