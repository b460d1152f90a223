using System.Diagnostics;
using System.Runtime.CompilerServices;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Publishes Akka's events about this transport's connections, in DotNetty's order: a quarantine precedes the end of its
/// connection, and <see cref="RemotingShutdownEvent"/> is the last event. Thread-safe.
/// </summary>
/// <remarks>
/// Akka's own remoting publishes that event. This object is its first subscriber, and isn't an actor, so the other subscribers
/// get the event only when this one has returned.
/// </remarks>
internal sealed class LifecycleEvents : MinimalActorRef
{
    private readonly LocalNode _local;
    private readonly EventQueue _queue;
    private readonly LogLevel _logLevel;
    private readonly ConditionalWeakTable<RemotingLifecycleEvent, object?> _own = [];
    private readonly Lock _lock = new();

    // For each address, who is connected: the processes whose flows are in use, and null for the process that was dialed.
    private readonly Dictionary<Address, HashSet<PeerProcess?>> _associated = [];

    // The nodes whose last event for the application, of this transport or of Akka's own remoting, was an AssociatedEvent.
    private readonly HashSet<Address> _announced = [];
    private readonly List<RemotingLifecycleEvent> _postponed = [];
    private int _quarantines;
    private volatile bool _hasEnded;
    private volatile bool _isTooLate;

    public LifecycleEvents(LocalNode local)
    {
        (_local, _queue) = (local, EventQueue.Of(local.System));
        _logLevel = Logging.LogLevelFor(local.Provider.RemoteSettings.RemoteLifecycleEventsLogLevel);
        OfTcp = new(local, IsNews);
        Path = local.Provider.RootPath / RemotingInternals.Guardian / "actor-udp-events";
        local.System.EventStream.Subscribe(this, typeof(RemotingShutdownEvent));
    }

    public override ActorPath Path { get; }

    public override IActorRefProvider Provider => _local.Provider;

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

    /// <summary>Whether an event is about this transport, and not about Akka's own remoting.</summary>
    public bool IsOwn(RemotingLifecycleEvent happened) => _own.TryGetValue(happened, out _);

    /// <summary>Events about connections wait until <see cref="EndQuarantine"/>.</summary>
    public void BeginQuarantine()
    {
        lock (_lock)
            _quarantines++;
    }

    /// <summary>Publishes the event that Akka publishes when a connection begins or ends, unless nothing has changed.</summary>
    public void Announce(KnownPeer peer, bool isAssociated)
    {
        lock (_lock)
        {
            if (_associated.TryGetValue(peer.Address, out var connected))
            {
                _ = isAssociated ? connected.Add(peer.Process) : connected.Remove(peer.Process);
                if (connected.Count == 0)
                    Disassociate(peer.Address);
            }
            else if (isAssociated)
            {
                _associated[peer.Address] = [peer.Process];
                if (_announced.Add(peer.Address))
                    Publish(new AssociatedEvent(_local.DefaultAddress, peer.Address, inbound: false));
            }
        }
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
        lock (_lock)
        {
            Array.ForEach<Address>([.. _associated.Keys], Disassociate);
            EnqueuePostponed();
            _hasEnded = true;
        }
        var start = Stopwatch.GetTimestamp();
        _queue.Flush(Durations.ForTimer(_local.Provider.RemoteSettings.ShutdownTimeout));
        (_isTooLate, Waited) = (true, Stopwatch.GetElapsedTime(start));
    }

    /// <summary>
    /// Whether an event of Akka's own remoting tells the application something about the peer that it doesn't know.
    /// </summary>
    private bool IsNews(AssociationEvent ofTcp)
    {
        var node = ofTcp.RemoteAddress;
        var usesUdp = _local.SendsOverUdp(node) || _local.HearsOverUdp(node);
        lock (_lock)
        {
            var isDescribed = _associated.ContainsKey(node);
            if (ofTcp is AssociatedEvent)
                return _announced.Add(node) || !isDescribed;
            if (isDescribed && usesUdp)
                return false;
            if (ofTcp is DisassociatedEvent)
                _announced.Remove(node);
            return true;
        }
    }

    private void Disassociate(Address node)
    {
        if (!_associated.Remove(node))
            return;
        _announced.Remove(node);
        Publish(new DisassociatedEvent(_local.DefaultAddress, node, inbound: false));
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
        _queue.Run(() =>
        {
            if (!_isTooLate)
                _local.System.EventStream.Publish(happened);
        });
        if (happened.LogLevel() >= _logLevel)
            _local.Log.Log(happened.LogLevel(), happened.ToString());
    }
}
