using ActorUdp.TestKit;
using Akka.Actor;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>Another process takes a node's address. It gets what has never left the sender, and nothing else.</summary>
public sealed class RestartSpec : IAsyncLifetime
{
    private const string Remote = "akka { actor.provider = remote, loggers = [] }";

    private readonly SimulatedNetwork _network = new(seed: 1, SimulatedTime.Virtual);
    private IActorRef _inbox = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _network.DisposeAsync();

    [Theory]
    [InlineData(0, true)]
    [InlineData(0, false)]
    [InlineData(0.9, false)]
    [InlineData(1.9, false)]
    public async Task The_first_messages_reach_a_process_that_starts_six_seconds_after_a_kill(double idle, bool hasIcmp)
    {
        object[] messages = [1, "two", new string('3', 5_000), 4L];
        await Connect();
        await _network.Advance(TimeSpan.FromSeconds(idle));
        if (!hasIcmp)
            _network.Isolate("node");
        await _network.Crash("node");
        await _network.Advance(TimeSpan.FromSeconds(3));
        await _network.AtOnce(() => _inbox.Tell("to nobody"));
        await _network.Advance(TimeSpan.FromSeconds(3));
        var received = Listen(await _network.Restart("node"));
        _network.HealAll();

        await _network.AtOnce(() => Array.ForEach(messages, _inbox.Tell));

        await _network.Until(() => received.Contains(4L), TimeSpan.FromSeconds(2));
        Assert.Equal(messages, received.Except(["to nobody"]));
    }

    [Fact]
    public async Task A_message_whose_confirmation_is_lost_does_not_reach_a_standby_that_takes_over_at_once()
    {
        var first = await Connect();
        _network.OneWay("node", "sender").Blackhole();
        await _network.AtOnce(() => _inbox.Tell("pay"));
        await _network.Until(() => first.Contains("pay"), TimeSpan.FromSeconds(1));
        var before = _network.Elapsed;

        var standby = Listen(await _network.Restart("node"));
        Assert.Equal(before, _network.Elapsed);
        _network.HealAll();
        await _network.Advance(TimeSpan.FromSeconds(3));
        await _network.AtOnce(() => _inbox.Tell("later"));

        await _network.Until(() => standby.Contains("later"), TimeSpan.FromSeconds(3));
        Assert.Equal(["later"], standby);
    }

    [Fact]
    public async Task The_part_of_a_burst_that_was_still_in_the_send_queue_reaches_the_next_process()
    {
        await Connect();
        _network.Everywhere().Delay(TimeSpan.FromMilliseconds(10));
        var received = Listen(await _network.Restart("node"));
        string[] burst = [.. Enumerable.Range(0, 1_000).Select(number => $"{number} {new string('x', 2_000)}")];

        await _network.AtOnce(() => Array.ForEach(burst, _inbox.Tell));

        await _network.Until(() => received.Contains(burst[^1]), TimeSpan.FromSeconds(10));
        Assert.InRange(received.Count, 900, burst.Length);
        Assert.Equal(burst[^received.Count..], received);
    }

    private static List<object> Listen(SimulatedNode node)
    {
        List<object> received = [];
        node.System.ActorOf(Props.Create(() => new Inbox(received)), "inbox");
        return received;
    }

    private async Task<List<object>> Connect()
    {
        var sender = (ExtendedActorSystem)_network.CreateNode("sender", Remote).System;
        var received = Listen(_network.CreateNode("node", Remote));
        _inbox = sender.Provider.ResolveActorRef("akka.tcp://node@node:9000/user/inbox");
        await _network.AtOnce(() => _inbox.Tell("hello"));
        await _network.Advance(TimeSpan.FromSeconds(1.3));
        Assert.Equal(["hello"], received);
        return received;
    }

    private sealed class Inbox(List<object> received) : UntypedActor
    {
        protected override void OnReceive(object message) => received.Add(message);
    }
}
