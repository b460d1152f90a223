using Akka.Actor;
using static ActorUdp.Specs.VirtualClock.SearchSettings;

namespace ActorUdp.Specs.VirtualClock.Paths;

/// <summary>A transfer fills a link that treats UDP and TCP alike.</summary>
[Trait("Category", "Slow")]
public sealed class FullLinkSpec
{
    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range((int)SpecSeed.Value, Setting("ACTORUDP_PATH_SEEDS", usual: 2))];

    [Theory]
    [MemberData(nameof(Seeds), DisableDiscoveryEnumeration = true)]
    public async Task It_stays_on_UDP_and_its_tries_of_TCP_get_rare(int seed)
    {
        var random = Draws.For(seed, "link");
        var rtt = TimeSpan.FromMilliseconds(UdpFault.Spread(random, 1, 200));
        var rate = (int)UdpFault.Spread(random, 50_000, 200_000);
        var queue = (int)UdpFault.Spread(random, 15_000, 300_000);
        var loss = random.GetItems([0, 0, 0.001, 0.01], 1)[0];
        await using var talk = new Conversation(seed, rtt);
        talk.Network.Everywhere().Throttle(rate, queue).Lose(loss);

        await talk.Send(size: 50_000, count: rate * 70 / 50_000);
        await talk.Network.Advance(TimeSpan.FromSeconds(30));
        var before = (talk.BytesInBatches, talk.DeliveredBytes);
        await talk.Network.Advance(TimeSpan.FromSeconds(30));

        var story = $"{rate} B/s, a queue of {queue} B, a loss of {loss}, and {rtt.TotalMilliseconds} ms.";
        var share = (double)(talk.BytesInBatches - before.BytesInBatches) / (talk.DeliveredBytes - before.DeliveredBytes);
        Assert.True(share < 0.25, $"TCP has carried {share:P0}. {story}");
        var lines = talk.Log.Select(entry => $"{entry.Line.Message}");
        var choice = lines.FirstOrDefault(line => line.StartsWith("Long transfers", StringComparison.Ordinal));
        Assert.True(choice is null, $"{choice} {story}");
    }

    // The simulated TCP has no congestion control, so the queue must hold its window.
    [Theory]
    [InlineData(1, 80_000)]
    [InlineData(40, 80_000)]
    [InlineData(40, 1_000_000)]
    public async Task Over_TCP_at_5_Mbit_it_delays_another_lane_by_less_than_half_a_second(int rtt, int queue)
    {
        await using var talk = new Conversation(
            (int)SpecSeed.Value, TimeSpan.FromMilliseconds(rtt), settings: "actor-udp.path = tcp");
        talk.Network.Everywhere().Throttle(bytesPerSecond: 625_000, queue);
        await talk.Talk(seconds: 1, size: 100);
        var other = talk.Network["a"].System.ActorSelection("akka.tcp://b@b:9000/user");
        var sink = talk.Network["a"].System.ActorSelection("akka.tcp://b@b:9000/user/nobody");

        for (var sent = 0; sent < 150; sent++)
            await talk.Network.AtOnce(() => sink.Tell(new byte[50_000], ActorRefs.NoSender));

        var longest = TimeSpan.Zero;
        for (var request = 0; request < 20; request++)
        {
            Task answer = null!;
            var began = talk.Network.Elapsed;
            await talk.Network.AtOnce(() => answer = other.Ask(new Identify(request)));
            await talk.Network.Until(() => answer.IsCompletedSuccessfully, TimeSpan.FromSeconds(30));
            longest = TimeSpan.FromTicks(Math.Max(longest.Ticks, (talk.Network.Elapsed - began).Ticks));
        }
        Assert.InRange(talk.Network["b"].Udp.Counters.BytesReceived, 500_000, 7_000_000);
        Assert.Equal(0, talk.Network.Traffic("a", "b").Overflowed);
        Assert.InRange(longest.TotalMilliseconds - rtt, 0, 500);
    }
}
