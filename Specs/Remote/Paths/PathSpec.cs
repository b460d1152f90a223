using System.Net;
using System.Net.NetworkInformation;
using ActorUdp.Remote;

namespace ActorUdp.Specs.Remote.Paths;

/// <summary>Messages take Akka's TCP connection while UDP doesn't work. None is lost, and their order doesn't change.</summary>
public sealed class PathSpec : TwoPathsSpec
{
    private const string UdpOnly = """
        akka.remote {
          enabled-transports = ["akka.remote.actor-udp"]
          actor-udp { transport-class = "ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote", hostname = "127.0.0.1", port = 0 }
        }
        """;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public async Task Messages_change_to_TCP_and_back_while_they_flow(bool closesA, bool closesB)
    {
        Firewall firewallA = new(), firewallB = new();
        RemoteNode a = Start("a", firewall: firewallA), b = Start("b", firewall: firewallB);
        var messages = NumberedMessages.BothWays(a, b);
        await Flow(messages);
        await HavePath(a, b, RemotePath.Udp);

        (firewallA.IsClosed, firewallB.IsClosed) = (closesA, closesB);
        await HavePath(a, b, RemotePath.Tcp);
        Assert.True(UdpTransport.Get(a.System).Peers().Single().UsesTcp);
        await Flow(messages);

        Open(messages, firewallA, firewallB);
        await HavePath(a, b, RemotePath.Udp);
        await Task.WhenAll(messages.Select(m => m.Stop()));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_without_its_UDP_port_uses_TCP_until_the_port_is_free()
    {
        using var other = Ports.OccupyUdp(out var port);
        RemoteNode a = Start("a"), b = Start("b", port: port);

        var messages = NumberedMessages.BothWays(a, b);
        await Flow(messages);
        await HavePath(a, b, RemotePath.Tcp);

        Array.ForEach(messages, m => m.Pace());
        other.Close();

        await HavePath(a, b, RemotePath.Udp);
        await Task.WhenAll(messages.Select(m => m.Stop()));
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task A_node_that_connects_from_another_address_than_that_of_its_name_is_reached_over_UDP()
    {
        // The address that it connects from belongs to a NAT, which drops what arrives.
        var nat = IPAddress.Parse("198.51.100.1");
        var addresses = new TaskCompletionSource<IPAddress[]>(TaskCreationOptions.RunContinuationsAsynchronously);
        var firewall = new Firewall { Nat = nat, Names = _ => addresses.Task };
        RemoteNode a = Start("a", firewall: firewall), b = Start("b", "akka.remote.dot-netty.tcp.public-hostname = localhost");
        var probe = a.Probe("probe");
        b.Provider.ResolveActorRef($"{a.Address}/system/probe").Tell("first");
        await probe.ExpectMsgAsync("first", _timeout);

        var messages = NumberedMessages.Start(a, b);
        messages.Pace();

        // Before the change to TCP, the sender would try the address of the name by itself.
        await a.HasPath(b.Address, RemotePath.Tcp);
        addresses.SetResult([IPAddress.Loopback]);
        await a.HasPath(b.Address, RemotePath.Udp);
        await messages.Stop();
        Assert.Equal(IPAddress.Loopback, NodeWiring.Of(a.System)!.Peers.Single().Snapshot.EndPoint!.Address);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_warning_about_two_nodes_with_one_address_names_the_settings_of_Akka()
    {
        var a = Start("a");
        var warnings = a.Subscribe(typeof(Warning));
        var first = Start("b");
        RemoteNode[] twins = [first, Start("b", $"akka.remote.dot-netty.tcp.public-port = {first.Address.Port}")];
        foreach (var twin in twins)
            twin.Provider.ResolveActorRef($"{a.Address}/user").Tell("hello");

        var warning = await warnings.FishForMessageAsync<Warning>(
            line => line.ToString().Contains("advertise the same address", StringComparison.Ordinal), _timeout);

        Assert.Contains("Set akka.remote.dot-netty.tcp.public-hostname and", warning.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nodes_work_without_TCP()
    {
        RemoteNode a = Start("a", UdpOnly), b = Start("b", UdpOnly);

        var messages = NumberedMessages.BothWays(a, b);

        await Task.WhenAll(messages.Select(m => m.Stop()));
        await HavePath(a, b, RemotePath.Udp);

        // Binding the port would also fail if an outgoing connection of another spec had that number.
        var listeners = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners();
        Assert.DoesNotContain(new IPEndPoint(IPAddress.Loopback, a.Address.Port!.Value), listeners);
    }

    [Fact]
    public async Task Messages_use_a_connection_that_a_channel_has_opened()
    {
        RemoteNode a = Start("a", UdpOnly), b = Start("b", UdpOnly);
        var transport = UdpTransport.Get(a.System);
        await transport.ConnectAsync(UdpTransport.Get(b.System).LocalAddress).WaitAsync(_timeout);

        await NumberedMessages.Start(a, b).Stop();
    }

    [Fact]
    public async Task A_wrong_system_name_does_not_disturb_messages_to_the_right_one()
    {
        RemoteNode a = Start("a"), b = Start("b");
        b.Echo("echo");
        var messages = NumberedMessages.Start(a, b);
        var probe = a.Probe();
        string[] names = ["wrong", "b", "other"];

        for (var i = 0; i < 300; i++)
        {
            var path = $"akka.tcp://{names[i % names.Length]}@127.0.0.1:{b.Address.Port}/user/echo";
            a.Provider.ResolveActorRef(path).Tell(i, probe);
        }
        for (var i = 1; i < 300; i += names.Length)
            await probe.ExpectMsgAsync(i, _timeout);
        await messages.Stop();
        Assert.False(probe.HasMessages);
    }
}
