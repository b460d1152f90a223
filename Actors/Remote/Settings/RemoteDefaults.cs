using ActorUdp.Configuration;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Settings;

/// <summary>
/// Settings that remoting needs and that applications rarely set. The host and port are those of Akka's own transport, so that a
/// node has one address.
/// </summary>
internal static class RemoteDefaults
{
    private const int Lanes = 16;
    private const string HandshakeTimeout = "handshake-timeout";

    /// <summary>
    /// How many bytes of messages may wait for all nodes together: half of the memory that the process may use.
    /// Containers limit it.
    /// </summary>
    public static long MaximumWaiting { get; } = WaitingFor(TransportEnvironment.System.Heap);

    /// <summary>The defaults without the address.</summary>
    public static UdpSettings Settings { get; } = For(MaximumWaiting);

    /// <summary><see cref="MaximumWaiting"/> for a heap with so many bytes.</summary>
    public static long WaitingFor(long heap) => MemoryBudget.SendingOf(heap);

    /// <summary>The defaults if messages to all nodes together may use so many bytes.</summary>
    public static UdpSettings For(long waiting) => new()
    {
        Platform = Platform.OfProcess,

        // Actors with large messages share a lane with few others.
        OrdinaryLanes = Lanes,

        // As long as Akka keeps a connection to a node that doesn't respond.
        GiveUpTimeout = TimeSpan.FromMinutes(2),
        IdleTimeout = TimeSpan.FromMinutes(5),

        // A program that sends a burst needs memory for it anyway. With Akka's own transport, it is the only limit.
        OverflowQueue = Math.Min(waiting, 64L << 30),

        // All lanes to a node that doesn't respond use at most an eighth of the memory.
        OrdinarySendQueue = Math.Clamp(waiting / 4 / Lanes, 256 << 10, 16 << 20),
    };

    /// <summary>Defaults for what Akka's own remoting reads when it starts.</summary>
    public static Config Fallback { get; } = ConfigurationFactory

        // Akka quarantines peers that send nothing over TCP, which is the normal case here.
        .ParseString($"{RemotingInternals.QuarantineAfterSilence} = {RemotingInternals.Never.TotalDays:0} d")
        .WithFallback(DatagramSerializer.Configuration)
        .WithFallback(AkkaJsonSerializer.Configuration)
        .WithFallback(EndpointExecutorConfigurator.Reference(EndpointExecutorConfigurator.Name));

    /// <summary>
    /// Adds <see cref="Fallback"/> to a configuration. Providers call it in their constructors, because after a later change,
    /// Akka creates all serializers again.
    /// </summary>
    public static void AddTo(Akka.Actor.Settings settings) => settings.InjectTopLevelFallback(Fallback);

    /// <summary>Whether these are settings of a transport that carries messages, and not only provides the address.</summary>
    public static bool IsTcp(Config transport) =>
        !transport.GetString("transport-class", "").Contains(nameof(UdpAddressTransport), StringComparison.Ordinal);

    /// <summary>Creates the defaults for section <c>actor-udp</c>.</summary>
    /// <exception cref="ConfigurationException">The address is invalid.</exception>
    public static UdpSettings Create(LocalNode local)
    {
        var (config, section) = (local.Config, local.Section);
        var defaults = AddressOf(config.GetConfig(section), local.DefaultAddress) with
        {
            PrefersIPv6 = TransportSections.PrefersIPv6(config),
            Platform = TransportEnvironment.Of(local.System).Platform,
        };
        UdpSettings.ThrowIfAny(
            [.. CheckAddress(defaults, section).Select(problem =>
                TransportSections.AsWritten(local.System.Settings.Config, problem))]);
        return AkkaTls.Add(local.Limits.Apply(defaults), config, section);
    }

    /// <summary>Adds a node's address to the defaults.</summary>
    /// <param name="transport">The settings of Akka's transport.</param>
    /// <param name="address">The node's address.</param>
    public static UdpSettings AddressOf(Config transport, Address address)
    {
        var port = transport.GetInt("port");
        var hostname = AkkaAddresses.WithoutBrackets(transport.GetString("hostname", "")?.Trim() ?? "");

        // Without a name, DotNetty listens on all addresses, and a node without TCP on loopback.
        var isPublic = IsTcp(transport) || transport.GetString("public-hostname", "") is [_, ..];
        var unnamed = isPublic ? "0.0.0.0" : "127.0.0.1";
        return Settings with
        {
            Hostname = hostname.Length == 0 ? unnamed : hostname,
            Port = port == 0 ? address.Port!.Value : port,
            PublicHostname = AkkaAddresses.WithoutBrackets(address.Host),
            PublicPort = address.Port!.Value,
        };
    }

    /// <summary>Checks an address. The problems name the settings of Akka's transport.</summary>
    public static IEnumerable<ConfigurationProblem> CheckAddress(UdpSettings settings, string section)
    {
        // Only the texts of problems need the keys, which take long to load.
        if (settings is { Port: >= 0 and <= ushort.MaxValue, PublicPort: >= 0 and <= ushort.MaxValue }
            && SettingKind.IsHost(settings.Hostname)
            && SettingKind.IsHost(settings.PublicHostname))
        {
            return [];
        }
        return SettingsValidator.Check(settings)
            .DistinctBy(problem => problem.Value) // without a public address, it is the same
            .Select(problem => problem with
            {
                Key = problem.Key.Replace(SettingKeys.Section, section, StringComparison.Ordinal),
            });
    }

    /// <summary>How long messages wait for a node that doesn't answer: as long as with Akka's own transport.</summary>
    /// <param name="config">The configuration of the actor system, without the defaults of ActorUdp.</param>
    /// <param name="settings">Akka's settings.</param>
    /// <param name="limits">Akka's limits.</param>
    public static PeerTimeouts TimeoutsOf(Config config, RemoteSettings settings, RaisedLimits limits)
    {
        // An application may have set it for ActorUdp alone.
        var own = OwnSection.In(config);
        var answer = OwnSection.Sets(own, HandshakeTimeout) ? own.GetTimeSpan(HandshakeTimeout) : limits.FirstAnswer;
        return new PeerTimeouts(
            MonotonicNanos.ToNanos(answer),
            MonotonicNanos.ToNanos(settings.RetryGateClosedFor),
            MonotonicNanos.ToNanos(settings.InitialSysMsgDeliveryTimeout));
    }
}
