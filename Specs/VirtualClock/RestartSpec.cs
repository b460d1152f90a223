using ActorUdp.TestKit;
using Akka.Actor;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>A node crashes, and the next process starts at its address before the sender has noticed that.</summary>
public sealed class RestartSpec
{
    private const string Remote = "akka { actor.provider = remote, loggers = [] }";

    [Theory]
    [InlineData(0.01)]
    [InlineData(0.3)]
    [InlineData(3)]
    public async Task The_first_messages_after_each_crash_reach_the_next_process(double secondsBetweenCrashes)
    {
        object[] messages = [1, "two", new string('3', 5_000), 4L];
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
        var sender = (ExtendedActorSystem)network.CreateNode("sender", Remote).System;
        var node = network.CreateNode("node", Remote);
        var inbox = sender.Provider.ResolveActorRef("akka.tcp://node@node:9000/user/inbox");
        for (var crashes = 0; crashes < 4; crashes++)
        {
            List<object> received = [];
            node.System.ActorOf(Props.Create(() => new Inbox(received)), "inbox");

            await network.AtOnce(() => Array.ForEach(messages, inbox.Tell));
            await network.Until(() => received.Count == messages.Length, TimeSpan.FromSeconds(1));
            await network.Advance(TimeSpan.FromSeconds(secondsBetweenCrashes));

            Assert.Equal(messages, received);
            node = await network.Restart("node");
        }
    }

    private sealed class Inbox(List<object> received) : UntypedActor
    {
        protected override void OnReceive(object message) => received.Add(message);
    }
}
