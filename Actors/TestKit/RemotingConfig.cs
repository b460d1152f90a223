using ActorUdp.Configuration;
using ActorUdp.Remote.Internals;
using ActorUdp.TestKit.Rewritten;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit;

/// <summary>The configuration of a node with Akka.Remote or Akka.Cluster that uses the simulated network and no socket.</summary>
/// <param name="SystemName">The name of the actor system. The nodes of a cluster have the same one.</param>
/// <param name="NodeName">The name of the node.</param>
/// <param name="IsClustered">Whether the node has Akka.Cluster.</param>
internal sealed record RemotingConfig(string SystemName, string NodeName, bool IsClustered)
{
    private const string Udp = "akka.remote.actor-udp";
    private const string DotNetty = "akka.remote.dot-netty.tcp";
    private const string Legacy = "akka.remote.helios.tcp";

    private static string Resolver => typeof(Akka.Cluster.SBR.SplitBrainResolverProvider).FullName!;

    private ProviderSelection AkkasProvider =>
        IsClustered ? ProviderSelection.Cluster.Instance : ProviderSelection.Remote.Instance;

    private string OwnProvider => $"ActorUdp.Remote.Udp{(IsClustered ? "Cluster" : "Remote")}ActorRefProvider, ActorUdp.Remote";

    /// <summary>Returns null if the node has neither.</summary>
    public static RemotingConfig? Of(Config config, string name)
    {
        var provider = config.GetString("akka.actor.provider", "");
        if (provider.Contains("cluster", StringComparison.OrdinalIgnoreCase))
        {
            Address[] seeds = [.. config.GetStringList("akka.cluster.seed-nodes", []).Select(ParseSeed)];
            return new RemotingConfig(seeds.FirstOrDefault()?.System ?? "cluster", name, IsClustered: true);
        }
        return provider.Contains("remote", StringComparison.OrdinalIgnoreCase)
            ? new RemotingConfig(name, name, IsClustered: false)
            : null;
    }

    /// <summary>Adds a provider that was chosen in code. As in Akka, it overrides that of the configuration.</summary>
    public static Config WithProvider(Config config, ProviderSelection? provider) => provider is null
        ? config
        : ConfigurationFactory.ParseString($"akka.actor.provider = \"{TestKitInternals.ClassOf(provider)}\"")
            .WithFallback(config);

    /// <summary>Starts a system with the provider of a node's whole configuration, instead of the one chosen in code.</summary>
    public static BootstrapSetup Bootstrap(Config whole, ProviderSelection? chosen)
    {
        var (setup, name) = (BootstrapSetup.Create().WithConfig(whole), whole.GetString("akka.actor.provider", ""));
        return chosen is null ? setup : setup.WithActorRefProvider(name == TestKitInternals.ClassOf(chosen)
            ? chosen
            : new ProviderSelection.Custom(name, name, hasCluster: name.Contains("Cluster", StringComparison.Ordinal)));
    }

    /// <param name="config">The application's configuration.</param>
    /// <param name="time">The network's time.</param>
    /// <param name="isAkkaAlone">Whether the node uses Akka's own provider and remoting.</param>
    public Config Apply(Config config, NetworkTime time, bool isAkkaAlone)
    {
        var hasTcp = isAkkaAlone || (time is VirtualTime && Rewriting.IsOn && UsesPlainTcp(config));
        var remoting = ConfigurationFactory.ParseString($$"""
            akka.actor.provider = "{{(isAkkaAlone ? TestKitInternals.ClassOf(AkkasProvider) : OwnProvider)}}"
            {{Udp}} {
              transport-class = "ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote"
              hostname = "{{NodeName}}"
              port = {{SimulatedNetwork.DefaultPort}}
            }
            akka.remote.enabled-transports = ["{{(hasTcp ? DotNetty : Udp)}}"]
            {{(hasTcp ? WithTcp(config) : "")}}
            """);

        // Only Akka's own resolver has a counterpart in virtual time.
        var downing = config.GetString("akka.cluster.downing-provider-class", Resolver);
        var hasResolver = downing.Contains(Resolver, StringComparison.Ordinal);
        return remoting
            .WithFallback(hasResolver ? time.RemotingConfig.WithFallback(config) : config.WithFallback(time.RemotingConfig))
            .WithFallback(ConfigurationFactory.ParseString("akka { loglevel = WARNING, stdout-loglevel = OFF }"))
            .WithFallback(time.Config);
    }

    // DotNetty's own TLS isn't simulated, and actor-udp.tls.enabled is for clusters without TCP.
    private static bool UsesPlainTcp(Config config) => !config.GetStringList("akka.remote.enabled-transports", []).Contains(Udp)
        && !config.GetBoolean($"{DotNetty}.enable-ssl")
        && !config.GetBoolean($"{Legacy}.enable-ssl")
        && !SettingsReader.Read(SettingKeys.SectionOf(config), []).TlsEnabled;

    // DotNetty's section stays, because it has the application's limit for frames and its timeout for connecting.
    private string WithTcp(Config config)
    {
        var values = $$"""
            hostname = "0.0.0.0"
            public-hostname = "{{config.GetString($"{Udp}.public-hostname", NodeName)}}"
            port = {{SimulatedNetwork.DefaultPort}}
            public-port = 0
            byte-order = little-endian
            """;
        return $$"""
            {{DotNetty}}.transport-class = "{{ConfigSections.NameOf<Tcp.SimulatedTcpTransport>()}}"
            {{DotNetty}} { {{values}} }
            {{(config.HasPath(Legacy) ? $"{Legacy} {{ {values} }}" : "")}}
            """;
    }

    // Akka would try to join a node without a host forever, and no virtual time would pass.
    private static Address ParseSeed(string seed) =>
        Address.TryParse(seed, out var address) && address.HasGlobalScope && address.Port is not null
            ? address
            : throw new ConfigurationException($"akka.cluster.seed-nodes contains '{seed}'; example: akka.tcp://shop@a:9000");
}
