using System.Net;
using System.Net.Sockets;
using ActorUdp.Configuration;
using ActorUdp.Remote;
using ActorUdp.Sockets;
using ActorUdp.Specs.Remote.AkkaSettings;
using Akka.Remote.Transport;

namespace ActorUdp.Specs.Remote.Security;

/// <summary>The switch takes no message out of a protection that only TCP has.</summary>
public sealed class TcpProtectionSpec : SettingsSpec
{
    private const string PreferUdp = "actor-udp.path = prefer-udp\n";

    private static int[] Istio => [15001, 15006, 15008];

    [Fact]
    public async Task An_adapter_of_the_application_sees_all_messages()
    {
        var node = Start("a", Remoting.Udp, SealingAdapter.Settings(1));
        var member = Start("b", Remoting.Udp, SealingAdapter.Settings(1));
        var stranger = Start("c", Remoting.Udp, SealingAdapter.Settings(2) + PreferUdp);
        var (inbox, failures) = (node.Probe(), stranger.Subscribe(typeof(AssociationErrorEvent)));

        ActorAt(stranger, node, inbox).Tell("without the key");
        await Task.WhenAny(
            failures.ExpectMsgAsync<AssociationErrorEvent>(TimeLimit).AsTask(), stranger.HasPath(node.Address, RemotePath.Udp));
        ActorAt(member, node, inbox).Tell("with the key");

        await inbox.ExpectMsgAsync("with the key", TimeLimit);
        Assert.Equal(RemotePath.Tcp, member.PathTo(node.Address));
        Assert.False(UdpTransport.Get(node.System).Core.Listener.IsOpen);
    }

    [Fact]
    public async Task The_log_and_the_check_name_the_value_that_allows_UDP()
    {
        var warning = Assert.Single(Check(SealingAdapter.Settings(1)));
        var log = await LogOfStart(SealingAdapter.Settings(1));

        Assert.Contains("the adapter sealed", warning.Message, StringComparison.Ordinal);
        Assert.Contains(PreferUdp.Trim(), warning.Message, StringComparison.Ordinal);
        Assert.Contains((LogLevel.WarningLevel, warning.Message), log);
    }

    [Fact]
    public async Task A_transport_without_a_TCP_port_carries_all_messages()
    {
        var registry = Guid.NewGuid();
        RemoteNode a = Start("a", Remoting.Udp, InMemory("a")), b = Start("b", Remoting.Udp, InMemory("b"));

        await Task.WhenAll(NumberedMessages.BothWays(a, b).Select(messages => messages.Stop()));

        Assert.Equal(RemotePath.Tcp, a.PathTo(b.Address));

        string InMemory(string name) => $$"""
            akka.remote.enabled-transports = [akka.remote.test]
            akka.remote.test {
              transport-class = "{{typeof(TestTransport).AssemblyQualifiedName}}"
              applied-adapters = []
              registry-key = "{{registry}}"
              local-address = "test://{{name}}@127.0.0.1:{{Ports.Reserve()}}"
              maximum-payload-bytes = 128000b
              scheme-identifier = test
            }
            """;
    }

    [Theory]
    [InlineData(new[] { 15001, 15006, 15008 }, "", PathKind.Tcp)]
    [InlineData(new[] { 15001, 15006, 15021, 15090 }, "actor-udp.tls.mode = use", PathKind.Tcp)]
    [InlineData(new[] { 15001, 15006, 15008 }, "actor-udp.tls.mode = require", PathKind.Auto)]
    [InlineData(new[] { 15001, 15006, 15008 }, PreferUdp, PathKind.PreferUdp)]
    [InlineData(new[] { 15001, 15006, 15021, 4140, 4143 }, "", PathKind.Auto)]
    public void Behind_a_mesh_only_our_TLS_or_a_setting_allows_UDP(int[] ports, string settings, PathKind path)
    {
        var secret = settings.Contains("mode", StringComparison.Ordinal) ? Write("a", Old) : "";

        var transport =
            UdpTransport.Get(Start("a", Remoting.Udp, secret + settings, firewall: new() { ProxyPorts = ports }).System);

        Assert.Equal((path, path != PathKind.Tcp), (transport.Settings.Path, transport.Core.Listener.IsOpen));
    }

    [Fact]
    public async Task So_it_is_for_channels()
    {
        var system = ActorSystem.Create("channels", Akka.Actor.Setup.ActorSystemSetup.Create(
            BootstrapSetup.Create().WithConfig("akka.loglevel = OFF"), new Firewall { ProxyPorts = Istio }.Setup));

        var transport = UdpTransport.Get(system);

        Assert.Equal((PathKind.Tcp, false), (transport.Settings.Path, transport.Core.Listener.IsOpen));
        await system.Terminate();
    }

