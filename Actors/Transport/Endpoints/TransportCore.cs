using ActorUdp.Diagnostics;
using ActorUdp.Messaging;
using ActorUdp.Protocol;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// Creates the parts of one transport from the bottom up, gives each the ones that it needs, starts the actors, and ends it all.
/// No part gets this object. Its properties are for <see cref="UdpTransport"/>, the other packages, and the specs. Thread-safe.
/// </summary>
internal sealed class TransportCore : IDisposable
{
    private readonly Handshakes _handshakes;
    private readonly IAkkaReceivers? _remoting;

    /// <param name="services">
    /// Those of the node. They exist before any thread starts, because invalid settings make them throw.
    /// </param>
    /// <param name="remoting">Akka's remoting on this transport, or null.</param>
    public TransportCore(NodeServices services, IRemotingEntrance? remoting)
    {
        Services = services;
        _remoting = remoting;
        var settings = services.Settings;

        // Threads.
        Threads = new EndpointThreads(services);
        services.System.Settings.InjectTopLevelFallback(EndpointExecutorConfigurator.Reference(services.System));
        ListenerLink = new EndpointLink(services, Threads, Threads.First);

        // Ports.
        Buffers = NewBuffers(services, Threads);
        Listener = new ListenerSocket(services, Buffers);
        Ports = new Ports(services, Listener);
        Identity = new OwnIdentity(services, Listener);

        // The connections that peers dial.
        Connections = new(services.NewId, settings.MaximumInboundConnections, settings.MaximumInboundConnectionsPerHost);
        Inbound = new InboundLinks(services, Threads, Identity, Connections);

        // Admission.
        Refused = new RefusedPeers(services);
        _handshakes = new Handshakes(services, Identity, Connections, new UdpGate(services, Inbound), Refused, ListenerLink);
        ConnectionFactory = new ConnectionFactory(services, Identity, Inbound, Refused, Connections);

        // Datagrams.
        Sockets = new RoutedSockets(services, Buffers, Connections, _handshakes, ConnectionFactory);
        Streams = new TcpAcceptor(services, Sockets);
        WebSockets = new WebSocketDialer(
            services.Environment.Network, services.Environment.Time, Buffers.Pool, settings.IdleTimeout, services.Callbacks);

        // The connections that this node dials.
        var numbers = new NumberBudget(() => Outbound!.SelectMany(link => link.Numbered.Tables));
        var channelParts = new ChannelLinkParts(Inbound, Sockets, WebSockets);
        var linkConnections = new LinkConnections(services, ConnectionFactory, Connections, numbers);
        Outbound = new OutboundLinks(
            services, Threads, Inbound, linkConnections, Listener, Sockets, Refused, channelParts, remoting?.Links);
        RefusedDialers = new RefusedDialers(Outbound, Inbound, Refused);
        Security = new PeerSecurity(services, Outbound, Inbound);
    }

    public NodeServices Services { get; }

    public EndpointThreads Threads { get; }

    public EndpointLink ListenerLink { get; }

    public SocketBuffers Buffers { get; }

    public ListenerSocket Listener { get; }

    public Ports Ports { get; }

    public OwnIdentity Identity { get; }

    /// <summary>The links of both directions, by the IDs in datagrams.</summary>
    public ConnectionTable<EndpointLink, InboundLink> Connections { get; }

    public InboundLinks Inbound { get; }

    public RefusedPeers Refused { get; }

    public ConnectionFactory ConnectionFactory { get; }

    public RoutedSockets Sockets { get; }

    public TcpAcceptor Streams { get; }

    public WebSocketDialer WebSockets { get; }

    public OutboundLinks Outbound { get; }

    public RefusedDialers RefusedDialers { get; }

    public PeerSecurity Security { get; }

    public RecipientRegistry Recipients { get; } = new();

    /// <summary>Null until <see cref="Start"/>.</summary>
    public MeteredNode Metered { get; private set; } = null!;

