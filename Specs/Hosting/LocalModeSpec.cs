using System.Net;
using System.Net.NetworkInformation;
using ActorUdp.Configuration;
using ActorUdp.Remote.Settings;
using Akka.Actor.Setup;

namespace ActorUdp.Specs.Hosting;

/// <summary>Other machines can't reach a program that calls <c>WithActorUdp</c>, but configures no remoting.</summary>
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
        Assert.Equal(IPAddress.Loopback, UdpOf(node).Address);
        Assert.Equal("0.0.0.0", node.Address.Host);
    }

    [Fact]
    public async Task A_program_with_channels_gets_its_port_and_a_warning()
    {
        await using HostedNode node = await Start(), client = await HostedNode.StartRemoting();
        var warnings = new Warnings(node.System);

        UdpTransport.Get(node.System).Register("orders", (in ReceivedPayload _) => { });

        await warnings.Contain("receives from channels or streams", "without TLS", "WithRemoting");
        Assert.Equal(new(IPAddress.Any, node.Address.Port!.Value), UdpOf(node));
        await UdpTransport.Get(client.System).ConnectAsync($"127.0.0.1:{node.Address.Port}").WaitAsync(_timeout);
    }

    [Theory]
    [InlineData("127.0.0.1:1", false)]
    [InlineData("localhost:1", false)]
    [InlineData("0.0.0.0:1", false)]
    [InlineData("10.0.0.1:1", true)]
    [InlineData("shop:1", true)]
    public void So_does_the_client_of_another_machine(string peer, bool needsPort) =>
        Assert.Equal(needsPort, Endpoints.PeerLocation.MayBeOtherMachine(PeerAddress.Parse(peer)));

    [Theory]
    [InlineData("", true)]
    [InlineData("akka.remote.log-sent-messages = on", true)]
    [InlineData("akka.remote.dot-netty.tcp.port = 2552", false)]
    [InlineData("akka.remote.helios.tcp.hostname = shop", false)]
    [InlineData("akka.remote.enabled-transports = [own]", false)]
    [InlineData("akka.cluster.seed-nodes = [\"akka.tcp://shop@a:1\"]", false)]
    public void Any_address_configures_remoting(string settings, bool isLocal) => Assert.Equal(
        isLocal, LocalMode.Applies(ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(settings), new LocalMode())));

    private static IPEndPoint UdpOf(HostedNode node) => UdpTransport.Get(node.System).Core.Listener.LocalEndPoint;

    private static Task<HostedNode> Start() => HostedNode.Start(akka =>
    {
        akka.WithActorUdp().AddHocon($"{Warnings.Settings}\nakka.remote.dot-netty.tcp.port = 0", HoconAddMode.Prepend);
        Assert.Equal(1, akka.Setups.RemoveWhere(setup => setup is LocalMode));
        akka.AddSetup(new LocalMode { AddressKeys = OwnSection.AddressKeys.Except(["port"]) });
    });
}
