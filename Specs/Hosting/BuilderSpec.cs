using System.Net;
using Akka.Configuration;
using Akka.Discovery.Config.Hosting;
using Akka.Http.Dsl;
using Akka.Management.Cluster.Bootstrap;
using Akka.Management.Dsl;
using Ceen.Httpd;

namespace ActorUdp.Specs.Hosting;

/// <summary><c>WithActorUdp</c> together with the other methods of Akka.Hosting.</summary>
public sealed class BuilderSpec
{
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("udp remoting clustering")]
    [InlineData("udp clustering remoting")]
    [InlineData("remoting udp clustering")]
    [InlineData("clustering udp remoting")]
    [InlineData("remoting clustering udp")]
    [InlineData("clustering remoting udp")]
    public async Task Clusters_use_UDP_in_any_order_of_calls(string order)
    {
        await using HostedNode first = await Start(order), second = await Start(order);
        Akka.Cluster.Cluster.Get(first.System).Join(first.Address);
        Akka.Cluster.Cluster.Get(second.System).Join(first.Address);

        await first.HasMembers(2);
        await second.HasMembers(2);
        await AssertUdp(first, second);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("udp remoting")]
    [InlineData("remoting udp")]
    public async Task Remoting_without_a_cluster_uses_UDP(string order)
    {
        await using HostedNode first = await Start(order), second = await Start(order);

        await first.Reach(second);
        await AssertUdp(first, second);
    }

    [Fact]
    public async Task A_stop_right_after_the_start_waits_for_no_timeout()
    {
        for (var run = 0; run < 12; run++)
        {
            // Disposing fails before this timeout.
            var node = await HostedNode.Start(akka => akka.WithRemoting("127.0.0.1", Ports.Reserve()).WithActorUdp()
                .AddHocon("akka.coordinated-shutdown.phases.cluster-shutdown.timeout = 10 m", HoconAddMode.Prepend));
            var cluster = Akka.Cluster.Cluster.Get(node.System);

            await node.DisposeAsync();

            Assert.True(cluster.IsTerminated);
        }
    }

    [Fact]
    public async Task Settings_override_the_configuration()
    {
        // 30 s is the default of akka.hocon, but not with Akka.Remote.
        await using var node = await HostedNode.Start(akka => akka
            .WithActorUdp(settings => settings with { GiveUpTimeout = TimeSpan.FromSeconds(30), NodeName = "till" })
            .WithRemoting("127.0.0.1", Ports.Reserve())
            .AddHocon("actor-udp { node-name = other, cluster-id = shop }", HoconAddMode.Append));

        var settings = UdpTransport.Get(node.System).Settings;
        Assert.Equal((TimeSpan.FromSeconds(30), "till", "shop"), (settings.GiveUpTimeout, settings.NodeName, settings.ClusterId));
        Assert.Equal(TimeSpan.FromMinutes(5), settings.IdleTimeout);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(true, "off", true)]
    [InlineData(false, "on", false)]
    [InlineData(null, "on", true)]
    public async Task The_option_for_traces_overrides_the_configuration(bool? option, string configured, bool isOn)
    {
        await using var node = await HostedNode.Start(akka => akka
            .AddHocon($"actor-udp.traces = {configured}", HoconAddMode.Append)
            .WithActorUdp(options => options.Traces = option)
            .WithRemoting("127.0.0.1", Ports.Reserve()));

        Assert.Equal(isOn, UdpTransport.Get(node.System).Settings.Traces);
        Assert.Equal(isOn, node.System.Scheduler is not Akka.Actor.HashedWheelTimerScheduler);
    }

    [Fact]
    public async Task Fast_failover_is_an_option_and_leaves_the_intervals_of_Akka_alone()
    {
        await using var node = await HostedNode.Start(akka => akka
            .AddHocon("akka.cluster.leader-actions-interval = 1s", HoconAddMode.Prepend)
            .WithRemoting("127.0.0.1", Ports.Reserve())
            .WithClustering()
            .WithActorUdp(options => options.FastFailover = true));

        var cluster = Akka.Cluster.Cluster.Get(node.System).Settings;
        var sharding = Akka.Cluster.Sharding.ClusterSharding.Get(node.System).Settings.TuningParameters;
        Assert.True(UdpTransport.Get(node.System).Settings.FastFailover);

        // HostedNode sets the first one.
        Assert.Equal(
            [100, 1_000, 2_000],
            new[] { cluster.GossipInterval, cluster.LeaderActionsInterval, sharding.RetryInterval }.Select(time =>
                time.TotalMilliseconds));
    }

    [Fact]
    public async Task The_method_in_the_namespace_of_Akka_Hosting_does_the_same()
    {
        await using var node = await HostedNode.Start(akka => ActorUdpConfigurationBuilderExtensions
            .WithActorUdp(akka, settings => settings with { NodeName = "till", ClusterId = "a" }, null!, settings =>
                settings with { ClusterId = "b" })
            .WithRemoting("127.0.0.1", Ports.Reserve()));

        var settings = UdpTransport.Get(node.System).Settings;
        Assert.Equal(("till", "b"), (settings.NodeName, settings.ClusterId));
    }

    [Fact]
    public async Task Invalid_settings_are_reported_with_their_key()
    {
        var e = await Assert.ThrowsAsync<ConfigurationException>(() => HostedNode.Start(
            akka =>
                akka.WithRemoting("127.0.0.1", Ports.Reserve()).WithActorUdp(settings => settings with { OrdinaryLanes = 3 })));

        Assert.Contains("actor-udp.ordinary-lanes = 3", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task Nodes_find_each_other_with_Akka_Discovery_and_Akka_Management()
    {
        int[] ports = [Ports.Reserve(), Ports.Reserve()];

        await using HostedNode first = await Discover(ports[0], ports), second = await Discover(ports[1], ports);

        await first.HasMembers(2);
        await second.HasMembers(2);
        await AssertUdp(first, second);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_that_the_discovered_cluster_refuses_starts_no_other_one_and_says_why()
    {
        // The lowest address may start a cluster.
        int[] ports = [.. new[] { Ports.Reserve(), Ports.Reserve() }.Order()];

        // It only answers probes. If its own search found it as the only member, Akka would crash on an empty list of seed nodes.
        await using var running = await Discover(ports[1], ports, searches: false);
        Akka.Cluster.Cluster.Get(running.System).Join(running.Address);
        await running.HasMembers(1);

        await using var refused = await Discover(ports[0], ports, clusterId: "other");

        await Eventually.Holds(
            () => refused.Health().Result.Status == HealthStatus.Unhealthy,
            () => $"{refused.Address} is ready: {refused.Health().Result.Entries["actor-udp"].Description} "
                + $"Members: {string.Join(", ", Akka.Cluster.Cluster.Get(refused.System).State.Members)}");
        Assert.Contains("ClusterMismatch", (await refused.Health()).Entries["actor-udp"].Description, StringComparison.Ordinal);
        Assert.Empty(Akka.Cluster.Cluster.Get(refused.System).State.Members);
    }

    private static Task<HostedNode> Discover(
        int port, int[] ports, string clusterId = "default", bool searches = true) => HostedNode.Start(akka => akka
        .WithRemoting("127.0.0.1", Ports.Reserve())
        .WithClustering()
        .WithClusterBootstrap(
            options =>
            {
                options.ContactPointDiscovery.ServiceName = "shop";
                options.ContactPointDiscovery.StableMargin = TimeSpan.FromSeconds(1);
                options.ContactPoint.FilterOnFallbackPort = false;
            },
            autoStart: false)
        .WithConfigDiscovery(options => options.Services =
            [new Service { Name = "shop", Endpoints = [.. ports.Select(each => $"127.0.0.1:{each}")] }])
        .WithActorUdp(settings => settings with { ClusterId = clusterId })
        .AddStartup((system, _) => StartBootstrap(system, port, searches)));

    private static Task<HostedNode> Start(string order) => HostedNode.Start(akka =>
    {
        foreach (var call in order.Split(' '))
        {
            _ = call switch
            {
                "udp" => akka.WithActorUdp(),
                "remoting" => akka.WithRemoting("127.0.0.1", Ports.Reserve()),
                _ => akka.WithClustering(),
            };
        }
    });

    private static async Task AssertUdp(HostedNode first, HostedNode second)
    {
        await first.HasPath(second, RemotePath.Udp);
        await second.HasPath(first, RemotePath.Udp);
        Assert.Equal($"127.0.0.1:{first.Address.Port}", UdpTransport.Get(first.System).LocalAddress.HostAndPort);
        Assert.Equal(HealthStatus.Healthy, (await first.Health()).Status);
    }

    // AkkaManagement.Start() needs a version of Ceen.Httpd that isn't available everywhere.
    private static Task StartBootstrap(ActorSystem system, int port, bool searches)
    {
        var bootstrap = ClusterBootstrap.Get(system);
        var address = new IPEndPoint(IPAddress.Loopback, port);
        var settings = ManagementRouteProviderSettings.Create(new Uri($"http://{address}"), readOnly: true);
        var stopped = new CancellationTokenSource();
        system.RegisterOnTermination(stopped.Cancel);
        var server = new ServerConfig { Router = new AkkaRouter(system, bootstrap.Routes(settings)) };
        _ = HttpServer.ListenAsync(address, usessl: false, server, stopped.Token);
        return searches ? bootstrap.Start() : Task.CompletedTask;
    }
}
