using ActorUdp.Cli.Application;
using ActorUdp.Cli.Clusters;
using ActorUdp.Hosting;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace ActorUdp.Cli.Demo;

/// <summary>The configuration of the demo's nodes. They use Akka.Hosting, like most applications.</summary>
internal static class DemoHost
{
    public static readonly ServicePlan Service = new([Traffic.Queries], Entities: 30, Shards: 15, HasSingleton: true);

    /// <summary>How often Akka checks whether entities should move to another node.</summary>
    public static readonly TimeSpan RebalanceInterval = TimeSpan.FromSeconds(1);

    // DotNetty limits messages to 128 KB by default.
    private const int FrameSize = LargeMessage.Size + 64 * 1024;

    /// <summary>Short times, so that the demo takes seconds. In production, Akka's defaults tolerate longer pauses.</summary>
    /// <param name="heartbeatPause">In seconds. The default is for saturated nodes, which answer heartbeats late.</param>
    /// <param name="settings">Further HOCON.</param>
    public static MemberOptions Options(int heartbeatPause = 60, string settings = "") => new()
    {
        Service = Service,
        IsHosted = true,
        Limit = TimeSpan.FromMinutes(1),
        Settings = $$"""
            akka.cluster {
              periodic-tasks-initial-delay = 250 ms
              gossip-interval = 250 ms
              leader-actions-interval = 250 ms
              failure-detector { heartbeat-interval = 500 ms, unreachable-nodes-reaper-interval = 250 ms }
              failure-detector.acceptable-heartbeat-pause = {{heartbeatPause}} s
              split-brain-resolver.stable-after = 2 s
              sharding {
                retry-interval = 200 ms
                rebalance-interval = {{RebalanceInterval.TotalSeconds}} s
                least-shard-allocation-strategy { rebalance-absolute-limit = {{Service.Shards}}, rebalance-relative-limit = 1 }
              }
            }
            {{settings}}
            """,
    };

    public static async Task<(ActorSystem System, Func<Task> Stop)> StartAsync(MemberOptions options, string seed, string hocon)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.ClearProviders();
        builder.Services.AddAkka("demo", akka =>
        {
            akka
                .WithRemoting(
                    new RemoteOptions { MaxFrameSize = FrameSize, SendBufferSize = FrameSize, ReceiveBufferSize = FrameSize })
                .WithClustering(
                    new ClusterOptions { SeedNodes = seed == "" ? [] : [seed], SplitBrainResolver = new KeepMajorityOption() })
                .WithActors((system, _) => system.ActorOf(Props.Create<LargeMessage.Receiver>(), LargeMessage.Recipient))
                .AddHocon(hocon, HoconAddMode.Prepend);

            // This line is the whole difference between a node with ActorUdp and one without.
            if (options.UsesActorUdp)
                akka.WithActorUdp();
        });
        var host = builder.Build();
        await host.StartAsync();
        return (host.Services.GetRequiredService<ActorSystem>(), () => host.StopAsync());
    }
}
