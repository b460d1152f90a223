using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Remote;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>What follows from Akka's failure detectors, with ActorUdp and with Akka alone.</summary>
public sealed class FailureDetectorSpec
{
    private const string Remote = "akka { actor.provider = remote, loggers = [] }";

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(2);

    private readonly List<object> _received = [];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restarted_node_gets_new_messages_and_none_for_actors_of_the_old_one(bool isAkkaAlone)
    {
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual) { IsAkkaAlone = isAkkaAlone };
        var a = network.CreateNode("a", Remote).System;
        network.CreateNode("b", Remote).System.ActorOf(Props.Create<Echo>(), "echo");
        var selection = a.ActorSelection("akka.tcp://b@b:9000/user/echo");
        var old = await network.Until(selection.ResolveOne(_limit), _limit);
        var watcher = a.ActorOf(Props.Create(() => new Recorder(_received, old)));
        await network.Advance(TimeSpan.FromSeconds(5));

        var restarted = await network.Restart("b");
        restarted.System.ActorOf(Props.Create<Echo>(), "echo");
        Record<DeadLetter>(restarted);

        await network.Until(() => _received.OfType<Terminated>().Any(), _limit);
        await network.Advance(TimeSpan.FromSeconds(10));
        old.Tell("old", watcher);
        await network.Until(() => _received.Exists(message => message is DeadLetter { Message: "old" }), _limit);
        Assert.Equal("new", await network.Until(selection.Ask<string>("new", _limit), _limit));
        Assert.DoesNotContain("old", _received);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_member_that_is_downed_is_quarantined_and_may_return_after_a_restart(bool isAkkaAlone)
    {
        // Akka's own remoting publishes no quarantine while it dials the node again. So its gate must outlast the removal.
        var settings = $$"""
            akka { actor.provider = cluster, loggers = [], cluster.seed-nodes = ["akka.tcp://shop@a:9000"] }
            {{(isAkkaAlone ? "akka.remote.retry-gate-closed-for = 20 s" : "")}}
            """;
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual) { IsAkkaAlone = isAkkaAlone };
        SimulatedNode[] nodes = [.. "abc".Select(name => network.CreateNode($"{name}", settings))];
        await network.Until(AreAllUp, _limit);
        var downed = Cluster.Get(nodes[2].System).SelfUniqueAddress;
        Array.ForEach(nodes[..2], Record<QuarantinedEvent>);

        await network.AtOnce(() => Cluster.Get(nodes[0].System).Down(downed.Address));

        await network.Until(() => _received.Count == 2 && !nodes[2].IsRunning, _limit);
        Assert.All(_received.Cast<QuarantinedEvent>(), seen => Assert.Equal(downed, new(seen.Address, seen.Uid)));
        await network.Restart("c");
        await network.Until(AreAllUp, _limit);
        await Resolve(from: "a", to: "c");
        await Resolve(from: "c", to: "a");

        bool AreAllUp() => "abc".Select(name => Cluster.Get(network[$"{name}"].System).State.Members)
            .All(members => members.Count(member => member.Status == MemberStatus.Up) == 3);

        Task Resolve(string from, string to) =>
            network.Until(network[from].System.ActorSelection($"akka.tcp://shop@{to}:9000/user").ResolveOne(_limit), _limit);
    }

    private void Record<TEvent>(SimulatedNode node)
    {
        var recorder = node.System.ActorOf(Props.Create(() => new Recorder(_received, null)));
        node.System.EventStream.Subscribe(recorder, typeof(TEvent));
    }

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }

    private sealed class Recorder(List<object> received, IActorRef? watched) : UntypedActor
    {
        protected override void PreStart()
        {
            if (watched is not null)
                Context.Watch(watched);
        }

        protected override void OnReceive(object message) => received.Add(message);
    }
}
