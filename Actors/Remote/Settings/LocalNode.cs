using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using ActorUdp.Security;
using ActorUdp.Sockets;
using ActorUdp.Timing;

namespace ActorUdp.Remote.Settings;

/// <summary>This node: its actor system, its log, its settings in force and its transport. Thread-safe.</summary>
internal sealed class LocalNode
{
    private readonly ILoggingAdapter _directLog;

    /// <exception cref="ConfigurationException">A setting is invalid.</exception>
    public LocalNode(ActorSystemImpl system, RemoteActorRefProvider provider)
    {
        (System, Provider, _directLog) = (system, provider, TransportLog.Of(system));
        Log = EventQueue.Of(system).Wrap(_directLog);
        Checks = new(Log);
        StartsConfined = LocalMode.Applies(system.Settings.Setup, system.Settings.Config);
        Config = TransportSections.Resolve(system.Settings.Config);
        var akka = provider.RemoteSettings;
        UdpSettings.ThrowIfAny([.. RemoteSettingsValidator.Check(Config, akka.TransportNames)]);
        foreach (var (section, transport) in akka.TransportNames.Zip(akka.Transports))
            transport.Config = Config.GetConfig(section);
        Limits = new(Config);
        Timeouts = RemoteDefaults.TimeoutsOf(Config, akka, Limits);

        // Akka's own transport starts next, and may use the same certificate.
        var environment = TransportEnvironment.Of(system);
        Visitors = new(environment.Time);
        Chosen = SettingsReader.Read(OwnSection.In(Config), [], RemoteDefaults.Settings);

        // Nobody can reach a simulated node, so it may run without the TLS that its application asks for.
        var isUnprotected = environment.Network.IsSimulated && AkkaTls.IsLeftOut(system.Settings.Setup, Config, Section, Chosen);
        Tls = isUnprotected ? null : AkkaTls.Create(system.Settings.Setup, Config, Section, Log, environment.Time);
        if (Tls is { Node.HasMode: true })
            TcpSettings.Validate(Config, Tls.Node.Mode);
        NeedForUdp = TcpProtection.FindNeedForUdp(Config, Chosen, hasCluster: provider is Akka.Cluster.ClusterActorRefProvider);
        OnlyTcpProtection = TcpProtection.Find(Config, Chosen, Tls?.Settings.TlsMode ?? TlsMode.Auto, environment.Network);
        if (OnlyTcpProtection is not null && NeedForUdp is not null)
        {
            Tls?.Dispose();
            throw new ConfigurationException(PathRule.Conflict(OnlyTcpProtection, NeedForUdp));
        }
    }

    public ActorSystemImpl System { get; }

    public RemoteActorRefProvider Provider { get; }

    public ILoggingAdapter Log { get; }

    public FeatureChecks Checks { get; }

    public Address DefaultAddress => Provider.Transport.DefaultAddress;

    /// <summary>Whether the <see cref="LocalMode"/> applies.</summary>
    public bool StartsConfined { get; }

    /// <summary>
    /// The settings of section <c>actor-udp</c>, for decisions before the transport exists. It rejects invalid ones later.
    /// </summary>
    public UdpSettings Chosen { get; }

    /// <summary>What UDP would bypass, so that this node only uses TCP; null if nothing.</summary>
    public string? OnlyTcpProtection { get; }

    /// <summary>The setting that needs UDP; null if there is none.</summary>
    public string? NeedForUdp { get; }

    /// <summary>The value of <c>path</c> that the node starts with.</summary>
    public PathKind Path => OnlyTcpProtection is null ? Chosen.Path : PathKind.Tcp;

    /// <summary>Those of Akka's TCP port, which opens before the transport exists.</summary>
    public TcpVisitors Visitors { get; }

    /// <summary>Whether only the <see cref="Visitors"/> may dial over UDP. Known when the transport starts.</summary>
    public bool GuardsUdp { get; private set; }

    public string Section => Provider.RemoteSettings.TransportNames[0];

    public TcpSettings Tcp => new(Provider.RemoteSettings.Transports[0].Config, TransportEnvironment.Of(System).Network);

    /// <summary>
    /// Null until the transport is about to start, like the following properties. Only for code that works on the transport
    /// itself. Other code uses those properties.
    /// </summary>
    public TransportCore Core { get; private set; } = null!;

