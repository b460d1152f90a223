using ActorUdp.Configuration;
using Akka.Cluster;
using Akka.Configuration;
using Microsoft.Extensions.Configuration;

namespace ActorUdp.Specs.Hosting;

/// <summary><see cref="ActorUdpOptions"/> is the one way that the manual shows.</summary>
public sealed class OptionsSpec
{
    [Fact]
    public void Each_setting_has_a_property_except_the_address() => Assert.All(
        SettingKeys.All.Where(key => key.Name is not ("hostname" or "port" or "public-hostname" or "public-port"))
            .Select(key => key.Property),
        setting =>
        {
            var type = typeof(ActorUdpOptions).GetProperty(setting.Name)?.PropertyType;
            Assert.Equal(setting.PropertyType, type is null ? null : Nullable.GetUnderlyingType(type) ?? type);
        });

    [Fact]
    public async Task Properties_override_the_section_and_that_overrides_HOCON()
    {
        var section = new ConfigurationBuilder()
            .AddInMemoryCollection([new("ActorUdp:NodeName", "section"), new("ActorUdp:cluster-id", "section")])
            .Build().GetSection("ActorUdp");

        await using var node = await HostedNode.Start(akka => akka
            .AddHocon("actor-udp { node-name = hocon, cluster-id = hocon, application-version = 3, batch-io = off }",
                HoconAddMode.Prepend)
            .WithRemoting("127.0.0.1", Ports.Reserve())
            .WithActorUdp(options =>
            {
                options.Configuration = section;
                options.Traces = true;
                options.Settings = given => given with { Traces = false };
                (options.ClusterId, options.BatchIo, options.FastFailoverPort) = ("code", true, 9100);
                (options.BusyNodePatience, options.MaximumMessageSize) = (TimeSpan.FromMinutes(1), 16 << 20);
            }));

        var settings = UdpTransport.Get(node.System).Settings;
        Assert.False(settings.Traces);
        Assert.Equal(
            (3, "section", "code", true), (settings.ApplicationVersion, settings.NodeName, settings.ClusterId, settings.BatchIo));
        Assert.Equal((9100, 60, 16 << 20),
            (settings.FastFailoverPort, settings.BusyNodePatience.TotalSeconds, settings.MaximumMessageSize));
    }

    [Fact]
    public async Task An_invalid_value_is_named_as_in_the_code()
    {
        var error = await Assert.ThrowsAsync<ConfigurationException>(
            () => HostedNode.Start(akka => akka.WithActorUdp(options => options.FastFailoverPort = 70_000)));

        Assert.Contains(
            "ActorUdpOptions.FastFailoverPort = 70000: must be an integer from 0", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_joins_a_cluster_with_another_use_of_TLS_is_unhealthy_and_says_why()
    {
        await using var node = await HostedNode.StartRemoting();

        // As Akka's cluster bootstrap does.
        Cluster.Get(node.System).JoinSeedNodes([Address.Parse("akka.ssl.tcp://shop@127.0.0.1:1")]);

        await Eventually.Holds(() => node.Health().Result.Status == HealthStatus.Unhealthy, () => "The node is healthy.");
        Assert.Contains(
            "only that node uses TLS", (await node.Health()).Entries["actor-udp"].Description, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_address_with_another_use_of_TLS_does_not_make_a_lone_member_unhealthy()
    {
        await using var node = await HostedNode.StartRemoting();
        var cluster = Cluster.Get(node.System);
        await cluster.JoinAsync(cluster.SelfAddress);

        Assert.Throws<Akka.Remote.RemoteTransportException>(
            () => node.System.ActorSelection("akka.ssl.tcp://shop@127.0.0.1:1/user/cart"));

        await Eventually.Holds(() => node.Health().Result.Status != HealthStatus.Healthy, () => "The node is healthy.");
        var entry = (await node.Health()).Entries["actor-udp"];
        Assert.Equal(HealthStatus.Degraded, entry.Status);
        Assert.Contains("only that node uses TLS", entry.Description, StringComparison.Ordinal);
    }
}
