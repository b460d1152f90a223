using ActorUdp.TestKit;
using Akka.Actor;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>Over TCP, the name of one node leads to another one. Akka there would stop reading its first connection.</summary>
public sealed class WrongNameSpec
{
    [Fact]
    public async Task The_other_node_stays_reachable_and_the_right_one_is_found_later()
    {
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
        foreach (var name in (string[])["a", "b", "c"])
            network.CreateNode(name, "akka { actor.provider = remote, loggers = [] }\nactor-udp.path = tcp");
        await network.Until(Identify("b", "a"), TimeSpan.FromSeconds(5));
        await network.Until(Identify("a", "b"), TimeSpan.FromSeconds(5));
        network.NameServer.Point("c", "b");

        var misled = Identify("a", "c");
        await network.Advance(TimeSpan.FromSeconds(3));

        Assert.NotNull((await network.Until(Identify("a", "b"), TimeSpan.FromSeconds(1))).Subject);
        network.NameServer.Correct("c");
        Assert.NotNull((await network.Until(misled, TimeSpan.FromSeconds(10))).Subject);

        Task<ActorIdentity> Identify(string from, string to) =>
            network[from].System.ActorSelection($"akka.tcp://{to}@{to}:9000/user").Ask<ActorIdentity>(new Identify(0));
    }
}
