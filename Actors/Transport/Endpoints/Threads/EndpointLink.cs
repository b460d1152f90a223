using System.Net;
using ActorUdp.Protocol;
using ActorUdp.Sockets;
using ActorUdp.Timing;

namespace ActorUdp.Endpoints;

/// <summary>
/// A <i>link</i> is the state of an endpoint actor, which outlives a restart of that actor. This class has what wakes the actor:
/// the queue of its datagrams, and its deadline. <see cref="OutboundLink"/> and <see cref="InboundLink"/> add a connection.
/// Thread-safe.
/// </summary>
internal class EndpointLink : IDeadlineTarget, INoSerializationVerificationNeeded
{
    private int _wakePending;
    private long _lastTurn;
    private volatile IActorRef? _actor;

    /// <param name="services">Those of this node.</param>
    /// <param name="threads">Those of this node.</param>
    /// <param name="thread">The one that runs the actor.</param>
    public EndpointLink(NodeServices services, EndpointThreads threads, EndpointThread? thread)
    {
        Services = services;
        Thread = thread;
        Inbox = new DatagramInbox((int)services.Settings.ReceiveQueue);
        Deadline = new DeadlineTimer.Deadline(thread?.Timer ?? threads.Timer, this);
    }

    public NodeServices Services { get; }

    /// <summary>Runs the link's actor and fires its deadline. Null in a simulated network.</summary>
    public EndpointThread? Thread { get; }

    /// <summary>The actor takes it for each turn, and so does whoever removes a link without an actor.</summary>
    public Owner Owner { get; } = new();

    /// <summary>The received datagrams, until the actor's next turn takes them.</summary>
    public DatagramInbox Inbox { get; }

    /// <summary>Wakes the actor at the time that its last turn has set.</summary>
    public DeadlineTimer.Deadline Deadline { get; }

    /// <summary>When the actor's last turn ended, in nanoseconds on the transport's clock; 0 before the first.</summary>
    public long LastTurn => Volatile.Read(ref _lastTurn);

    /// <summary>Null before the actor has started, and after it has stopped.</summary>
    public IActorRef? Actor => _actor;

    /// <summary>Queues a datagram. The caller wakes the actor at the end of its batch.</summary>
    public void Enqueue(ReadOnlySpan<byte> datagram, ReceiveBuffer? memory, IDatagramSocket socket, SocketAddress source)
    {
        if (!Inbox.TryEnqueue(datagram, memory, socket, source))
            Services.Counters.InboxOverflow();
    }

    /// <summary>Gives the actor a turn. Calls before it runs are combined into one message.</summary>
    public void Wake()
    {
        if (Interlocked.Exchange(ref _wakePending, 1) == 0)
            _actor?.Tell(Endpoints.Wake.Instance, ActorRefs.NoSender);
    }

    /// <summary>Like <see cref="Wake"/>, but a short turn may run on the calling thread.</summary>
    public void WakeToSend()
    {
        if (Thread is { } thread)
            thread.WakeInline(this);
        else
            Wake();
    }

    /// <summary>The actor starts to work. Later calls to <see cref="Wake"/> send a new message.</summary>
    public void OnWake() => Interlocked.Exchange(ref _wakePending, 0);

    public void OnTurnEnded() => Volatile.Write(ref _lastTurn, Services.Clock.Now.Value);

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

    void IDeadlineTarget.OnDeadline() => Wake();
}

/// <summary>To an endpoint actor: there are received datagrams, messages to send, or a timeout.</summary>
internal sealed class Wake : INoSerializationVerificationNeeded, IDeadLetterSuppression
{
    public static readonly Wake Instance = new();
}

/// <summary>To an endpoint actor: close the connection and stop. Senders flush first.</summary>
internal sealed record CloseLink(CloseReason Reason) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>To an endpoint actor: stop without closing the connection.</summary>
internal sealed class EndLink : INoSerializationVerificationNeeded, IDeadLetterSuppression
{
    public static readonly EndLink Instance = new();
}
