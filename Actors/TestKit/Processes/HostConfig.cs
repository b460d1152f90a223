using ActorUdp.Remote.Internals;
using ActorUdp.TestKit.Persistence;
using ActorUdp.TestKit.Time;
using static ActorUdp.TestKit.ConfigSections;

namespace ActorUdp.TestKit.Processes;

/// <summary>Replaces or refuses the parts of a production configuration that would reach outside of the simulation.</summary>
internal static class HostConfig
{
    private const string DurableKeys = "akka.cluster.distributed-data.durable.keys";

    /// <summary>Returns the whole configuration of a host.</summary>
    /// <param name="network">The network.</param>
    /// <param name="name">The name of the node.</param>
    /// <param name="system">The name of its actor system.</param>
    /// <param name="config">The application's configuration.</param>
    /// <param name="provider">The provider that the application has chosen in code, if any.</param>
    public static Config Of(SimulatedNetwork network, string name, string system, Config config, ProviderSelection? provider)
    {
        Refuse(config, hasDatabase: network.Database is not null);
        WarnOfOtherSeeds(network, system, config);
        network.OwnAddresses.Add(name, config);

        // WithActorUdp selects the cluster's provider also without WithClustering.
        var joins = provider is not ProviderSelection.Custom || config.HasPath("akka.cluster");
        config = RemotingConfig.WithProvider("akka.cluster.seed-nodes = []", provider).WithFallback(config);
        var remoting = RemotingConfig.Of(config, name);
        var seeds = joins && remoting is { IsClustered: true } ? Membership.SeedsFor(network, system, name) : [];
        var extensions = config.GetStringList("akka.extensions", []).Where(type => !TestKitInternals.IsOfDiscovery(type));
        var dispatchers = With(config, "type")
            .Where(section => section.Value is "PinnedDispatcher" or "ForkJoinDispatcher" or "TaskDispatcher")
            .Concat(With(config, "executor"))
            .Select(section => section.Path)
            .Concat(["akka.persistence.dispatchers.default-plugin-dispatcher"])
            .Select(path => $"{path} {{ type = Dispatcher, executor = \"{NameOf<TurnsExecutorConfigurator>()}\" }}");
        var port = SimulatedNetwork.DefaultPort;
        var own = ConfigurationFactory.ParseString($$"""
            {{(remoting is null ? "actor-udp" : "akka.remote.actor-udp")}} {
              hostname = "{{name}}", public-hostname = "{{name}}", port = {{port}}, public-port = 0
            }
            akka {
              extensions = {{List(extensions)}}
              coordinated-shutdown.exit-clr = off
              cluster.seed-nodes = {{List(seeds.Select(seed => $"akka.tcp://{system}@{seed}:{port}"))}}
              cluster.sharding.distributed-data.durable.keys = []
              discovery.method = config
              management.http.routes.simulated-network = "{{NameOf<NoManagement>()}}"
            }
            {{string.Join('\n', dispatchers)}}
            """);
        return network.Complete(own.WithFallback(network.Virtual("CreateHost").Config).WithFallback(config), name, remoting);
    }

    private static string List(IEnumerable<string> texts) => $"[{string.Join(", ", texts.Select(text => $"\"{text}\""))}]";

    private static void WarnOfOtherSeeds(SimulatedNetwork network, string system, Config config)
    {
        foreach (var seed in config.GetStringList("akka.cluster.seed-nodes", []))
        {
            if (Address.TryParse(seed, out var address) && address.System != system)
            {
                network.Noted.Add(
                    $"The actor system is named '{system}', but its seed node is {seed}. A real node can't join there. "
                        + "The network has replaced the seed nodes.");
            }
        }
    }

    private static void Refuse(Config config, bool hasDatabase)
    {
        if (!hasDatabase && DatabaseConfig.ExternalPlugin(config) is { } plugin)
        {
            throw new NotSupportedException(
                $"{plugin} would use a real database. Call network.CreateDatabase() before you create the first node.");
        }
        if (config.GetStringList(DurableKeys, []).Count > 0)
            throw new NotSupportedException($"Hosts have no disk for durable data. Set {DurableKeys} = [] in this test.");
    }

    /// <summary>Akka.Management loads this as a route before it opens its port.</summary>
    private sealed class NoManagement : ExtensionIdProvider<NoManagement>, IExtension
    {
        public override NoManagement CreateExtension(ExtendedActorSystem system) => throw new NotSupportedException(
            "The application starts Akka.Management, which would open a real port. Use its option autoStart instead, or leave "
            + "it out of this test. Simulated hosts find each other without it.");
    }
}
