using System.Runtime.CompilerServices;
using ActorUdp.Remote;
using ActorUdp.Specs.TestKit.Support;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace ActorUdp.Specs.TestKit.Clients;

/// <summary>A client that the server can't dial gets its messages over the flow that it has opened.</summary>
public sealed class ClientSpec : NetworkSpec
{
    private const string SharedName = "laptop";

    private readonly SimulatedNat _nat;

    public ClientSpec() => _nat = Network.CreateNat("a", "b", "c");

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("a")]
    [InlineData("localhost")]
    [InlineData("unknown.example")]
    [InlineData("192.168.1.7")]
    public async Task A_question_is_answered_within_a_quarter_of_a_second(string claims)
    {
        Party server = Start("server"), client = Start("a", claims);

        Assert.Equal("server answers a", await Network.Until(client.Ask(server), Ms(250)));

        Assert.Equal([new RemotePeerStatus(client.Address, RemotePath.Udp)], server.Peers);
        Assert.Empty(server.Strays);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Clients_with_one_address_are_listed_once_and_leave_the_server_healthy()
    {
        Party server = Start("server"), first = Start("a", SharedName), second = Start("b", SharedName);
        var sender = await first.Introduce(server, Network);
        await Network.Until(Task.WhenAll(first.Ask(server), second.Ask(server)), S(3));
        await Network.Crash("a");
        sender.Tell(1);

        for (var seconds = 0; seconds < 15; seconds++)
        {
            Assert.Equal(HealthStatus.Healthy, server.Node.Health().Status);
            Assert.Equal([new RemotePeerStatus(second.Address, RemotePath.Udp)], server.Peers);
            await Network.Advance(S(1));
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_links_of_a_client_that_has_gone_are_released()
    {
        Party server = Start("server"), client = Start("a");
        await Network.Until(client.Ask(server), S(3));
        var links = LinksOf(server);

        await Network.Stop("a");
        await Network.Advance(S(30));

        GC.Collect();
        Assert.NotEmpty(links);
        Assert.Empty(links.Select(link => link.Target?.GetType().Name).OfType<string>());

        [MethodImpl(MethodImplOptions.NoInlining)]
        static WeakReference[] LinksOf(Party party) =>
            [.. party.Node.Udp.Core.Inbound.Concat<object>(party.Node.Udp.Core.Outbound).Select(link => new WeakReference(link))];
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Without_passive_connections_the_client_gets_nothing()
    {
        Party server = Start("server", settings: "akka.remote.use-passive-connections = off"), client = Start("a");
        var sender = await client.Introduce(server, Network);

        sender.Tell(1);
        server.Select(client.Address).Tell(2);
        await Network.Advance(S(30));

        Assert.Empty(client.Got<int>());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_stored_sender_works_after_a_long_pause_an_outage_and_a_new_port()
    {
        Party server = Start("server"), client = Start("a");
        var sender = await client.Introduce(server, Network);
        await Network.Advance(S(400));
        Network.Isolate("a");
        await Network.Advance(S(30));
        _nat.Flush();
        Network.HealAll();

        sender.Tell(1);

        await Network.Until(() => client.Got<int>() is [1], S(5));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Messages_for_the_address_and_for_the_process_keep_their_order()
    {
        Party server = Start("server"), client = Start("a");
        var sender = await client.Introduce(server, Network);

        for (var i = 0; i < 300; i++)
        {
            (i % 2 == 0 ? server.Select(client.Address) : (ICanTell)sender).Tell(i, server.Actor);
            await Network.Advance(Ms(10));
        }

        await Network.Until(() => client.Got<int>().Count == 300, S(1));
        Assert.Equal(Enumerable.Range(0, 300), client.Got<int>());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_client_loses_nothing_when_the_NAT_gives_its_port_to_another_one_with_the_same_address()
    {
        var server = Start("server");
        var (clients, senders) = await StartTwins(server);

        // Then the clients have consecutive ports, and the first one gets that of the second.
        _nat.Flush();
        foreach (var client in clients)
            await Network.Until(client.Ask(server), S(3));
        _nat.FlushAndReusePorts();
        await Network.Until(clients[0].Ask(server), S(3));

        senders[1].Tell(1);

        await Network.Until(() => clients[1].Got<int>() is [1], S(5));
        Assert.Empty(clients[0].Got<int>());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Clients_with_one_address_get_their_own_messages_while_the_NAT_forgets_them()
    {
        var server = Start("server");
        var (clients, senders) = await StartTwins(server);

        for (var i = 0; i < 100; i++)
        {
            for (var n = 0; n < senders.Length; n++)
                senders[n].Tell((n * 1000) + i);
            if (i % 40 == 20)
                _nat.Flush();
            await Network.Advance(Ms(100));
        }

        await Network.Until(() => clients.All(client => client.Got<int>().Count == 100), S(5));
        Assert.All(clients, (client, n) => Assert.Equal(Enumerable.Range(n * 1000, 100), client.Got<int>()));
        Assert.All(clients, client => Assert.Empty(client.Strays));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(0)]
    [InlineData(2)]
    public async Task Death_watch_tells_clients_with_one_address_apart(int crashing)
    {
        var server = Start("server");
        var (clients, senders) = await StartTwins(server);
        Array.ForEach(senders, server.Watch);
        await Network.Advance(S(30));
        Assert.Empty(server.Got<Terminated>());

        await Network.Crash(clients[crashing].Node.Name);
        await Network.Advance(S(15));
        Assert.Equal([senders[crashing]], server.Got<Terminated>().Select(ended => ended.ActorRef));

        clients[1].Actor.Tell(PoisonPill.Instance);
        await Network.Advance(S(30));
        Assert.Equal([senders[crashing], senders[1]], server.Got<Terminated>().Select(ended => ended.ActorRef));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_crash_of_a_watched_client_ends_its_address()
    {
        Party server = Start("server"), client = Start("a");
        server.Watch(await client.Introduce(server, Network));
        await Network.Advance(S(30));
        Assert.Empty(server.Got<Terminated>());

        await Network.Crash("a");

        await Network.Until(() => server.Got<Terminated>() is [{ AddressTerminated: true }], S(15));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_closed_port_of_a_watched_client_does_not_show_that_it_has_ended()
    {
        // The server's own machine refuses that address.
        Party server = Start("server"), client = Start("a", "localhost", "akka.remote.actor-udp.public-port = 9001");
        var warnings = Events(server.Node, typeof(Akka.Event.Warning));
        server.Watch(await client.Introduce(server, Network));
        await Network.Advance(S(10));

        Network.Isolate("a");
        await Network.Advance(S(7));
        Network.HealAll();
        await Network.Advance(S(10));

        Assert.Empty(server.Got<Terminated>());
        Assert.DoesNotContain(All(warnings), line => $"{line}".Contains("has ended", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_restarted_client_gets_its_answers_and_none_for_its_last_process()
    {
        Party server = Start("server"), first = Start("a");
        var old = await first.Introduce(server, Network);
        await Network.Until(first.Ask(server), S(1));
        await Network.Crash("a");
        var second = Start("a");

        await Network.Until(second.Ask(server), Ms(250));
        old.Tell(1);
        server.Select(second.Address).Tell(2);
        await Network.Advance(S(200));

        Assert.Equal([2], second.Got<int>());
        Assert.Empty(second.Strays);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Clients_with_one_address_come_and_go_without_a_warning()
    {
        var server = Start("server");
        var warnings = Events(server.Node, typeof(Akka.Event.Warning));
        var (clients, senders) = await StartTwins(server);
        Array.ForEach(senders, server.Watch);
        await Network.Advance(S(30));

        foreach (var client in clients)
            await Network.Stop(client.Node.Name);
        await Network.Advance(S(60));

        Assert.Equal(3, server.Got<Terminated>().Count);
        Assert.Empty(All(warnings));
    }

    [Fact]
    public void A_node_can_only_be_behind_one_NAT() =>
        Assert.Contains("'a' is already behind a NAT", Assert.Throws<ArgumentException>(() => Network.CreateNat("a")).Message);

    private Party Start(string name, string? claims = null, string settings = "") => new(Network, name, claims, settings);

    private async Task<(Party[] Clients, IActorRef[] Senders)> StartTwins(Party server)
    {
        Party[] clients = [Start("a", SharedName), Start("b", SharedName), Start("c", SharedName)];
        List<IActorRef> senders = [];
        foreach (var client in clients)
            senders.Add(await client.Introduce(server, Network));
        return (clients, [.. senders]);
    }
}
