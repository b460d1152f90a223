using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Security.Cryptography;
using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Messaging;
using ActorUdp.Protocol;
using ActorUdp.Security;
using ActorUdp.Sockets;
using ActorUdp.Timing;
using Cookie = ActorUdp.Protocol.Wire.Cookie;

namespace ActorUdp.Endpoints;

/// <summary>
/// Shared state of one transport: identity, clock, counters, and the table of connections, which outlives the actors.
/// Thread-safe.
/// </summary>
internal sealed class TransportCore : IDisposable, INoSerializationVerificationNeeded
{
    private readonly LogLimiter<PeerAddress> _drops;
    private readonly LogLimiter<Enum> _rejections;
    private readonly ConcurrentDictionary<PeerAddress, PeerLink> _peers = new();

    /// <param name="system">The actor system.</param>
    /// <param name="settings">The settings.</param>
    /// <param name="remoting">Akka's remoting on this transport, or null.</param>
    public TransportCore(ExtendedActorSystem system, UdpSettings settings, IRemoting? remoting = null)
    {
        System = system;
        Events = EventQueue.Of(system);
        Log = Events.Wrap(system.Log);
        Settings = settings;
        Remoting = remoting;
        Protocol = MachineLimits.Apply(remoting is null ? settings : WithHeaders(settings)).Validate();
        Environment = TransportEnvironment.Of(system);
        Clock = new TransportClock(Environment.Time);
        _drops = new LogLimiter<PeerAddress>(Clock);
        _rejections = new LogLimiter<Enum>(Clock);
        if (!Environment.Network.IsSimulated)
        {
            Thread = new EndpointThread(Clock, settings.IdleStrategy, "actor-udp", prefersBatches: remoting is not null);
            Thread.AttachTo(system);
        }
        system.Settings.InjectTopLevelFallback(EndpointExecutorConfigurator.Reference(system));
        Timer = Thread?.Timer ?? new DeadlineTimer(Clock, "actor-udp-timer");
        Uid = remoting?.UidFrom(NewId()) ?? NewId();
        Buffers = new SocketBuffers(settings.SocketReceiveBuffer, settings.SocketSendBuffer, ReportClampedOnce, settings.BatchIo ? Thread?.Poller : null)
        {
            SegmentationRefused = ReportSegmentationRefused,
            BatchesRefused = () => System.Log.Info(
                "This system refuses to receive several datagrams with one call (recvmmsg), probably because of a container profile. Each needs a call, which is slower."),
            Overflowed = Counters.SocketOverflow,
        };
        Listener = new ListenerSocket(this);
        Accepted = new AcceptedPaths(this);
        Connections = new(NewId, settings.MaximumInboundConnections, settings.MaximumInboundConnectionsPerHost);

        // So that `actorudp ping` works with every node. An application may use the name for itself.
        Recipients.Register("ping", new Recipient((in ReceivedPayload ping) => ping.ReplyTo?.TrySend(ping.Payload)));
        Tls = remoting is null
            ? TlsContext.Create(settings, TlsOptionsOf(system), Events.Wrap(Logging.GetLogger(system.EventStream, "actor-udp")), Environment.Time)
            : remoting.Tls;
        Identity = new LocalIdentity(Uid, settings.ClusterId, settings.NodeName.Length > 0 ? settings.NodeName : system.Name, "")
        {
            ApplicationVersion = (uint)settings.ApplicationVersion,
            AcceptsFormats = remoting?.AcceptsFormats == true,
        };
        TransportMetrics.Add(this);

        // Creates the source of the traces, about which .NET asks the application's listeners.
        _ = TraceContext.HasListeners;
    }

    public ExtendedActorSystem System { get; }

    public EventQueue Events { get; }

    /// <summary>The actor system's logger, for code that may run on the transport's thread.</summary>
    public ILoggingAdapter Log { get; }

    public UdpSettings Settings { get; }

    /// <summary>How payloads are compressed on connections that this node dials, if the peer allows it.</summary>
    public Compression Compression => Protocol.CompressionOf(isEncrypted: Tls?.DialsTls == true);

    /// <summary>The configuration path of the settings, for log and error messages.</summary>
    public string Section { get; init; } = SettingKeys.Section;

    /// <summary>Akka's remoting on this transport, or null.</summary>
    public IRemoting? Remoting { get; }

    public TransportEnvironment Environment { get; }

    public ProtocolSettings Protocol { get; }

    public TransportClock Clock { get; }

