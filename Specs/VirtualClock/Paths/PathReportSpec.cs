using ActorUdp.Hosting;
using ActorUdp.Remote;
using ActorUdp.Specs.Applications.Support;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Cluster;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace ActorUdp.Specs.VirtualClock.Paths;

/// <summary>What node a tells operators about its path to node b, which never answers a message.</summary>
public sealed class PathReportSpec : NetworkSpec
{
    private RemotePeerStatus? Status => RemotePeerStatus.Of(Network["a"].System).SingleOrDefault();

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_health_check_names_a_repeated_failure_until_UDP_delivers_again()
    {
        await Connect();
        Network.DropUdp(UdpFault.FlowsAfterDatagrams(8).Drops);

        await Talk(seconds: 25);

        var failedAgain = await Health();
        Assert.Equal(HealthStatus.Degraded, failedAgain.Status);
        Assert.Matches("UDP to .*b:9000 answers probes, but has repeatedly stopped delivering", failedAgain.Description);
        Network.DropUdp(null);
        await Network.Until(() => Status?.Path == RemotePath.Udp, S(300));
        var healed = await Health();
        Assert.True(healed.Status == HealthStatus.Healthy, healed.Description);
    }

    [Fact]
    public async Task A_silent_node_has_no_path_although_no_message_waits_for_it()
    {
        await Connect();

        Network.Isolate("b");
        await Network.Advance(S(10));

        Assert.Equal(RemotePath.None, Status?.Path);
        Assert.Equal(RemotePeerState.Silent, Status?.State);
        Assert.Equal(HealthStatus.Healthy, (await Health()).Status);
        Network.HealAll();
        await Network.Until(() => Status is { Path: RemotePath.Udp, State: RemotePeerState.Responsive }, S(5));
    }

    private async Task Connect()
    {
        foreach (var name in (string[])["a", "b"])
        {
            var node = Network.CreateHost(name, services => services
                .AddAkka(
                    "app", akka => akka.AddHocon("akka.remote.dot-netty.tcp.port = 9000", HoconAddMode.Prepend).WithActorUdp())
                .AddHealthChecks());
            await Until(node.Started);

            // Each has a cluster of its own, because a node that hasn't joined one isn't healthy.
            var cluster = Cluster.Get(node.System);
            await Network.AtOnce(() => cluster.Join(cluster.SelfAddress));
        }
        await Talk(seconds: 1);
        Assert.Equal(RemotePath.Udp, Status?.Path);
    }

    private async Task Talk(int seconds)
    {
        var nobody = Network["a"].System.ActorSelection("akka.tcp://app@b:9000/user/nobody");
        for (var sent = 0; sent < 10 * seconds; sent++)
        {
            await Network.AtOnce(() => nobody.Tell("message", ActorRefs.NoSender));
            await Network.Advance(S(0.1));
        }
    }

    private async Task<HealthReportEntry> Health()
    {
        var node = Network["a"];
        HealthReport report = null!;
        await Until(
            node.Run(async () => report = await node.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()));
        return report.Entries[ActorUdpHostingExtensions.HealthCheck];
    }
}
