using System.Diagnostics.CodeAnalysis;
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

    // Akka starts its loggers after the constructor.
    private readonly string? _legacyProblem;

    public LocalNode(ActorSystemImpl system, RemoteActorRefProvider provider)
    {
        (System, Provider, _directLog) = (system, provider, TransportLog.Of(system));
        Log = EventQueue.Of(system).Wrap(_directLog);
        Checks = new(Log);
        var config = system.Settings.Config;
        StartsConfined = LocalMode.Applies(system.Settings.Setup);
        try
        {
            Configure(TransportSections.Resolve(config));
        }
        catch (Exception e) when (TransportSections.HasLegacy(config))
        {
            // Releases up to 0.5.0 didn't read the section, and their configurations must still start.
            Tls?.Dispose();
            Configure(TransportSections.Resolve(config, OwnSection.IsAddress));
            _legacyProblem = $"ActorUdp only takes the address from {TransportSections.Legacy}, and no settings of TLS, because "
                + $"of this problem: {TransportSections.AsWritten(config, e.Message)}";
        }

        // DotNetty wouldn't start either, but with a mode, those releases did.
        if (Tls is { Node.HasMode: true } && TransportSections.HasLegacy(config)
            && Tcp.FindAddressProblem() is { } problem)
        {
            Tls.Dispose();
            Configure(TransportSections.Resolve(config, static _ => false));
            _legacyProblem = $"ActorUdp ignores {TransportSections.Legacy}, because {problem}. Correct or remove that section.";
        }
    }

    public ActorSystemImpl System { get; }

    public RemoteActorRefProvider Provider { get; }

    public ILoggingAdapter Log { get; }

    public FeatureChecks Checks { get; }

    public Address DefaultAddress => Provider.Transport.DefaultAddress;

    /// <summary>Whether the <see cref="LocalMode"/> applies.</summary>
    public bool StartsConfined { get; }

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
    public Config Config { get; private set; }

    public RaisedLimits Limits { get; private set; }

    public TlsContext? Tls { get; private set; }

    public Patience Patience { get; private set; }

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
        if (_legacyProblem is not null)
            _directLog.Warning("{Problem}", _legacyProblem);
        if (StartsConfined)
            _directLog.Info("Nothing configures remoting, so this node only listens on 127.0.0.1.");
        AkkaTls.Start(this);
        string[] protocols = [.. Provider.Transport.Addresses.Select(address => address.Protocol)];
        UdpSettings.ThrowIfAny([.. RemoteSettingsValidator.CheckSeedNodes(System.Settings.Config, protocols)]);
        HasTcp = RemoteDefaults.IsTcp(Config.GetConfig(Section));
        if (Tls is null && NodeWarnings.FindUnusedTls(Config) is { } unused)
            Log.Warning("{Problem}", TransportSections.AsWritten(System.Settings.Config, unused.Message));
    }

    public void Attach(TransportCore core)
    {
        Core = core;
        Messages = DeliveryExecutor.ForMessages(System);
        Control = DeliveryExecutor.ForControl(System);
    }

    /// <exception cref="ConfigurationException">A setting is invalid.</exception>
    [MemberNotNull(nameof(Config), nameof(Limits), nameof(Patience))]
    private void Configure(Config config)
    {
        var akka = Provider.RemoteSettings;
        UdpSettings.ThrowIfAny([.. RemoteSettingsValidator.Check(config, akka.TransportNames)]);
        foreach (var (section, transport) in akka.TransportNames.Zip(akka.Transports))
            transport.Config = config.GetConfig(section);
        (Config, Limits) = (config, new(config));
        Patience = RemoteDefaults.PatienceOf(config, akka, Limits);

        // Akka's own transport starts next, and may use the same certificate.
        Tls = AkkaTls.Create(System.Settings.Setup, config, akka.TransportNames[0], Log, TransportEnvironment.Of(System).Time);
        if (Tls is { Node.HasMode: true })
            TcpSettings.Validate(config, Tls.Node.Mode);
    }
}
