using ActorUdp.Cli.Node;
using ActorUdp.Hosting;
using ActorUdp.Security;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Remote.Hosting;

namespace ActorUdp.Cli.Demo.Node;

/// <summary>The application that the demo runs on each node. It is configured like any other with Akka.Hosting.</summary>
internal static class DemoApplication
{
    /// <summary>The number of sharded entities. Their IDs are the numbers from 0.</summary>
    public const int EntityCount = 30;

    /// <summary>How often Akka checks whether entities should move to another node.</summary>
    public static readonly TimeSpan RebalanceInterval = TimeSpan.FromSeconds(1);

    /// <summary>
    /// A name in all certificates of the cluster. Nodes require it, because the same authority may issue certificates for other
    /// purposes.
    /// </summary>
    public const string CertificateName = "demo.example";

    // The default of 10 s suffices in production, where certificates are renewed days before they expire.
    private static readonly TimeSpan _refreshInterval = TimeSpan.FromMilliseconds(500);

    private const int ShardCount = 15;

    // DotNetty limits messages to 128 KB by default. ActorUdp doesn't use this setting.
    private const int FrameSize = LargeMessage.Size + 64 * 1024;

    // Short times, so that the demo takes seconds. In production, Akka's defaults are better: they tolerate longer pauses.
    private static readonly string _settings = StderrLogger.Settings + $$"""
        akka {
          loglevel = ERROR
          cluster {
            periodic-tasks-initial-delay = 250 ms
            gossip-interval = 250 ms
            leader-actions-interval = 250 ms
            failure-detector { heartbeat-interval = 500 ms, unreachable-nodes-reaper-interval = 250 ms }
            split-brain-resolver.stable-after = 2 s
            sharding {
              retry-interval = 200 ms
              rebalance-interval = {{RebalanceInterval.TotalSeconds}} s
              least-shard-allocation-strategy { rebalance-absolute-limit = {{ShardCount}}, rebalance-relative-limit = 1 }
            }
          }
        }
        """;

    /// <param name="akka">The builder of <c>AddAkka</c>.</param>
    /// <param name="options">The options of the node.</param>
    /// <param name="tell">Receives the events about the members of the cluster.</param>
    public static void Configure(AkkaConfigurationBuilder akka, DemoNodeOptions options, Action<ClusterEvents.Happened> tell)
    {
        akka
            .WithRemoting(new RemoteOptions
            {
                HostName = options.Listen.Host,
                Port = options.Listen.Port,
                MaxFrameSize = FrameSize,
                SendBufferSize = FrameSize,
                ReceiveBufferSize = FrameSize,
            })
            .WithClustering(new ClusterOptions
            {
                SeedNodes = options.Seeds,
                SplitBrainResolver = new KeepMajorityOption(),
                FailureDetector = new PhiAccrualFailureDetectorOptions { AcceptableHeartbeatPause = options.HeartbeatPause },
            })
            .WithSingleton<Singleton>("singleton", Props.Create<Singleton>(options.Name))
            .WithShardRegion<Entity>(
                "entities",
                _ => Props.Create<Entity>(options.Name),

                // Requests have the id in a ShardingEnvelope, which Akka reads.
                HashCodeMessageExtractor.Create(ShardCount, _ => null),
                new ShardOptions { StateStoreMode = StateStoreMode.DData })
            .WithActors((system, _) =>
            {
                system.ActorOf(Props.Create<LargeMessage.Receiver>(), LargeMessage.Recipient);
                system.ActorOf(Props.Create<ClusterEvents>(tell));
            })
            .AddHocon(_settings, HoconAddMode.Prepend);

        // This line is the whole difference between a node with ActorUdp and one without.
        if (options.UsesActorUdp && options.Tls is null)
            akka.WithActorUdp();
        if (options.Tls is { } folder)
        {
            akka.WithActorUdp(udp =>
            {
                udp.Tls = TlsOptions.FromFolder(folder) with { PeerNames = [CertificateName] };
                udp.TlsRefreshInterval = _refreshInterval;
            });
        }
    }
}

/// <summary>A sharded entity. It answers each request with the name of its node.</summary>
internal sealed class Entity(string node) : UntypedActor
{
    protected override void OnReceive(object message) => Sender.Tell(node);
}

/// <summary>The cluster singleton. It answers each request with the name of its node.</summary>
internal sealed class Singleton(string node) : UntypedActor
{
    protected override void OnReceive(object message) => Sender.Tell(node);
}
