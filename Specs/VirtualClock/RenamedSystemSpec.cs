using ActorUdp.TestKit;
using Akka.Actor;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>A system replaces a crashed one under another name, while a node still has messages for the old name.</summary>
public sealed class RenamedSystemSpec
{
    private const string Settings = "akka.loggers = [], actor-udp.path = tcp\n";

    /// <summary>The server dials the old name about a second after the start, so one request meets that connection.</summary>
    [Theory]
    [InlineData(400, 3)]
    [InlineData(950, 20)]
    [InlineData(1500, 3)]
    public async Task The_new_system_gets_its_answer_over_TCP(int asksAfterMilliseconds, int withinSeconds)
    {
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
        network.Everywhere().Delay(TimeSpan.FromMilliseconds(50));
        var server = network.CreateNode("server", Settings + "akka.actor.provider = remote").System;
        var old = network.CreateNode("b", Settings + "akka.actor.provider = remote").System;
        await network.Until(IdentifyServer(old), TimeSpan.FromSeconds(5));
        await network.Crash("b");
        server.ActorSelection("akka.tcp://b@b:9000/user/missing").Tell("waits");
        await network.Advance(TimeSpan.FromSeconds(12));

        var renamed = network.CreateNode("b", Settings + "akka.actor.provider = cluster").System;
        await network.Advance(TimeSpan.FromMilliseconds(asksAfterMilliseconds));
        var answer = await network.Until(IdentifyServer(renamed), TimeSpan.FromSeconds(withinSeconds));

        Assert.NotEqual(old.Name, renamed.Name);
        Assert.NotNull(answer.Subject);
    }

    private static Task<ActorIdentity> IdentifyServer(ActorSystem system) =>
        system.ActorSelection("akka.tcp://server@server:9000/user").Ask<ActorIdentity>(new Identify(0));
}