    /// <summary>
    /// Receives datagrams and runs the endpoint actors. Null in a simulated network, where they run on the default dispatcher.
    /// </summary>
    public EndpointThread? Thread { get; }

    public DeadlineTimer Timer { get; }

    public TransportCounters Counters { get; } = new();

    public SendTotals SendTotals { get; } = new();

    public ulong Uid { get; }

    public SocketBuffers Buffers { get; }

    public ListenerSocket Listener { get; }

    /// <summary>Accepts datagrams over TCP. Null if this node doesn't.</summary>
    public TcpAcceptor? Tcp { get; private set; }

    /// <summary>Whether this node works without its UDP or its TCP port, because that couldn't be opened.</summary>
    public bool IsPortTaken { get; set; }

    /// <summary>The connections over TCP and WebSocket that other hosts have opened.</summary>
    public AcceptedPaths Accepted { get; }

    /// <summary>Configures each WebSocket that this node opens. Null: the defaults of .NET.</summary>
    public Func<PeerAddress, ClientWebSocketOptions, CancellationToken, ValueTask>? ConfigureWebSocket { get; set; }

    /// <summary>How datagrams may travel. Akka's remoting has its own path over TCP, and simulated networks have none.</summary>
    public PathKind Path => Remoting is null && !Environment.Network.IsSimulated ? Settings.Path : PathKind.Udp;

    public RecipientRegistry Recipients { get; } = new();

    /// <summary>This node's identity in handshakes. The advertised address is added when the listener is bound.</summary>
    public LocalIdentity Identity { get; private set; }

    /// <summary>The connections by the IDs in datagrams.</summary>
    public ConnectionTable<EndpointLink, InboundLink> Connections { get; }

    /// <summary>Decides about dialers. Null until the listener is bound.</summary>
    public Endpoint<EndpointLink, InboundLink> Endpoint { get; private set; } = null!;

    /// <summary>Wakes the listener actor, and queues the datagrams of TLS handshakes for it. Null until the listener is bound.</summary>
    public EndpointLink ListenerLink { get; private set; } = null!;

    /// <summary>This node's certificate and its rules for those of peers. Null without a certificate.</summary>
    public TlsContext? Tls { get; }

    /// <summary>The parent of all endpoint actors.</summary>
    public IActorRef Supervisor { get; private set; } = ActorRefs.Nobody;

    /// <summary>The listener actor of this transport.</summary>
    public IActorRef ListenerActor { get; set; } = ActorRefs.Nobody;

    /// <summary>The address that this node advertises. Null until the listener is bound.</summary>
    public PeerAddress LocalAddress { get; private set; } = null!;

    /// <summary>Whether this node is shutting down.</summary>
    public bool IsShuttingDown
    {
        get => Connections.IsShuttingDown;
        set => Connections.IsShuttingDown = value;
    }

    /// <summary>The largest datagram in bytes that the sockets receive. Peers may send larger ones than this node does.</summary>
    public int MaximumDatagram => ActorUdp.Protocol.Wire.Datagram.MaximumSize;

    /// <summary>
    /// Returns true to refuse connections with a peer incarnation, given its address and UID, for example because it is
    /// quarantined. Called by many threads for each dial and answer. Null to accept all.
    /// </summary>
    public Func<PeerAddress, ulong, bool>? Refuses { get; set; }

    public int InboundCount => Connections.InboundCount;

    /// <summary>Number of peers that messages of each host name, and that the application hasn't requested.</summary>
    public HostCounts NamedPeers { get; } = new();

    /// <summary>The running checks of <see cref="PathProbe"/>, which end with the answer, by connection ID.</summary>
    public ConcurrentDictionary<ulong, TaskCompletionSource> Probes { get; } = new();

    /// <summary>Number of lookups of host names that messages of each host have caused and that haven't ended.</summary>
    public HostCounts Lookups { get; } = new();

    public ICollection<PeerLink> Peers => _peers.Values;

    public ICollection<InboundLink> Inbound => Connections.Inbound;

    /// <summary>An unpredictable random number other than 0, for connection IDs and UIDs.</summary>
    public ulong NewId()
    {
        Span<byte> bytes = stackalloc byte[8];
        ulong id;
        do
        {
            Environment.Random.GetBytes(bytes);
            id = BitConverter.ToUInt64(bytes);
        }
        while (id == 0);

        return id;
    }

    public void Publish(TransportEvent message) => Events.Publish(message);