    [UnixFact]
    public async Task A_Unix_socket_is_still_reached()
    {
        using var server =
            ActorSystem.Create("server", $"akka.loglevel = OFF, actor-udp.hostname = \"unix:{Folder["node.sock"]}\"");
        using var client = ActorSystem.Create("client", Akka.Actor.Setup.ActorSystemSetup.Create(
            BootstrapSetup.Create().WithConfig("akka.loglevel = OFF"), new Firewall { ProxyPorts = Istio }.Setup));

        var connected = UdpTransport.Get(client).ConnectAsync(UdpTransport.Get(server).LocalAddress);

        Assert.Null(await Record.ExceptionAsync(() => connected.WaitAsync(TimeLimit)));
    }

    [Theory]
    [InlineData("actor-udp.fast-failover = on")]
    [InlineData("actor-udp.busy-node-patience = 60 s")]
    public void A_setting_that_needs_UDP_prevents_the_start(string setting)
    {
        var error = Assert.Throws<ConfigurationException>(
            () => RemoteNode.Start("a", settings: setting, isClustered: true, firewall: new() { ProxyPorts = Istio }));

        Assert.StartsWith(setting.Split(" = ")[0], error.Message, StringComparison.Ordinal);
        Assert.Contains(PreferUdp.Trim(), error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_late_proxy_takes_all_connections_to_TCP_without_a_loss(bool isDialed)
    {
        var mesh = new Firewall();
        var node = Start("a", Remoting.Udp, firewall: mesh);
        RemoteNode old = Start("b", Remoting.Udp), next = Start("c", Remoting.Udp);
        var log = node.Subscribe(typeof(Warning));
        var messages = NumberedMessages.BothWays(node, old);
        await node.HasPath(old.Address, RemotePath.Udp);

        mesh.ProxyPorts = Istio;
        await (isDialed ? next.Reaches(node) : node.Reaches(next));

        Assert.Equal(RemotePath.Tcp, isDialed ? next.PathTo(node.Address) : node.PathTo(next.Address));
        await Task.WhenAll(
            node.HasPath(old.Address, RemotePath.Tcp), old.HasPath(node.Address, RemotePath.Tcp), Logs(log, "a service mesh"));
        await Task.WhenAll(messages.Select(one => one.Stop()));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task After_a_late_proxy_a_link_can_end_and_begin_again()
    {
        var mesh = new Firewall();
        RemoteNode node = Start("a", Remoting.Udp, firewall: mesh), other = Start("b", Remoting.Udp);
        mesh.ProxyPorts = Istio;
        await node.Reaches(other);
        var link = Assert.Single(UdpTransport.Get(node.System).Core.Outbound);

        await link.Close(CloseReason.Requested).WaitAsync(TimeLimit);

        await node.Reaches(other);
        Assert.Equal(RemotePath.Tcp, node.PathTo(other.Address));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("")]
    [InlineData(PreferUdp)]
    public async Task Nodes_with_and_without_UDP_work_together(string other)
    {
        var inMesh = Start("a", Remoting.Udp, firewall: new() { ProxyPorts = Istio });
        var withUdp = Start("b", Remoting.Udp, other, firewall: new() { ProxyPorts = other == "" ? [] : Istio });

        await Task.WhenAll(NumberedMessages.BothWays(inMesh, withUdp).Select(messages => messages.Stop()));

        Assert.Equal((RemotePath.Tcp, RemotePath.Tcp), (inMesh.PathTo(withUdp.Address), withUdp.PathTo(inMesh.Address)));
    }

    [Fact]
    public void A_listener_is_seen_without_a_connection()
    {
        var port = Ports.Reserve();
        var before = ServiceMesh.HasListener(port);
        using var proxy = new TcpListener(IPAddress.Loopback, port);
        proxy.Start();

        // Meshes only run on Linux.
        Assert.Equal((false, OperatingSystem.IsLinux(), false), (before, ServiceMesh.HasListener(port), proxy.Pending()));
    }

    [Fact]
    public async Task A_connection_that_has_got_the_port_of_a_proxy_is_none()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        using var client = new TcpClient();
        await client.ConnectAsync((IPEndPoint)server.LocalEndpoint);

        Assert.False(ServiceMesh.HasListener(((IPEndPoint)client.Client.LocalEndPoint!).Port));
    }
}
