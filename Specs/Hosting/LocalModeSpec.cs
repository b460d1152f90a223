using System.Net;
using System.Net.NetworkInformation;
using ActorUdp.Configuration;
using ActorUdp.Remote.Settings;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Remote;

namespace ActorUdp.Specs.Hosting;

/// <summary>Other machines can't reach a node to which no setting gives an address.</summary>
public sealed class LocalModeSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Fact]
    [Trait("Category", "Slow")]
    public async Task It_only_listens_on_loopback_and_still_reaches_this_machine()
    {
        await using HostedNode node = await Start(), server = await HostedNode.StartRemoting();
        await node.Reach(server);

        var tcp = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Where(one => one.Port == node.Address.Port);
        Assert.Equal(IPAddress.Loopback, Assert.Single(tcp).Address.MapToIPv4());
        Assert.Equal(IPAddress.Loopback, UdpOf(node.System).Address);
        Assert.Equal("0.0.0.0", node.Address.Host);
    }

    [Fact]
    public async Task A_recipient_gets_messages_from_this_machine_and_opens_nothing()
    {
        await using HostedNode node = await Start(), client = await HostedNode.StartRemoting();
        var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

        UdpTransport.Get(node.System).Register("orders", (in ReceivedPayload _) => arrived.TrySetResult());
        UdpTransport.Get(client.System).Open($"127.0.0.1:{node.Address.Port}", ChannelKind.Ordinary, "orders")
            .TrySend("an order"u8);

        await arrived.Task.WaitAsync(_timeout);
        Assert.Equal(new(IPAddress.Loopback, node.Address.Port!.Value), UdpOf(node.System));
    }

    [Fact]
    public async Task A_node_without_TCP_and_without_a_host_name_only_listens_on_loopback()
    {
        await using var node = await HostedNode.Start(akka => akka.WithActorUdp().AddHocon(
            """
            akka.remote.enabled-transports = [akka.remote.actor-udp]
            akka.remote.actor-udp.transport-class = "ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote"
            """,
            HoconAddMode.Prepend));

        Assert.Equal(IPAddress.Loopback, UdpOf(node.System).Address);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("akka.remote.log-sent-messages = on", true)]
    [InlineData("akka.remote.dot-netty.tcp.port = 2552", false)]
    [InlineData("akka.remote.dot-netty.tcp.hostname = \"\"", false)]
    [InlineData("akka.remote.helios.tcp.hostname = shop", false)]
    [InlineData("akka.remote.enabled-transports = [own]", false)]
    [InlineData("akka.cluster.seed-nodes = [\"akka.tcp://shop@a:1\"]", false)]
    public void Any_address_configures_remoting(string settings, bool isLocal)
    {
        var akka = ConfigurationFactory.FromResource("Akka.Remote.Configuration.Remote.conf", typeof(RemoteSettings).Assembly);

        Assert.Equal(
            isLocal, LocalMode.Applies(ActorSystemSetup.Empty, ConfigurationFactory.ParseString(settings).WithFallback(akka)));
    }

    private static IPEndPoint UdpOf(ActorSystem system) => UdpTransport.Get(system).Core.Listener.LocalEndPoint;

    private static Task<HostedNode> Start() => HostedNode.Start(akka => akka
        .WithActorUdp()
        .AddHocon($"akka.remote.dot-netty.tcp.port = {Ports.Reserve()}", HoconAddMode.Prepend)
        .AddSetup(new LocalMode { AddressKeys = OwnSection.AddressKeys.Except(["port"]) }));
}