    /// <summary>
    /// Reports a received message that can't be delivered. Peers cause this, so that only one message a minute is logged for each peer, reason
    /// and subject.
    /// </summary>
    /// <param name="dropped">The event.</param>
    /// <param name="subject">The type or the recipient, whichever is the reason.</param>
    public void ReportDropped(MessageDropped dropped, string subject = "")
    {
        Counters.Count(dropped.Reason);
        PublishUnlessFull(dropped);
        if (_drops.IsDue(dropped.Peer, HashCode.Combine(dropped.Reason, subject)))
        {
            Log.Warning(
                "A message from {0} is dropped: {1} {2}. Others like it are logged once a minute, and counted in {3}.",
                dropped.Peer, dropped.Reason, SettingKind.Quote(dropped.Detail), TransportMetrics.Dropped);
        }
    }

    /// <summary>
    /// Reports a TLS handshake that a peer began and that failed. Unknown hosts cause this, so that only one a minute is logged
    /// for each problem.
    /// </summary>
    public void ReportFailedHandshake(ArrivalPath path, SecureExchangeFailure failure)
    {
        var peer = PeerAddress.Parse(path.ToString());
        Counters.Count(failure.Problem);
        PublishUnlessFull(new TlsFailed(peer, IsInbound: true, failure.Problem, failure.Text));
        if (_rejections.IsDue(failure.Problem, 0))
        {
            Log.Warning(
                "{0} began a TLS handshake, which failed: {1} Others with the same reason are logged once a minute, and counted in {2}.",
                peer.HostAndPort, SettingKind.Quote(failure.Text), TransportMetrics.RejectedHandshakes);
        }
    }

    /// <summary>
    /// Reports a peer that was rejected because of its Hello. Peers cause this, so that only one a minute is logged for each
    /// reason.
    /// </summary>
    public void ReportRejected(ArrivalPath path, (RejectReason Reason, string Text) rejection)
    {
        if (rejection.Reason == RejectReason.TlsMismatch)
        {
            ReportFailedHandshake(path, Endpoint.Handshake.Tls == TlsPolicy.Required
                ? new(SecureExchangeProblem.NoCertificate, "the node has dialed without TLS, which this node requires. Configure TLS there.", "")
                : new(SecureExchangeProblem.NoAgreement, "the node has dialed with TLS, but this node has no certificate. Configure TLS here.", ""));
            return;
        }
        var peer = PeerAddress.Parse(path.ToString());
        Counters.Count(rejection.Reason);
        PublishUnlessFull(new DialerRejected(peer, rejection.Reason, rejection.Text));
        if (_rejections.IsDue(rejection.Reason, 0))
        {
            Log.Warning(
                "Rejected a connection from {0} ({1}): {2}. Others with the same reason are logged once a minute.",
                peer.HostAndPort, rejection.Reason, SettingKind.Quote(rejection.Text));
        }
    }

    /// <summary>Binds the UDP port, and the TCP port with the same number.</summary>
    /// <exception cref="BindException">A port can't be bound.</exception>
    public void OpenPorts() => Tcp = TcpAcceptor.OpenPorts(this);

    /// <summary>Opens the port that <see cref="IsPortTaken"/> means.</summary>
    /// <returns>False if it is still taken, or open already.</returns>
    public bool TryOpenTakenPort()
    {
        if (!IsPortTaken)
            return false;
        try
        {
            if (Listener.IsDisabled)
                Listener.Open();
            else
                (Tcp = TcpAcceptor.Open(this)).Start();
        }
        catch (BindException)
        {
            return false;
        }
        IsPortTaken = false;
        return true;
    }

