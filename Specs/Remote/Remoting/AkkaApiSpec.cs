using ActorUdp.Remote;
using ActorUdp.Remote.Messages;

namespace ActorUdp.Specs.Remote;

/// <summary>
/// What ActorUdp needs from Akka.NET's internal API, which isn't covered by Akka's compatibility rules. If one of these specs
/// fails after an update, so does remoting.
/// </summary>
public sealed class AkkaApiSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task An_actor_that_replaced_a_stopped_one_is_found_by_its_path()
    {
        await using var node = RemoteNode.Start("a");
        var path = $"{node.Address}/user/echo";
        var probe = node.Probe();
        for (var i = 0; i < 3; i++)
        {
            // Akka keeps what this thread resolves in a cache.
            IActorRef missing = node.Provider.ResolveActorRefWithLocalAddress(path, node.Address);
            var echo = node.Echo("echo");
            var found = node.Provider.InternalResolveActorRef(path);
            probe.Watch(echo);
            node.System.Stop(echo);
            probe.ExpectTerminated(echo, _timeout);
            await node.HasFreeName("echo");

            Assert.NotEqual(missing, echo);
            Assert.Equal(echo, found);
        }
    }

    [Fact]
    public async Task Children_of_remote_references_and_references_of_Akka_use_the_transport()
    {
        await using RemoteNode a = RemoteNode.Start("a"), b = RemoteNode.Start("b");
        b.Echo("echo");
        var echo = await a.Resolve(b, "echo");
        RemoteTransport transport = NodeWiring.Of(a.System)!.ForAkka;

        var guardian = (RemoteActorRef)a.Provider.ResolveActorRef($"{b.Address}/user");
        var child = guardian.GetChild(["echo"]);
        var plain = new RemoteActorRef(transport, a.Address, echo.Path, ActorRefs.Nobody, Props.None, Deploy.None);

        Assert.IsType<UdpActorRef>(echo);
        Assert.IsType<UdpActorRef>(child);
        Assert.Equal("child", await child.Ask<string>("child", _timeout));
        Assert.Equal("plain", await plain.Ask<string>("plain", _timeout));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Akka_calls_the_quarantine_of_the_provider(bool isClustered)
    {
        await using RemoteNode a = RemoteNode.Start("a", isClustered: isClustered), b = RemoteNode.Start("b");
        var core = UdpTransport.Get(a.System).Core;
        var peer = UdpTransport.Get(b.System).LocalAddress;

        // The type that Akka's watchers use.
        ((IRemoteActorRefProvider)((ExtendedActorSystem)a.System).Provider).Quarantine(b.Address, b.Uid);

        Assert.True(core.Refused.IsBlocked!(peer, UdpTransport.Get(b.System).Uid));
        Assert.False(core.Refused.IsBlocked(peer, UdpTransport.Get(a.System).Uid));
    }

    [Fact]
    public async Task Akka_does_not_quarantine_nodes_that_send_nothing_over_TCP()
    {
        await using var node = RemoteNode.Start("a");

        Assert.True(new RemoteSettings(node.System.Settings.Config).QuarantineSilentSystemTimeout >= TimeSpan.FromDays(3650));
    }

    [Fact]
    public void A_short_time_until_silent_nodes_are_quarantined_is_rejected()
    {
        const string Settings = "akka.remote.quarantine-after-silence = 1 h";

        var problem = Assert.ThrowsAny<Exception>(() => RemoteNode.Start("a", settings: Settings));

        Assert.Contains("akka.remote.quarantine-after-silence = 1 h", problem.ToString());
    }

    [Fact]
    public void A_seed_node_with_TLS_is_rejected_by_a_node_without_it()
    {
        const string Settings = """akka.cluster.seed-nodes = ["akka.ssl.tcp://a@127.0.0.1:9000"]""";

        var problem = Assert.ThrowsAny<Exception>(() => RemoteNode.Start("a", settings: Settings, isClustered: true));

        Assert.Contains("akka.ssl.tcp://a@127.0.0.1:9000: the address of this node begins with akka.tcp://", problem.ToString());
    }
}
