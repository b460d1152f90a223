using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Remote;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>
/// A node that is reached over TCP crashes, and returns. It and a healthy node then dial each other at the same time, while the
/// healthy node's Akka still knows the UID of the crashed process.
/// </summary>
public sealed class SimultaneousDialSpec : IAsyncDisposable
{
    private const string Remote = "akka { actor.provider = remote, loggers = [], log-dead-letters = off }";

    private static readonly TimeSpan _latency = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan _limit = TimeSpan.FromSeconds(3);

    // Longer than retry-gate-closed-for, so Akka alone would have dialed in vain.
    private static readonly TimeSpan _absence = TimeSpan.FromSeconds(11);

    private readonly SimulatedNetwork _network = new(seed: 1, SimulatedTime.Virtual);
    private readonly List<object> _received = [];

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task A_node_with_Akka_alone_and_a_healthy_one_hear_each_other()
    {
        _network.UseAkkaAlone("crashing");
        await Connect();
        await CrashAndReturn();

        await _network.Until(HealthyNodeDials, _limit);

        await Exchange();
    }

    [Fact]
    public async Task They_hear_each_other_although_the_crashed_process_is_quarantined_meanwhile()
    {
        _network.UseAkkaAlone("crashing");
        await Connect();
        var healthy = (IRemoteActorRefProvider)((ExtendedActorSystem)_network["healthy"].System).Provider;
        var crashed = (ExtendedActorSystem)_network["crashing"].System;
        var address = crashed.Provider.DefaultAddress;
        var uid = AddressUidExtension.Uid(crashed);
        await CrashAndReturn();

        // A cluster does that when it removes the old member.
        await _network.Until(HealthyNodeDials, _limit);
        await _network.AtOnce(() => healthy.Quarantine(address, uid));

        await Exchange();
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public async Task They_hear_each_other_whenever_the_returned_node_dials(bool isAkkaAlone, bool hasMachineFailed)
    {
        _network.UseAkkaAlone("crashing", isAkkaAlone);
        await Connect(blocksUdp: !isAkkaAlone);
        for (var wait = TimeSpan.Zero; wait < TimeSpan.FromSeconds(1.5); wait += _latency)
        {
            await CrashAndReturn(hasMachineFailed);

            await _network.Advance(wait);

            await Exchange();
        }
    }

    [Fact]
    public async Task A_node_that_returns_while_its_address_is_gated_is_heard_at_once()
    {
        _network.UseAkkaAlone("crashing");
        await Connect();
        await _network.Restart("crashing");
        StartInbox("crashing");

        // The healthy node finds the port open, but its Akka doesn't dial yet.
        await _network.Advance(TimeSpan.FromSeconds(1));
        await Send("healthy", "crashing", "gated");
        await _network.Advance(TimeSpan.FromSeconds(1.5));
        await Send("crashing", "healthy", "back");

        await _network.Until(() => _received.Contains("back"), 6 * _latency);
    }

    private async Task Connect(bool blocksUdp = false)
    {
        foreach (var name in (string[])["healthy", "crashing"])
        {
            _network.CreateNode(name, Remote);
            StartInbox(name);
        }
        _network.BlockUdp("crashing", blocksUdp);
        _network.Between("healthy", "crashing").Delay(_latency);
        await Exchange();
    }

    private async Task CrashAndReturn(bool hasMachineFailed = false)
    {
        await _network.Crash("crashing");
        await _network.Advance(2 * _latency);
        if (hasMachineFailed)
            _network.Between("healthy", "crashing").Blackhole();
        await _network.Advance(_absence / 2);
        await Send("healthy", "crashing", "while it is down");
        await _network.Advance(_absence / 2);
        await Send("healthy", "crashing", "just before it returns");
        _network.Between("healthy", "crashing").Heal();
        await _network.Restart("crashing");
        StartInbox("crashing");
    }

    /// <summary>The first message makes the returned node dial. The others show that each reads where the other writes.</summary>
    private async Task Exchange()
    {
        _received.Clear();
        await Arrives("crashing", "healthy", "first");
        await Arrives("healthy", "crashing", "second");
        await _network.Advance(_limit);
        await Arrives("crashing", "healthy", "third");
        await Arrives("healthy", "crashing", "fourth");
    }

    private async Task Arrives(string from, string to, string message)
    {
        await Send(from, to, message);
        await _network.Until(() => _received.Contains(message), _limit);
    }

    private Task Send(string from, string to, string message) =>
        _network.AtOnce(() => _network[from].System.ActorSelection($"akka.tcp://{to}@{to}:9000/user/inbox").Tell(message));

    private void StartInbox(string node) => _network[node].System.ActorOf(Props.Create(() => new Inbox(_received)), "inbox");

    // An endpoint of Akka only has a child while it dials, or is connected.
    private bool HealthyNodeDials()
    {
        var guardian = ((ExtendedActorSystem)_network["healthy"].System).SystemGuardian;
        var manager = (ActorRefWithCell)guardian.GetChild(["endpointManager"]);
        return manager.Children.Cast<ActorRefWithCell>().Any(endpoint => endpoint.Children.Any());
    }

    private sealed class Inbox(List<object> received) : UntypedActor
    {
        protected override void OnReceive(object message) => received.Add(message);
    }
}