    /// <summary>Starts the actors. Call it when the ports are bound.</summary>
    /// <param name="name">The supervisor's name.</param>
    /// <returns>The supervisor.</returns>
    public IActorRef Start(string name)
    {
        var local = AdvertisedAddress.Of(Settings, Listener.LocalEndPoint, out var advertise);
        LocalAddress = local;
        Identity = Identity with { AdvertisedAddress = advertise ? local.HostAndPort : "" };

        // The same after a restart of the process, so that peers detect the restart at once. Without an advertised address, nothing distinguishes
        // this node from others.
        var secret = Settings.ResetSecret.Length > 0 ? Settings.ResetSecret : Tls?.ResetSecret ?? Settings.ClusterId;
        var resetKey = advertise ? ListenerHandshake.DeriveResetKey(secret, local.HostAndPort) : RandomNumberGenerator.GetBytes(Cookie.KeySize);
        var handshake = new ListenerHandshake(Protocol, Identity, RandomNumberGenerator.GetBytes(Cookie.KeySize), resetKey)
        {
            Tls = Tls is null ? TlsPolicy.Refused : Tls.AcceptsPlain ? TlsPolicy.Allowed : TlsPolicy.Required,
        };
        ListenerLink = new EndpointLink(this, local);
        Endpoint = new(Protocol, Identity, handshake, Connections, NewId, path => Tls!.Accept(path.ToString()!, ListenerLink.Wake))
        {
            Refuses = dialer => Refuses is { } refuses && refuses(InboundLink.NameOf(dialer, dialer.ConnectionId), dialer.Uid),
            FindOtherAddress = dialed => AdvertisedAddress.IsOwn(this, dialed) ? null : local.HostAndPort,
        };
        Supervisor = System.SystemActorOf(EndpointSupervisor.Props(this), name);
        Tcp?.Start();
        return Supervisor;
    }

    /// <summary>Creates a connection, which dials later.</summary>
    /// <param name="peer">The peer.</param>
    /// <param name="wake">Called by any thread when the connection must be polled.</param>
    public OutboundConnection NewOutboundConnection(PeerAddress peer, Action wake)
    {
        // A unix peer can't reach an IP address of this node with its socket, and the other way round. It answers the socket that
        // dials it. WebSockets have a direction, too: the other end may be unable to open one.
        var path = peer.IsUnadvertised ? PathTo(peer) : null;
        var isUnix = path is null ? peer.UnixPath is not null : path.Source.Family == AddressFamily.Unix;
        var isWebSocket = path is null ? peer.NeedsConnection : path.Socket is TcpPath { IsWebSocket: true };
        var isReachable = !isWebSocket && isUnix == (LocalAddress.UnixPath is not null);
        var identity = isReachable ? Identity : Identity with { AdvertisedAddress = "" };
        var dialed = peer.IsUnadvertised || isWebSocket ? "" : peer.HostAndPort;
        OutboundTls? tls = Tls?.DialsTls == true ? new(() => Tls.Dial(peer, wake), dialed) : null;
        return new(Protocol, identity, Connections.NewId, NewId(), Clock.Now, tls) { Refuses = uid => Refuses?.Invoke(peer, uid) == true };
    }

    /// <summary>
    /// Closes all connections with incarnations that <see cref="Refuses"/> rejects, and reports their unacknowledged messages.
    /// Call it when <see cref="Refuses"/> rejects more than before. Thread-safe.
    /// </summary>
    public void DropRefused()
    {
        foreach (var link in Peers.Where(l => Refuses?.Invoke(l.Peer, l.Connection.RemoteUid) == true))
            link.Drop(UndeliveredReason.Rejected);
        foreach (var link in Inbound.Where(l => Refuses?.Invoke(l.Peer, l.Connection.Peer.Uid) == true))
            link.Actor?.Tell(new CloseLink(CloseReason.Requested), ActorRefs.NoSender);
    }

    /// <summary>Returns the link to a peer and creates it if necessary.</summary>
    /// <param name="peer">The peer's address.</param>
    /// <param name="introducer">The connection whose messages name the peer; null if the application requested it.</param>
    /// <param name="keeps">Whether to keep the connection if the application requested it (see <see cref="PeerLink.IsKept"/>).</param>
    public PeerLink PeerOf(PeerAddress peer, Introducer? introducer = null, bool keeps = true)
    {
        if (_peers.TryGetValue(peer, out var known))
        {
            if (introducer is null)
                known.Request(keeps);
            else
                known.Introductions.TryAdd(introducer);
            return known;
        }
        var link = new PeerLink(this, peer);
        if (introducer is null)
        {
            link.Request(keeps);
        }
        else
        {
            // The introducer's connection may have ended since then.
            foreach (var dialer in Inbound.Where(dialer => dialer.Peer == peer))
                link.Introductions.TryAdd(dialer.Introducer);
        }
        var winner = _peers.GetOrAdd(peer, link);
        if (ReferenceEquals(winner, link))
        {
            SendTotals.Add(link.Connection);
            if (IsShuttingDown)
            {
                Remove(link, UnavailableReason.ShuttingDown, ReasonText.Of(UnavailableReason.ShuttingDown, ""));
            }
            else if (peer.IsUnadvertised && PathTo(peer) is null)
            {
                Remove(link, UnavailableReason.Closed, $"{peer} advertises no address and is not connected");
            }
            else if (introducer is not null && !link.Introductions.TryAdd(introducer))
            {
                Remove(
                    link,
                    UnavailableReason.Closed,
                    $"{peer} wasn't dialed: messages from one host already name {Settings.MaximumInboundConnectionsPerHost} peers ({Section}.maximum-inbound-connections-per-host)");
            }
            else
            {
                Supervisor.Tell(new StartSender(link), ActorRefs.NoSender);
            }
        }
        return winner;
    }

