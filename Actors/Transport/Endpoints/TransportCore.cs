using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Messaging;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Security;
using ActorUdp.Sockets;
using ActorUdp.Timing;

namespace ActorUdp.Endpoints;

/// <summary>
/// Creates the parts of one transport that outlive its actors, and ends them. Only the endpoints and the public API get it; other
/// folders get the parts that they use. Thread-safe.
/// </summary>
internal sealed class TransportCore : IDisposable, INoSerializationVerificationNeeded
{
    /// <param name="system">The actor system.</param>
    /// <param name="settings">The settings.</param>
    /// <param name="remoting">Akka's remoting on this transport, or null.</param>
    public TransportCore(ExtendedActorSystem system, UdpSettings settings, IRemoting? remoting = null)
    {
        System = system;
        Events = EventQueue.Of(system);
        Log = Events.Wrap(TransportLog.Of(system));
        Settings = settings;
        Remoting = remoting;
        Protocol = MachineLimits.Apply(remoting is null ? settings : WithHeaders(settings)).Validate();
        Environment = TransportEnvironment.Of(system);
        Clock = new TransportClock(Environment.Time);
        Reports = new NodeLog(Clock, Counters, Events, Log);

        // Before any thread starts, because invalid files make it throw.
        Tls = remoting is null
            ? TlsContext.Create(settings, TlsOptionsOf(system), Events.Wrap(TransportLog.Of(system)), Environment.Time)
            : remoting.Tls;
        if (!Environment.Network.IsSimulated)
            Threads = new EndpointThreads(system, Clock, settings, prefersBatches: remoting is not null);
        HandlerLock = Threads?.All.Count > 1 ? new() : null;
        system.Settings.InjectTopLevelFallback(EndpointExecutorConfigurator.Reference(system));
        Timer = Thread?.Timer ?? new DeadlineTimer(Clock, "actor-udp-timer");
        Uid = remoting?.UidFrom(NewId()) ?? NewId();
        Buffers = new SocketBuffers(settings.SocketReceiveBuffer, settings.SocketSendBuffer, Reports.OnClamped, settings.BatchIo ? Thread?.Poller : null)
        {
            SegmentationRefused = Reports.OnSegmentationRefused,
            BatchesRefused = Reports.OnBatchesRefused,
            Overflowed = Counters.SocketOverflow,
        };
        WebSockets = new WebSocketDialer(Environment.Network, Environment.Time, Buffers.Pool, settings.IdleTimeout);
        Listener = new ListenerSocket(this);
        Ports = new Ports(this);
        Peers = new PeerTable(this);
        Numbers = new(() => Peers.SelectMany(link => link.Numbered.Tables));
        Connections = new(NewId, settings.MaximumInboundConnections, settings.MaximumInboundConnectionsPerHost);

        // So that `actorudp ping` works with every node. An application may use the name for itself.
        Recipients.Register("ping", new Recipient((in ReceivedPayload ping) => ping.ReplyTo?.TrySend(ping.Payload)));
        Security = new PeerSecurity(this);
        Reports.NamesEachDialer = Tls is { Node.HasMode: true };
        if (remoting is null && Tls is { Node.HasMode: true } && system.Provider.DefaultAddress.HasGlobalScope)
        {
            Log.Warning(
                "actor-udp.tls protects only channels and streams here, and not the actors at {Address}, because "
                    + "akka.actor.provider isn't that of ActorUdp.",
                system.Provider.DefaultAddress);
        }

        // Creates the source of the traces, about which .NET asks the application's listeners.
        _ = TraceContext.HasListeners;
    }

    public ExtendedActorSystem System { get; }

    public EventQueue Events { get; }

    /// <summary>The actor system's logger, for code that may run on the transport's thread.</summary>
    public ILoggingAdapter Log { get; }

    public NodeLog Reports { get; }

    public UdpSettings Settings { get; }

    /// <summary>How payloads are compressed on connections that this node dials, if the peer allows it.</summary>
    public Compression Compression => Protocol.CompressionOf(isEncrypted: Tls?.Node.DialsTls == true);

    /// <summary>Akka's remoting on this transport, or null.</summary>
    public IRemoting? Remoting { get; }

