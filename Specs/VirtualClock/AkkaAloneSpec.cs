using ActorUdp.Specs.VirtualClock.Payments;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Cluster;
using Akka.Remote;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>Akka's own provider and remoting, over simulated TCP.</summary>
public sealed class AkkaAloneSpec : IAsyncLifetime
{
    private const string Remote = "akka { actor.provider = remote, loggers = [] }";

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(5);

    private readonly SimulatedNetwork _network = new(seed: (int)SpecSeed.Value, SimulatedTime.Virtual) { IsAkkaAlone = true };
    private readonly List<object> _received = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _network.DisposeAsync().AsTask();

    [Fact]
    public async Task A_set_up_with_ActorUdp_runs_without_it()
    {
        _network.CreateDatabase();
        foreach (var name in new[] { "a", "b" })
            _network.CreateHost(name, services => services.AddPayments(Mistake.None));
        var system = (ExtendedActorSystem)_network["b"].System;

        await _network.Until(
            () => Cluster.Get(system).State.Members.Count(member => member.Status == MemberStatus.Up) == 2, _limit);

        Assert.IsType<ClusterActorRefProvider>(system.Provider);
        Assert.False(system.HasExtension<UdpTransport>());
        Assert.Equal("akka.tcp://payments@b:9000", $"{system.Provider.DefaultAddress}");
        await _network.Shutdown();
        Assert.Empty(_network.Warnings);
    }

    [Fact]
    public async Task Messages_arrive_whole_and_in_order_on_a_bad_link()
    {
        var inbox = await Connect();
        _network.Everywhere().Delay(S(0.01), S(0.005)).Lose(0.05).Duplicate(0.05).Reorder(0.05).Corrupt(0.02).Mtu(1200);
        string[] messages =
            [.. Enumerable.Range(0, 200).Select(number => $"{number}{new string('x', number % 20 == 0 ? 50_000 : 10)}")];

        await _network.AtOnce(() => Array.ForEach(messages, message => inbox.Tell(message)));
        await _network.Until(() => _received.Count == messages.Length, _limit);

        Assert.Equal(messages, _received.Cast<string>());
    }

    [Fact]
    public async Task After_an_outage_data_waits_for_the_next_repetition()
    {
        var inbox = await Connect();
        var began = _network.Elapsed;
        _network.Between("a", "b").Blackhole();
        await _network.AtOnce(() => inbox.Tell("late"));
        await _network.Advance(S(7));

        _network.HealAll();
        await _network.Until(() => _received.Count == 1, _limit);

        // The timeout doubles from 0.2 s, so the sixth repetition is the first that passes.
        Assert.InRange(_network.Elapsed - began, S(12.6), S(12.7));
    }

    [Theory]
    [InlineData(false, 0.01)]
    [InlineData(true, 13)]
    public async Task A_killed_process_is_noticed_at_once_and_a_failed_machine_when_it_returns(bool losesMachine, double seconds)
    {
        var inbox = await Connect();
        var system = _network["a"].System;
        await _network.AtOnce(() => system.EventStream.Subscribe(system.ActorOf(Inbox()), typeof(DisassociatedEvent)));
        var began = _network.Elapsed;

        if (losesMachine)
            _network.Isolate("b");
        await _network.Crash("b");
        if (losesMachine)
        {
            await _network.AtOnce(() => inbox.Tell("lost"));
            await _network.Advance(S(10));
            Assert.Empty(_received);
            _network.HealAll();
        }
        await _network.Until(() => _received.Count > 0, _limit);

        Assert.InRange(_network.Elapsed - began, TimeSpan.Zero, S(seconds));
    }

    [Fact]
    public async Task A_client_behind_NAT_gets_answers_but_cant_be_dialed()
    {
        _network.CreateNat("a");
        await Connect();
        var stranger = _network.CreateNode("c", Remote).System;
        await _network.AtOnce(() => _network["a"].System.ActorOf(Inbox(), "inbox"));

        await Assert.ThrowsAsync<ActorNotFoundException>(() => Resolve(stranger, "a"));
    }

    [Fact]
    public async Task A_paused_process_gets_its_messages_when_it_continues()
    {
        var inbox = await Connect();
        _network.Pause("b");
        await _network.AtOnce(() => inbox.Tell("waits"));
        await _network.Advance(S(7));
        Assert.Empty(_received);

        _network.Resume("b");

        Assert.Equal(["waits"], _received);
    }

    [Fact]
    public async Task A_host_that_has_crashed_while_it_dialed_terminates_with_the_network()
    {
        _network.CreateDatabase();
        _network.CreateHost("a", services => services.AddPayments(Mistake.None));
        _network.Isolate("a");
        var node = _network.CreateHost("b", services => services.AddPayments(Mistake.None));
        await _network.Advance(S(3));
        await _network.Crash("b");

        await _network.DisposeAsync();

        Assert.True(node.System.WhenTerminated.IsCompleted);
    }

    private static TimeSpan S(double seconds) => TimeSpan.FromSeconds(seconds);

    private Props Inbox() => Props.Create<Collector>(_received);

    private async Task<IActorRef> Connect()
    {
        var sender = _network.CreateNode("a", Remote).System;
        var receiver = _network.CreateNode("b", Remote).System;
        await _network.AtOnce(() => receiver.ActorOf(Inbox(), "inbox"));
        var inbox = await Resolve(sender, "b");
        await _network.Advance(S(0.1));
        return inbox;
    }

    private async Task<IActorRef> Resolve(ActorSystem system, string node)
    {
        Task<IActorRef> found = null!;
        await _network.AtOnce(() => found = system.ActorSelection($"akka.tcp://{node}@{node}:9000/user/inbox").ResolveOne(S(30)));
        await _network.Until(() => found.IsCompleted, _limit);
        return await found;
    }

    private sealed class Collector(List<object> received) : UntypedActor
    {
        protected override void OnReceive(object message) => received.Add(message);
    }
}
