using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Protocol;
using ActorUdp.Security;
using ActorUdp.Sockets;
using ActorUdp.Timing;

namespace ActorUdp.Endpoints;

/// <summary>
/// What all parts of a transport need: settings, clock, log and counters. It leads to no socket, link or actor. Thread-safe.
/// </summary>
internal sealed class NodeServices
{
    private volatile bool _isShuttingDown;

    /// <param name="system">The actor system.</param>
    /// <param name="settings">The settings.</param>
    /// <param name="remoting">Akka's remoting on this transport, or null.</param>
    /// <exception cref="ConfigurationException">A setting or a certificate is invalid.</exception>
    public NodeServices(ExtendedActorSystem system, UdpSettings settings, IRemoting? remoting)
    {
        System = system;
        Remoting = remoting;
        Events = EventQueue.Of(system);
        Log = Events.Wrap(TransportLog.Of(system));
        Environment = TransportEnvironment.Of(system);
        Settings = remoting is null ? OfChannels(settings) : settings;
        Memory = new MemoryBudget(Environment.Heap, Environment.BeforeAllocation);
        Protocol = MachineLimits.Apply(remoting is null ? settings : WithHeaders(settings)).Validate() with { Memory = Memory };
        Clock = new TransportClock(Environment.Time);
        Callbacks = new CallbackLog(Log, Environment.Time);
        Tls = remoting is null
            ? TransportTls.Create(settings, TlsOptionsOf(system), Log, Environment.Time, AkkaPorts.OfOtherProvider(system))
            : remoting.Tls;
        Mesh = new(Settings, Tls?.Settings.TlsMode ?? TlsMode.Auto, Environment.Network, Log, () => remoting?.NeedForUdp);
        Reports = new NodeLog(Clock, Counters, Events, Log) { NamesEachDialer = Tls is { Node.HasMode: true } };
        Losses = new(Log);
        Uid = remoting?.UidFrom(NewId()) ?? NewId();
    }

    public ExtendedActorSystem System { get; }

    public UdpSettings Settings { get; }

    public ProtocolSettings Protocol { get; }

    /// <summary>Limits what all connections and queues keep for peers.</summary>
    public MemoryBudget Memory { get; }

    /// <summary>Akka's remoting on this transport, or null.</summary>
    public IRemoting? Remoting { get; }

    public TransportEnvironment Environment { get; }

    public TransportClock Clock { get; }

    public EventQueue Events { get; }

    /// <summary>The actor system's logger, for code that may run on the transport's thread.</summary>
    public ILoggingAdapter Log { get; }

    public NodeLog Reports { get; }

    public LossLog Losses { get; }

    public CallbackLog Callbacks { get; }

    public TransportCounters Counters { get; } = new();

    public ReplicaProblems Replicas { get; } = new();

    /// <summary>This node's certificate and its rules for those of peers. Null without a certificate.</summary>
    public TransportTls? Tls { get; }

    public MeshWatch Mesh { get; }

    public ulong Uid { get; }

    public string NodeName => Settings.NodeName.Length > 0 ? Settings.NodeName : System.Name;

    /// <summary>How payloads are compressed on connections that this node dials, if the peer allows it.</summary>
    public Compression Compression => Protocol.CompressionOf(isEncrypted: Tls?.Node.DialsTls == true);

    /// <summary>
    /// The setting <c>path</c> for channels. Akka's remoting has its own TCP, and simulated networks have none.
    /// </summary>
    public PathKind ChannelPaths => Remoting is null && !Environment.Network.IsSimulated ? Settings.Path : PathKind.Udp;

    /// <summary>Whether TCP is the path that this node should use, and no detour.</summary>
    public bool UsesOnlyTcp => Settings.Path == PathKind.Tcp || Mesh.ForbidsUdp;

    public bool IsShuttingDown => _isShuttingDown;

    /// <summary>From now on, this node neither dials nor accepts connections.</summary>
    public void BeginShutdown() => _isShuttingDown = true;

    public void Publish(TransportEvent message) => Events.Publish(message);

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

    private static TlsOptions TlsOptionsOf(ActorSystem system) =>
        system.Settings.Setup.Get<TlsSetup>() is { HasValue: true } setup ? setup.Value.Options : new();

    /// <summary>Akka's messages may have the maximum size without their headers, on every channel.</summary>
    private static UdpSettings WithHeaders(UdpSettings settings)
    {
        var maximum = Math.Min(settings.MaximumMessageSize, (1 << 30) - IRemoting.MaximumHeader) + IRemoting.MaximumHeader;
        return settings with { MaximumMessageSize = maximum, ControlMaximumMessageSize = maximum };
    }

    /// <summary>
    /// The settings in force without ActorUdp's provider, which applies the same rule before Akka's port opens.
    /// </summary>
    private UdpSettings OfChannels(UdpSettings settings)
    {
        var yields = PathRule.YieldsToMesh(settings, ModeRules.ModeOf(settings, TlsOptionsOf(System)));
        if (!yields || ServiceMesh.Find(Environment.Network, settings.Port) is not { } mesh)
            return settings;
        Log.Warning("{Problem}", PathRule.Explain(mesh));
        return settings with { Path = PathKind.Tcp };
    }
}