    public TransportEnvironment Environment { get; }

    public ProtocolSettings Protocol { get; }

    public TransportClock Clock { get; }

    /// <summary>
    /// They receive datagrams and run the endpoint actors. Null in a simulated network, where the default dispatcher does that.
    /// </summary>
    public EndpointThreads? Threads { get; }

    /// <summary>The first of the <see cref="Threads"/>. It has the listener's socket, and all work without a link.</summary>
    public EndpointThread? Thread => Threads?.All[0];

    /// <summary>Lets only one of several <see cref="Threads"/> run a handler at a time. Null if there is one thread.</summary>
    public Lock? HandlerLock { get; }

    public DeadlineTimer Timer { get; }

    public TransportCounters Counters { get; } = new();

    public SendTotals SendTotals { get; } = new();

    public ulong Uid { get; }

    public SocketBuffers Buffers { get; }

    public ListenerSocket Listener { get; }

    public Ports Ports { get; }

    public NumberBudget Numbers { get; }

    public WebSocketDialer WebSockets { get; }

    /// <summary>The setting <c>path</c> for channels. Akka's remoting has its own TCP, and simulated networks have none.</summary>
    public PathKind Protocols => Remoting is null && !Environment.Network.IsSimulated ? Settings.Path : PathKind.Udp;

    public RecipientRegistry Recipients { get; } = new();

    public string NodeName => Settings.NodeName.Length > 0 ? Settings.NodeName : System.Name;

    /// <summary>The connections by the IDs in datagrams.</summary>
    public ConnectionTable<EndpointLink, InboundLink> Connections { get; }

    /// <summary>Null until the listener is bound.</summary>
    public Handshakes Handshakes { get; private set; } = null!;

    /// <summary>Null until the listener is bound.</summary>
    public MeteredNode Metered { get; private set; } = null!;

    /// <summary>This node's certificate and its rules for those of peers. Null without a certificate.</summary>
    public TlsContext? Tls { get; }

    public PeerSecurity Security { get; }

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
    public int MaximumDatagram => Datagram.MaximumSize;

    public PeerTable Peers { get; }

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

    /// <summary>Starts the actors. Call it when the ports are bound.</summary>
    /// <param name="name">The supervisor's name.</param>
    /// <returns>The supervisor.</returns>
    public IActorRef Start(string name)
    {
        LocalAddress = AdvertisedAddress.Of(Settings, Listener.LocalEndPoint, out var advertise);
        Handshakes = new Handshakes(this, advertise);
        TransportMetrics.Add(Metered = new MeteredNode
        {
            Name = NodeName,
            Address = LocalAddress.HostAndPort,
            Counters = Counters,
            SendTotals = SendTotals,
            Events = Events,
            Log = Log,
            Peers = () => Peers.Where(link => !link.IsResting)
                .Select(link => (link.Connection.Stats, link.UsesTcp ? "tcp" : link.UsesUnixSocket ? "unix" : "udp")),
            BusyThreads = () => (Threads?.All ?? []).Select(thread => (thread.Name, thread.BusyTime)),
            InboundConnections = () => Connections.InboundCount,
            WaitingBytes = () => Remoting?.WaitingBytes ?? 0,
            UnserializedMessages = () => Remoting?.UnserializedMessages ?? 0,
            HeldMessages = () => Remoting?.HeldMessages ?? 0,
            BusyPeers = () => Remoting?.BusyPeers ?? 0,
            Statistics = () => Remoting?.ReadStatistics(Audience.Metrics),
            Problems = () => NodeProblems.Of(this),
            Security = new(Tls, Security.Issuers),
            SystemName = System.Name,
            Members = () => Remoting?.Members.Select(member => member.Address) ?? [],
        });
        Supervisor = System.SystemActorOf(EndpointSupervisor.Props(this), name);
        ThreadWatch.Start(this, Threads?.All ?? []);
        Ports.Start();
        Security.Start();
        return Supervisor;
    }

    public void Dispose()
    {
        Security.Dispose();
        Listener.Dispose();
        Ports.Dispose();
        Threads?.Dispose();
        Timer.Dispose();
        if (Metered is not null)
            TransportMetrics.Remove(Metered);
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
}