    /// <summary>Whether the following properties have their values. Akka's TCP port opens earlier.</summary>
    public bool HasTransport => Core is not null;

    public NodeServices Services => Core.Services;

    public TransportClock Clock => Services.Clock;

    public UdpSettings Settings => Services.Settings;

    public ProtocolSettings Protocol => Services.Protocol;

    public Compression Compression => Services.Compression;

    public IDatagramNetwork Network => Services.Environment.Network;

    public OutboundLinks Outbound => Core.Outbound;

    public InboundLinks Inbound => Core.Inbound;

    public RefusedPeers Refused => Core.Refused;

    public TransportCounters Counters => Services.Counters;

    public MeteredNode Metered => Core.Metered;

    /// <summary>Runs the ordinary lanes.</summary>
    public DeliveryExecutor Messages { get; private set; } = null!;

    /// <summary>Runs the control lanes.</summary>
    public DeliveryExecutor Control { get; private set; } = null!;

    /// <summary>The configuration of the actor system, with the values in force in the sections of Akka's transports.</summary>
    public Config Config { get; }

    public RaisedLimits Limits { get; }

    public TransportTls? Tls { get; }

    public PeerTimeouts Timeouts { get; }

    /// <summary>For a line about each message. A slow logger slows the caller, so that no line is left out.</summary>
    public ILoggingAdapter MessageLog => EndpointThread.IsCurrent ? Log : _directLog;

    /// <summary>Whether Akka's own remoting can carry messages. Otherwise, it only provides the address.</summary>
    public bool HasTcp { get; private set; }

    /// <summary>Whether datagrams may travel through Akka's own remoting.</summary>
    public bool AllowsTcp => HasTcp && Settings.Path != PathKind.Udp;

    /// <summary>Whether the transport has ended. From then on, all messages become dead letters.</summary>
    public bool IsShutDown { get; set; }

    /// <summary>Akka's own remoting has started, and the transport starts next.</summary>
    public void Start()
    {
        if (OnlyTcpProtection is not null)
            _directLog.Warning("{Problem}", PathRule.Explain(OnlyTcpProtection));
        if (StartsConfined)
            _directLog.Info("No setting gives this node an address, so it only listens on 127.0.0.1.");
        AkkaTls.Start(this);
        string[] protocols = [.. Provider.Transport.Addresses.Select(address => address.Protocol)];
        UdpSettings.ThrowIfAny([.. RemoteSettingsValidator.CheckSeedNodes(System.Settings.Config, protocols)]);
        HasTcp = RemoteDefaults.IsTcp(Config.GetConfig(Section));

        // A transport that we don't know may have no TCP port.
        var isOpenByChoice = Path == PathKind.Udp || Tls?.Settings.TlsMode == TlsMode.Require;
        GuardsUdp = HasTcp && !isOpenByChoice && !TcpProtection.IsUnknown(Config, Section);
    }

    /// <summary>Whether a connection to or from a system has just got a datagram, and doesn't need TCP. Any thread.</summary>
    public bool HearsOverUdp(Address system)
    {
        if (!HasTransport || !AkkaAddresses.TryToPeer(system, out var peer))
            return false;
        var since = new MonotonicNanos(Clock.Now.Value - (2 * PeerRoute.DialGrace));
        var outbound = Outbound.Find(peer);
        if (outbound is { UsesTcp: false, Connection.State: OutboundState.Established } && outbound.Connection.Heard.At > since)
            return true;
        var overUdp = Inbound.DialersAt(peer).Where(link => link is { Path.IsTcp: false, Connection.IsClosedByPeer: false });
        return overUdp.Any(link => link.Connection.HeardAt > since);
    }

    public void Attach(TransportCore core)
    {
        Core = core;
        Messages = DeliveryExecutor.ForMessages(System);
        Control = DeliveryExecutor.ForControl(System);
    }

    /// <summary>
    /// When work that begins now must leave its thread, by <see cref="Environment.TickCount64"/>. A simulation has no such time,
    /// because it must not depend on the machine's speed.
    /// </summary>
    public long EndOfTurn() => Network.IsSimulated ? long.MaxValue : Environment.TickCount64 + DeliveryExecutor.MaximumTurn;
}
