using ActorUdp.TestKit;
using Akka.Actor;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>A system replaces a crashed one under another name, while a node still has messages for the old name.</summary>
public sealed class RenamedSystemSpec
{
    private const string Settings = "akka.loggers = [], actor-udp.path = tcp\n";

    /// <summary>
    /// The server dials the old name about a second after the start. A request that meets that connection, here after 800 to
    /// 1,100 ms, gets no answer: see guarantees.md.
    /// </summary>
    [Theory]
    [InlineData(400)]
    [InlineData(1500)]
    public async Task The_new_system_gets_its_answer_over_TCP_before_and_after_the_old_name_is_dialed(int asksAfterMilliseconds)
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
        var answer = await network.Until(IdentifyServer(renamed), TimeSpan.FromSeconds(3));

        Assert.NotEqual(old.Name, renamed.Name);
        Assert.NotNull(answer.Subject);
    }

    private static Task<ActorIdentity> IdentifyServer(ActorSystem system) =>
        system.ActorSelection("akka.tcp://server@server:9000/user").Ask<ActorIdentity>(new Identify(0));
}
