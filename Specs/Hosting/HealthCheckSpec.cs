using ActorUdp.Endpoints;
using Akka.Serialization;

namespace ActorUdp.Specs.Hosting;

/// <summary>The health check reports how messages travel, and what to do.</summary>
public sealed class HealthCheckSpec
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_with_path_tcp_is_healthy()
    {
        await using var other = await HostedNode.StartRemoting();
        await using var node = await HostedNode.Start(
            akka => akka.WithRemoting("127.0.0.1", Ports.Reserve()).WithActorUdp(options =>
                options.Path = Configuration.PathKind.Tcp));
        await node.Reach(other);

        await AssertHealth(node, HealthStatus.Healthy, "Messages use TCP (actor-udp.path).");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_taken_UDP_port_makes_both_nodes_degraded()
    {
        using var other = Ports.OccupyUdp(out var port);
        await using HostedNode first = await HostedNode.StartRemoting(), second = await HostedNode.StartRemoting(port);
        await first.Reach(second);
        await first.HasPath(second, RemotePath.Tcp);

        await AssertHealth(
            first,
            HealthStatus.Degraded,
            $"Messages to {second.Address} use TCP, because UDP doesn't work or that node is overloaded.");
        await AssertHealth(second, HealthStatus.Degraded, $"UDP port {port} isn't open. Stop the process that uses it");
        Assert.Equal("Tcp", (await first.Health()).Entries["actor-udp"].Data[second.Address.ToString()]);
    }

    [Fact]
    public async Task A_taken_UDP_port_makes_a_node_without_TCP_unhealthy()
    {
        using var other = Ports.OccupyUdp(out var port);
        await using var node = await HostedNode.Start(akka => akka.WithActorUdp().AddHocon(
            $$"""
            akka.remote {
              enabled-transports = ["akka.remote.actor-udp"]
              actor-udp {
                transport-class = "ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote"
                hostname = 127.0.0.1
                port = {{port}}
              }
            }
            """,
            HoconAddMode.Prepend));

        await AssertHealth(node, HealthStatus.Unhealthy, $"can't exchange messages. UDP port {port} isn't open");
    }

    [Fact]
    public async Task A_terminated_actor_system_is_unhealthy()
    {
        await using var node = await HostedNode.StartRemoting();
        await AssertHealth(node, HealthStatus.Healthy, "Messages use UDP");

        await node.System.Terminate();

        await AssertHealth(node, HealthStatus.Unhealthy, "Restart this process");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_that_does_not_answer_is_named_while_there_are_messages_for_it()
    {
        var time = new SkippingTime();
        var clock = SerializationSetup.Create(system =>
        {
            // Only this setup gets the system before its remoting starts. Akka calls it again when its settings change.
            if (TransportEnvironment.Of(system).Time != time)
                UdpTransport.UseEnvironment(system, TransportEnvironment.System with { Time = time });
            return [];
        });
        await using var node = await HostedNode.Start(
            akka => akka.WithRemoting("127.0.0.1", Ports.Reserve()).WithActorUdp().AddSetup(clock));
        var other = await HostedNode.StartRemoting();
        await node.Reach(other);
        var address = other.Address;
        var began = time.GetTimestamp();
        await other.DisposeAsync();

        // It has shut down in order, and nobody misses it.
        await node.HasPath(address, RemotePath.None);
        await AssertHealth(node, HealthStatus.Healthy, "Messages use UDP");

        var actor = node.System.ActorSelection(new RootActorPath(address) / "user");
        string? description = null;
        await Eventually.Holds(
            () =>
            {
                time.Skip(TimeSpan.FromMilliseconds(200));

                // The messages may be given up before a second check.
                actor.Tell("hello");
                var entry = node.Health().Result.Entries["actor-udp"];
                description = entry.Description;
                return entry.Status == HealthStatus.Degraded;
            },
            () => "The health check doesn't report the node.");
        Assert.Contains($"No answer from {address}", description, StringComparison.Ordinal);

        // For the time of retry-gate-closed-for, messages to a node that has left are expected.
        Assert.True(time.GetElapsedTime(began) >= TimeSpan.FromSeconds(5));
    }

    [Fact]
    public async Task A_replaced_provider_is_unhealthy()
    {
        await using var node = await HostedNode.Start(akka => akka
            .WithRemoting("127.0.0.1", Ports.Reserve()).WithActorUdp().WithActorRefProvider(ProviderSelection.Remote.Instance));

        await AssertHealth(node, HealthStatus.Unhealthy, "Call WithActorUdp() after");
    }

    private static async Task AssertHealth(HostedNode node, HealthStatus status, string description)
    {
        var entry = (await node.Health()).Entries["actor-udp"];
        Assert.Contains(description, entry.Description, StringComparison.Ordinal);
        Assert.Equal(status, entry.Status);
    }
}