    /// <summary>The parent of all endpoint actors.</summary>
    public IActorRef Supervisor { get; private set; } = ActorRefs.Nobody;

    /// <summary>What is wrong with this node now.</summary>
    public Problem[] Problems() => NodeProblems.Of(Services, Outbound);

    /// <summary>Starts the actors. Call it when the ports are bound.</summary>
    public void Start()
    {
        Identity.OnBound();
        _handshakes.Start();
        Metered = NewMeteredNode();
        TransportMetrics.Add(Metered);
        var listener = OrdinaryDispatcher.For(LocalProps.Of(() =>
            new Listener(Services, Listener, Ports, Identity, Sockets, Streams, _handshakes, Inbound, Outbound, RefusedDialers)));
        var endpoints = new EndpointProps(Services, Threads, Outbound, Inbound, Recipients, Metered, _remoting);
        var supervisor = LocalProps.Of(() => new EndpointSupervisor(Services, Threads, Outbound, Inbound, listener, endpoints));
        Supervisor = Services.System.SystemActorOf(OrdinaryDispatcher.For(supervisor), "actor-udp");
        Outbound.Start(Supervisor);
        ThreadWatch.Start(Services, Threads.All);
        Streams.Start(Ports.Tcp);
        Security.Start();
    }

    public void Dispose()
    {
        Security.Dispose();
        Streams.Dispose();
        Ports.Dispose();
        Threads.Dispose();
        if (Metered is not null)
            TransportMetrics.Remove(Metered);
        Services.Tls?.Dispose();
    }

    private static SocketBuffers NewBuffers(NodeServices services, EndpointThreads threads)
    {
        var settings = services.Settings;
        var poller = settings.BatchIo ? threads.First?.Poller : null;
        return new SocketBuffers(settings.SocketReceiveBuffer, settings.SocketSendBuffer, services.Reports.OnClamped, poller)
        {
            SegmentationRefused = services.Reports.OnSegmentationRefused,
            SafeDatagram = settings.DatagramSize,
            Overflowed = services.Counters.SocketOverflow,
        };
    }

    private static string ConnectionOf(OutboundLink link) => link.UsesTcp ? "tcp" : link.UsesUnixSocket ? "unix" : "udp";

    private MeteredNode NewMeteredNode() => new()
    {
        Name = Services.NodeName,
        Address = Identity.Address.HostAndPort,
        Counters = Services.Counters,
        Events = Services.Events,
        Callbacks = Services.Callbacks,
        Peers = () => Outbound.Where(link => !link.IsResting).Select(link => (link.Connection.Stats, ConnectionOf(link))),
        BusyThreads = () => Threads.All.Select(thread => (thread.Name, thread.BusyTime)),
        InboundConnections = () => Connections.InboundCount,
        WaitingBytes = () => Services.Remoting?.WaitingBytes ?? 0,
        UnserializedMessages = () => Services.Remoting?.UnserializedMessages ?? 0,
        HeldMessages = () => Services.Remoting?.HeldMessages ?? 0,
        BusyPeers = () => Services.Remoting?.BusyPeers ?? 0,
        Statistics = () => Services.Remoting?.ReadStatistics(Audience.Metrics),
        Problems = Problems,
        Security = new(Services.Tls, Security.Issuers),
        SystemName = Services.System.Name,
        Members = () => Services.Remoting?.Members.Select(member => member.Address) ?? [],
    };
}

/// <summary>Akka's remoting, as the transport's wiring sees it.</summary>
internal interface IRemotingEntrance : IRemoting, IAkkaReceivers
{
    /// <summary>Creates Akka's parts of each link that this node dials.</summary>
    ILinkParts Links { get; }

    /// <summary>The transport is about to open its ports.</summary>
    void Attach(TransportCore core);
}

/// <summary>An actor reference provider whose references use this transport.</summary>
internal interface IRemotingProvider : IUdpProvider
{
    IRemotingEntrance Remoting { get; }
}
