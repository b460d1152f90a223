using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Remote;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>A quarantined process answers each dial. Each answer ends the wait of messages, not only the first.</summary>
public sealed class QuarantinedNodeSpec
{
    private const string Remote = "akka { actor.provider = remote, loggers = [] }";

    private static readonly TimeSpan _limit = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task A_question_fails_soon_whenever_it_is_sent()
    {
        await using var network = new SimulatedNetwork(seed: (int)SpecSeed.Value, SimulatedTime.Virtual);
        var random = new Random(network.Seed);
        var a = (ExtendedActorSystem)network.CreateNode("a", Remote).System;
        var b = (ExtendedActorSystem)network.CreateNode("b", Remote).System;
        var guardian = a.ActorSelection("akka.tcp://b@b:9000/user");
        Assert.NotNull(await Identify());
        var provider = (IRemoteActorRefProvider)a.Provider;
        await network.AtOnce(() => provider.Quarantine(b.Provider.DefaultAddress, AddressUidExtension.Uid(b)));
        await network.Advance(TimeSpan.FromSeconds(1));

        // With a channel, the link outlives the first answer. On real threads, a message in the right moment does that, too.
        await network.AtOnce(() => UdpTransport.Get(a).Open(new PeerAddress("b", 9000), ChannelKind.Ordinary, "x").TrySend([1]));

        for (var question = 0; question < 12; question++)
        {
            var began = network.Elapsed;

            Assert.Null(await Identify());

            // The pause between two dials is at most 1 s.
            Assert.InRange((network.Elapsed - began).TotalSeconds, 0, 1.5);
            await network.Advance(TimeSpan.FromMilliseconds(random.Next(3) * random.Next(300)));
        }

        async Task<IActorRef?> Identify()
        {
            Task<ActorIdentity> answer = null!;
            await network.AtOnce(() => answer = guardian.Ask<ActorIdentity>(new Identify(1), Timeout.InfiniteTimeSpan));
            await network.Until(() => answer.IsCompleted, _limit);
            return (await answer).Subject;
        }
    }
}
