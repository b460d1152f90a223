using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>Another actor system, and the messages that wait for it. Thread-safe.</summary>
internal sealed class RemotePeer : KnownPeer
{
    // Longer than the intervals at which Akka sends heartbeats, and joins a cluster.
    private const long Recently = 10 * MonotonicNanos.PerSecond;

    private readonly LocalNode _local;
    private readonly Introducer? _introducer;
    private readonly ReportedFacts _reported = new();
    private volatile RemotePeer? _standIn;
    private volatile bool _isRequested;

    /// <param name="local">This node.</param>
    /// <param name="address">The address of the actor system.</param>
    /// <param name="introducer">The connection whose messages name it; null if the application does.</param>
    /// <param name="process">The process whose flow the link uses; null: the link dials the address.</param>
    /// <param name="turns">Has the turn of its node.</param>
    /// <param name="createQueue">Creates its overflow queue.</param>
    public RemotePeer(
        LocalNode local, Address address, Introducer? introducer, PeerProcess? process, SerializerTurns turns,
        Func<KnownPeer, OverflowQueue> createQueue)
        : base(address, process)
    {
        _local = local;
        _introducer = introducer;
        Handle = new(this);
        Turn = turns.Of(Name);
        OverflowQueue = createQueue(this);
    }

    /// <summary>The peer of a flow that gets the messages that only name the address, because dialing it has failed.</summary>
    public RemotePeer? StandIn
    {
        get => _standIn is { IsRetired: false } flow ? flow : null;
        set => _standIn = value;
    }

    /// <summary>For actor references. Akka's caches keep them long after this object and its link have retired.</summary>
    public WeakReference<RemotePeer> Handle { get; }

    public OverflowQueue OverflowQueue { get; }

    public SerializerTurn Turn { get; }

    /// <summary>Whether messages wait in the mailbox.</summary>
    public bool HasUnserialized => Turn.Mailbox.Count > 0;

    /// <summary>The <see cref="OutboundWireRecord.Reader"/> of records that are only serialized to find their size.</summary>
    public Incarnation NoProcess => field ??= new(this, uid: 0, features: default);

    public ReportedFacts Reported => Owner.Checked(_reported);

    /// <summary>Taken while a message is passed to Akka's own remoting, so that the question about the node follows it.</summary>
    public Lock AkkaRemoteLock { get; } = new();

    /// <summary>
    /// Taken while a record begins to wait, and while waiting ones move to another peer. So none overtakes those that move.
    /// </summary>
    public Lock RedirectLock { get; } = new();

    /// <summary>Whether this object is forgotten, because its link has ended. The next message creates another one.</summary>
    public bool IsRetired => OverflowQueue.IsClosed;

    /// <summary>Whether messages wait outside the send queues.</summary>
    public bool HasWaiting => OverflowQueue.HasWaiting;

    /// <summary>Whether this object must not be forgotten, because its limits still count messages.</summary>
    public bool IsUsed => HasWaiting || OverflowQueue.HasDeadLetters;

    /// <summary>Describes <see cref="PeerSnapshot.Throttle"/>; null if there is none.</summary>
    public string? ThrottleProblem =>
        Snapshot is { Throttle: { } throttle, Link: { Rates: not { KeepsTcp: true } } link }
            ? ReasonText.OfThrottle(Address.ToString(), throttle, link.Rates)
            : null;

    /// <summary>
    /// Whether the node has stopped answering, or can't be reached although there have been messages for it recently. Nodes that
    /// have shut down and that nobody sends messages to don't count.
    /// </summary>
    public bool IsMissing
    {
        get
        {
            var known = Snapshot;
            if (known.IsConnected)
                return known.IsSilent;
            return known is { UsesAkkaRemote: false, Link.Waits.Unavailable: not null } && Now - known.WaitedAt < Recently;
        }
    }

    /// <summary>
    /// The connection whose limits apply to dialing this node. Those of the first one that named it end when the application
    /// names it, or the node itself.
    /// </summary>
    public Introducer? Introducer
    {
        get
        {
            var isRequested = Process is null && Snapshot.Link?.IsRequested == true;
            if (_introducer is null || isRequested)
                return null;
            return Dialers.FirstOrDefault()?.Introducer ?? _introducer;
        }
    }

    private long Now => _local.Clock.Now.Value;

    private InboundLink[] Dialers => _local.Inbound.DialersAt(Name);

    /// <summary>Gives this object to the sender of the link to its node. The node is dialed if there is no link.</summary>
    public void Dial()
    {
        var since = _local.Clock.Now;

        // The address of a flow is validated, so it needs no limits.
        var introducer = Process is null ? Introducer : null;
        _local.Outbound.Dial(
            Process?.Alias ?? Name, introducer, keeps: false, (link, now) => LinkPeers.Of(link).Adopt(this, since, now));
        Interlocked.MemoryBarrier();
        if (_isRequested)
            Request();
    }

    /// <summary>
    /// The application names the node, too. Another thread may be about to create its link in <see cref="Dial"/>.
    /// </summary>
    public void Request()
    {
        _isRequested = true;
        Interlocked.MemoryBarrier();
        _local.Outbound.Find(Name)?.Request(keeps: false);
    }

    /// <summary>The sender of a link owns this object from now on. Called in its turn.</summary>
    public void MoveTo(OutboundLink link)
    {
        Owner = link.Owner;
        OverflowQueue.Owner = link.Owner;
        Snapshot = Snapshot with { Link = link };
    }

    /// <summary>
    /// Whether the node responds and hasn't confirmed all messages. Or whether messages wait for Akka's own remoting, or for a
    /// node that has just sent some itself, and that will therefore respond soon.
    /// </summary>
    /// <param name="includes">Decides which links matter, once the path to the node is known.</param>
    public bool IsSending(Func<OutboundLink, bool> includes)
    {
        var known = Snapshot;
        var waits = HasUnserialized || HasWaiting;
        if (!known.IsConnected)
        {
            return waits
                && (known.UsesAkkaRemote || Array.Exists(Dialers, dialer => dialer.Connection.HeardAt.Value >= Now - Recently));
        }
        if (known is not { Responds: true, Link: { Connection.State: OutboundState.Established } link })
            return false;
        return includes(link) && (waits || !link.Connection.IsDrained);
    }
}

/// <summary>What the log has said about a peer, and needn't repeat. Owned by the sender's turn.</summary>
internal sealed class ReportedFacts
{
    public bool HasTlsFailed { get; set; }

    public bool IsQuarantinedThere { get; set; }

    public bool IsBlocked { get; set; }

    public bool IsThrottled { get; set; }
}