    public PeerLink? FindPeer(PeerAddress peer) => _peers.GetValueOrDefault(peer);

    public void Remove(PeerLink link, UnavailableReason reason, string text)
    {
        _peers.TryRemove(new KeyValuePair<PeerAddress, PeerLink>(link.Peer, link));
        Unroute(link);
        link.Inbox.Close();
        link.OnRemoved(new PeerUnavailableException(link.Peer, reason, text));

        // Another thread may have queued a message meanwhile.
        link.GiveUp();
        SendTotals.Remove(link.Connection);
    }

    /// <summary>
    /// Routes datagrams with the connection's IDs to its link. The sender actor calls it whenever they may have changed.
    /// </summary>
    public void Route(PeerLink link) => link.RoutedIds = Connections.Route(link, link.Connection, link.RoutedIds);

    public void Unroute(PeerLink link) => link.RoutedIds = Connections.Route(link, null, link.RoutedIds);

    /// <summary>Removes the link after its actor has stopped.</summary>
    public void Remove(InboundLink link)
    {
        Unlist(link);
        link.Inbox.Close();
        Remoting?.OnEnded(link);
    }

    /// <summary>Removes a connection from the table, so that its dialer gets Resets. The caller stops its actor.</summary>
    public void Unlist(InboundLink link)
    {
        if (Connections.Remove(link) && link.Peer.IsUnadvertised)
        {
            // The peer advertises no address, so this path was the only one.
            FindPeer(link.Peer)?.Drop(UndeliveredReason.ClosedByPeer);
        }
    }

    public bool IsListed(InboundLink link) => Connections.FindInbound(link.Connection.Peer) == link;

    /// <summary>The path to a peer without an advertised address: the one that its own datagrams take.</summary>
    public ArrivalPath? PathTo(PeerAddress unadvertised) =>
        Connections.Find(unadvertised.ConnectionId) is InboundLink link && link.Peer == unadvertised ? link.Path : null;

    public void Dispose()
    {
        Listener.Dispose();
        Tcp?.Dispose();
        Accepted.Dispose();
        Thread?.Dispose();
        Timer.Dispose();
        TransportMetrics.Remove(this);
        Tls?.Dispose();
    }

    private static TlsOptions? TlsOptionsOf(ActorSystem system) =>
        system.Settings.Setup.Get<TlsSetup>() is { HasValue: true } setup ? setup.Value.Options : null;

    /// <summary>Akka's messages may have the maximum size without their headers, on every channel.</summary>
    private static UdpSettings WithHeaders(UdpSettings settings)
    {
        var maximum = Math.Min(settings.MaximumMessageSize, (1 << 30) - IRemoting.MaximumHeader) + IRemoting.MaximumHeader;
        return settings with { MaximumMessageSize = maximum, ControlMaximumMessageSize = maximum };
    }

    // Peers can cause any number of these events.
    private void PublishUnlessFull(TransportEvent caused)
    {
        if (!Events.IsFull)
            Publish(caused);
    }

    private void ReportSegmentationRefused(IPEndPoint socket, SocketError error)
    {
        Counters.SegmentationRefused();
        Log.Info(
            "Segmentation offload is not available for socket {0} ({1}). Datagrams are sent one by one, which is slower. "
            + "'ethtool -K DEVICE tx on' may enable it.",
            socket, error);
        Publish(new SegmentationRefused(socket, error));
    }

    private int _clampReported;

    private void ReportClampedOnce(string buffer, long requested, long granted)
    {
        var bit = buffer == "receive" ? 1 : 2;
        if ((Interlocked.Or(ref _clampReported, bit) & bit) == 0)
        {
            Log.Info(
                "The system limits the socket {0} buffer to {1} bytes; {2}.socket-{0}-buffer is {3}. "
                + "Raise the system's limit to avoid packet loss (Linux: net.core.rmem_max and net.core.wmem_max).",
                buffer, granted, Section, requested);
            Publish(new SocketBufferClamped(buffer, requested, granted));
        }
    }
}
