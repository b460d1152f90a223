using System.Net;
using ActorUdp.Configuration;
using ActorUdp.Protocol;
using ActorUdp.Sockets;
using ActorUdp.Timing;

namespace ActorUdp.Endpoints;

/// <summary>
/// The state of an endpoint actor that outlives it. <see cref="PeerLink"/> and <see cref="InboundLink"/> add a connection. Queue,
/// timer and wake-up are thread-safe. The connection itself belongs to the current actor.
/// </summary>
internal class EndpointLink : IDeadlineTarget, INoSerializationVerificationNeeded
{
    private int _wakePending;
    private volatile IActorRef? _actor;

    public EndpointLink(TransportCore core, PeerAddress peer, EndpointThread? thread)
    {
        Core = core;
        Thread = thread;
        Peer = peer;
        Inbox = new DatagramInbox((int)core.Settings.ReceiveQueue);
        Deadline = new DeadlineTimer.Deadline(thread?.Timer ?? core.Timer, this);
        Restarts = new RestartBudget(core.Settings);
    }

    public TransportCore Core { get; }

    /// <summary>Runs the link's actor and fires its deadline. Null in a simulated network.</summary>
    public EndpointThread? Thread { get; }

    /// <summary>The peer's address, or a name made from the connection ID if the peer advertises none.</summary>
    public PeerAddress Peer { get; }

    /// <summary>Held by the actor during its turns, and by whoever removes a link without an actor.</summary>
    public Owner Owner { get; } = new();

    public DatagramInbox Inbox { get; }

    public DeadlineTimer.Deadline Deadline { get; }

    public RestartBudget Restarts { get; }

    /// <summary>
    /// When the actor's last turn ended, in nanoseconds on the transport's clock. Written by the actor, read by any thread.
    /// </summary>
    public long LastTurn
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Queues a datagram. The caller wakes the actor at the end of its batch. Thread-safe.</summary>
    public void Enqueue(ReadOnlySpan<byte> datagram, ReceiveBuffer? memory, IDatagramSocket socket, SocketAddress source)
    {
        if (!Inbox.TryEnqueue(datagram, memory, socket, source))
            Core.Counters.InboxOverflow();
    }

    /// <summary>Wakes the actor. Calls before the actor runs are combined into one message. Thread-safe.</summary>
    public void Wake()
    {
        if (Interlocked.Exchange(ref _wakePending, 1) == 0)
            _actor?.Tell(Endpoints.Wake.Instance, ActorRefs.NoSender);
    }

    /// <summary>The actor starts to work. Later calls to <see cref="Wake"/> send a new message.</summary>
    public void OnWake() => Interlocked.Exchange(ref _wakePending, 0);

    /// <summary>Sets the actor and wakes it, because earlier wake-ups had no recipient.</summary>
    public void Attach(IActorRef actor)
    {
        _actor = actor;
        actor.Tell(Endpoints.Wake.Instance, ActorRefs.NoSender);
    }

    /// <summary>The actor has stopped. Akka would publish a dead letter for each further message to it.</summary>
    public void Detach()
    {
        _actor = null;
        Deadline.Release();
    }

    public IActorRef? Actor => _actor;

    void IDeadlineTarget.OnDeadline() => Wake();
}

/// <summary>
/// Back-off after failures of an endpoint actor, and the limit of restarts. Belongs to the link, because a restart replaces the
/// actor. Not thread-safe.
/// </summary>
internal sealed class RestartBudget(UdpSettings settings)
{
    private readonly Queue<MonotonicNanos> _failures = new();

    /// <summary>Records a failure.</summary>
    /// <returns>
    /// The back-off; null if there were more than <c>restart.maximum</c> failures within <c>restart.within</c>.
    /// </returns>
    public TimeSpan? Next(MonotonicNanos now)
    {
        var window = (long)settings.RestartWithin.TotalNanoseconds;
        while (_failures.TryPeek(out var first) && now.Value - first.Value > window)
            _failures.Dequeue();
        _failures.Enqueue(now);
        if (_failures.Count > settings.RestartMaximum)
            return null;
        var factor = Math.Pow(2, Math.Min(_failures.Count - 1, 30));
        return TimeSpan.FromMilliseconds(Math.Min(settings.RestartMinimumBackoff.TotalMilliseconds * factor, settings.RestartMaximumBackoff.TotalMilliseconds));
    }
}
