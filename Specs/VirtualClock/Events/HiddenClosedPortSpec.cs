using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Event;

namespace ActorUdp.Specs.VirtualClock.Events;

/// <summary>Few messages wait for a process that has ended, also if only TCP shows that its port is closed.</summary>
public sealed class HiddenClosedPortSpec
{
    private const int Messages = 144;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_limit_for_closed_ports_holds_without_a_refusal_over_UDP(bool blocksUdp)
    {
        // The listener's socket gets no refusals. It also dials the nodes that only received references name.
        var settings = $"akka.log-dead-letters = off\n{(blocksUdp ? "" : "actor-udp.send-socket = shared")}";
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
        var client = await Witness.Start(network, "client", settings, typeof(DeadLetter));
        await Witness.Start(network, "server");
        await network.AtOnce(() => client.InboxAt("server").Tell("first"));
        await network.Advance(TimeSpan.FromSeconds(2));
        await network.Crash("server");
        await network.Advance(TimeSpan.FromMinutes(10));
        network.BlockUdp("client", blocksUdp);

        var document = new byte[1 << 20];
        for (var i = 0; i < Messages; i++)
        {
            await network.AtOnce(() => client.InboxAt("server").Tell(document));
            await network.Advance(TimeSpan.FromMilliseconds(25));
        }

        // The limit of 16 MiB, and the messages of the 1.2 s in which UDP may still answer.
        Assert.InRange(client.All<DeadLetter>().Count(letter => letter.Message is byte[]), Messages - 66, Messages);
    }
}
