using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Remote;

namespace ActorUdp.Specs.VirtualClock.Events;

/// <summary>Akka's remoting events describe the peer's process, whichever side has dialed, and whichever path is used.</summary>
public sealed class AssociationSpec : IAsyncLifetime
{
    private const string Tcp = "actor-udp.path = tcp";

    private readonly SimulatedNetwork _network = new(seed: (int)SpecSeed.Value, SimulatedTime.Virtual);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _network.DisposeAsync().AsTask();

    [Theory]
    [InlineData("", false)]
    [InlineData("", true)]
    [InlineData(Tcp, false)]
    [InlineData("actor-udp.node-name = sensor-7", false)]
    public async Task A_client_that_only_sends_is_announced_before_its_first_message_and_after_its_last(
        string settings, bool isHidden)
    {
        if (isHidden)
            _network.CreateNat("client");
        var (server, client) = await Connect(asks: false, settings);

        await _network.AtOnce(() => client.InboxAt("server").Tell("last"));
        await _network.Stop("client");
        await Advance(1);

        Assert.Collection(
            server.All<object>(),
            seen => Assert.Equal("akka.tcp://client@client:9000", $"{Assert.IsType<AssociatedEvent>(seen).RemoteAddress}"),
            seen => Assert.Equal("first", seen),
            seen => Assert.Equal("last", seen),
            seen => Assert.IsType<DisassociatedEvent>(seen));
        Assert.All(server.All<AssociationEvent>(), happened => Assert.True(happened.IsInbound));
        Assert.Equal("+server -server", client.Story);
        Assert.All(client.All<AssociationEvent>(), happened => Assert.False(happened.IsInbound));
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("", true)]
    [InlineData(Tcp, false)]
    [InlineData(Tcp, true)]
    public async Task The_end_of_a_client_follows_the_messages_that_arrived_during_a_pause(string settings, bool asks)
    {
        var (server, client) = await Connect(asks, settings);

        _network.Pause("server");
        await _network.AtOnce(() =>
        {
            for (var number = 0; number < 200; number++)
                client.InboxAt("server", number % 4).Tell($"last {number}");
        });
        await _network.Stop("client");
        _network.Resume("server");

        // A client whose messages aren't confirmed ends without a goodbye, as if it was killed.
        await Advance(6);

        Assert.Equal("+client -client", server.Story);
        Assert.Equal(200, server.All<string>().Count(text => text != "first"));
        Assert.IsType<DisassociatedEvent>(server.All<object>()[^1]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Quiet_times_pauses_outages_and_other_paths_cause_no_event(bool asks)
    {
        var (server, client) = await Connect(asks);

        await Advance(400);
        foreach (var node in (string[])["client", "server"])
        {
            _network.Pause(node);
            await Advance(30);
            _network.Resume(node);
            await Advance(5);
        }
        _network.Isolate("client");
        await Advance(20);
        _network.HealAll();
        await Advance(200);
        _network.BlockUdp("server");
        await Advance(200);
        _network.BlockUdp("server", isBlocked: false);
        await Advance(30);
        _network.ResetTcp("server");
        await Advance(200);

        Assert.Equal(("+client", "+server"), (server.Story, client.Story));
    }

    [Fact]
    public async Task A_peer_that_only_a_message_has_named_stays_associated_until_it_ends()
    {
        var (server, client) = await Connect(asks: true);
        var third = await Witness.Start(_network, "third");
        await _network.AtOnce(() => client.InboxAt("server").Tell("ping", client.InboxAt("third")));

        await Advance(700);
        Assert.Equal(("+client +third", "+server"), (server.Story, third.Story));

        await _network.Crash("third");
        await Advance(10);
        Assert.Equal("+client +third -third", server.Story);
    }

    [Theory]
    [InlineData("client", false, "")]
    [InlineData("client", true, "")]
    [InlineData("server", false, "")]
    [InlineData("server", true, "")]
    [InlineData("client", false, Tcp)]
    [InlineData("client", true, Tcp)]
    public async Task A_killed_process_is_noticed_within_seconds(string victim, bool asks, string settings)
    {
        var (server, client) = await Connect(asks, settings);
        await Advance(20);

        await _network.Crash(victim);
        await Advance(6);

        var survivor = victim == "client" ? server : client;
        Assert.Equal($"+{victim} -{victim}", survivor.Story);
        await Advance(400);
        Assert.Equal($"+{victim} -{victim}", survivor.Story);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public async Task A_peer_that_stays_silent_is_given_up(bool asks, bool isHidden)
    {
        if (isHidden)
            _network.CreateNat("client");
        var (server, client) = await Connect(asks);

        _network.Isolate("client");
        await Advance(110);
        Assert.Equal(("+client", "+server"), (server.Story, client.Story));

        await Advance(20);
        Assert.Equal(("+client -client", "+server -server"), (server.Story, client.Story));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restart_is_announced_before_the_first_message_of_the_new_process(bool asks)
    {
        var (server, _) = await Connect(asks);

        await _network.Crash("client");
        await _network.Restart("client");
        var next = await Witness.Attach(_network, "client");
        await _network.AtOnce(() => next.InboxAt("server").Tell("again"));
        await Advance(400);

        Assert.Equal("+client -client +client", server.Story);
        Assert.Equal("again", server.All<object>()[^1]);
    }

    [Theory]
    [InlineData("client")]
    [InlineData("server")]
    public async Task A_node_without_ActorUdp_is_announced_once(string plain)
    {
        _network.UseAkkaAlone(plain);
        var (server, client) = await Connect(asks: true);
        await Advance(30);

        await _network.Crash(plain);
        await Advance(1);

        Assert.Equal($"+{plain} -{plain}", (plain == "client" ? server : client).Story);
    }

    [Theory]
    [InlineData(true, "")]
    [InlineData(false, "")]
    [InlineData(false, Tcp)]
    public async Task Closed_ports_are_an_error_at_once_and_again_when_the_gate_has_opened(bool isAkkaAlone, string settings)
    {
        _network.UseAkkaAlone("client", isAkkaAlone);
        var client = await Witness.Start(_network, "client", settings);
        await Witness.Start(_network, "server", settings);
        await _network.Crash("server");

        await SendFor(client, seconds: 1);
        Assert.Equal("!server -server", client.Story);
        await SendFor(client, seconds: 8);

        Assert.Equal("!server -server !server -server", client.Story);
    }

    [Fact]
    public async Task The_gate_stays_closed_if_a_new_link_takes_over()
    {
        // With this seed, the link ends right after the second error.
        await using var network = new SimulatedNetwork(seed: 787741834, SimulatedTime.Virtual);
        var client = await Witness.Start(network, "client", Tcp);
        await Witness.Start(network, "server", Tcp);
        await network.Crash("server");

        for (var i = 0; i < 90; i++)
        {
            await network.AtOnce(() => client.InboxAt("server").Tell("order"));
            await network.Advance(TimeSpan.FromSeconds(0.1));
        }

        Assert.Equal("!server -server !server -server", client.Story);
    }

    [Theory]
    [InlineData(true, "", false)]
    [InlineData(false, "", false)]
    [InlineData(false, "", true)]
    [InlineData(false, Tcp, false)]
    [InlineData(false, Tcp, true)]
    public async Task ResolveOne_fails_soon_if_the_ports_refuse(bool isAkkaAlone, string settings, bool wasConnected)
    {
        _network.UseAkkaAlone("client", isAkkaAlone);
        var client = await Witness.Start(_network, "client", settings);
        await Witness.Start(_network, "server", settings);
        if (wasConnected)
            await _network.Until(await Resolve(), TimeSpan.FromSeconds(1));
        await _network.Crash("server");

        for (var attempt = 0; attempt < 12; attempt++)
        {
            // A connected process must also have been silent for a while.
            var limit = TimeSpan.FromSeconds(wasConnected && attempt == 0 ? 3 : 0.1);
            var resolved = await Resolve();
            await _network.Until(() => resolved.IsCompleted, limit);
            await Assert.ThrowsAsync<ActorNotFoundException>(() => resolved);
            await Advance(0.1 * attempt * attempt);
        }

        Assert.Contains("!server", client.Story, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ResolveOne_fails_soon_if_a_peer_is_killed_whose_datagrams_are_blocked()
    {
        _network.BlockUdp("server");
        await Connect(asks: true);
        await _network.Crash("server");

        for (var attempt = 0; attempt < 12; attempt++)
        {
            var resolved = await Resolve();
            await _network.Until(() => resolved.IsCompleted, TimeSpan.FromSeconds(1));
            await Assert.ThrowsAsync<ActorNotFoundException>(() => resolved);
            await Advance(0.1 * attempt * attempt);
        }
        await _network.Restart("server");
        await Witness.Attach(_network, "server");

        await _network.Until(await Resolve(), TimeSpan.FromSeconds(10));
    }

    [Fact]
    public async Task A_dial_fails_soon_if_UDP_is_silent_and_TCP_refuses()
    {
        _network.BlockUdp("client");
        var client = await Witness.Start(_network, "client");
        await Witness.Start(_network, "server");
        await _network.Crash("server");
        await _network.AtOnce(() => client.InboxAt("server").Tell("early"));

        foreach (var seconds in (double[])[1.5, 0.1, 0.1])
        {
            var resolved = await Resolve();
            await _network.Until(() => resolved.IsCompleted, TimeSpan.FromSeconds(seconds));
            await Assert.ThrowsAsync<ActorNotFoundException>(() => resolved);
            await Advance(0.3);
        }
        await _network.Restart("server");
        var server = await Witness.Attach(_network, "server");

        await _network.Until(await Resolve(), TimeSpan.FromSeconds(2));
        Assert.Equal(["early"], server.All<string>());
        Assert.Equal("!server -server +server", client.Story);
    }

    [Fact]
    public async Task Other_messages_wait_for_a_node_that_starts_late()
    {
        var client = await Witness.Start(_network, "client");
        await Witness.Start(_network, "server");
        await _network.Crash("server");
        await _network.AtOnce(() => client.InboxAt("server").Tell("early"));
        var failed = await Resolve();
        await Advance(2);
        await Assert.ThrowsAsync<ActorNotFoundException>(() => _network.Until(failed, TimeSpan.FromMilliseconds(1)));

        await _network.Restart("server");
        var server = await Witness.Attach(_network, "server");

        await _network.Until(await Resolve(), TimeSpan.FromSeconds(2));
        Assert.Equal(["early"], server.All<string>());
        Assert.Equal("!server -server +server", client.Story);
    }

    [Fact]
    public async Task A_client_that_cant_be_dialed_causes_no_error()
    {
        _network.CreateNat("client");
        var (server, _) = await Connect(asks: true);

        await _network.Until(await Resolve(from: "server", to: "client"), TimeSpan.FromSeconds(5));
        await Advance(400);

        Assert.Equal("+client", server.Story);
    }

    private Task Advance(double seconds) => _network.Advance(TimeSpan.FromSeconds(seconds));

    private async Task<(Witness Server, Witness Client)> Connect(bool asks, string settings = "")
    {
        var server = await Witness.Start(_network, "server", settings);
        var client = await Witness.Start(_network, "client", settings);
        var replies = client.Provider.ResolveActorRef("akka://client/user/inbox-0");
        await _network.AtOnce(() => client.InboxAt("server").Tell(asks ? "ping" : "first", replies));
        await Advance(3);
        Assert.Single((asks ? client : server).All<string>());
        return (server, client);
    }

    private async Task SendFor(Witness client, int seconds)
    {
        for (var i = 0; i < 10 * seconds; i++)
        {
            await _network.AtOnce(() => client.InboxAt("server").Tell("order"));
            await Advance(0.1);
        }
    }

    private async Task<Task<IActorRef>> Resolve(string from = "client", string to = "server")
    {
        Task<IActorRef> resolved = null!;
        var inbox = _network[from].System.ActorSelection($"akka.tcp://{to}@{to}:9000/user/inbox-0");
        await _network.AtOnce(() => resolved = inbox.ResolveOne(TimeSpan.FromSeconds(30)));
        return resolved;
    }
}
