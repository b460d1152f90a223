using ActorUdp.Specs.TestKit.Support;

namespace ActorUdp.Specs.TestKit;

public sealed class LinkSpec : NetworkSpec
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Messages_arrive_once_and_in_order_despite_loss_duplicates_reordering_and_damage()
    {
        var a = Network.CreateNode("a");
        var b = Network.CreateNode("b");
        var sink = Named(b, "sink");
        Network.Between("a", "b").Lose(0.1).Duplicate(0.1).Reorder(0.2, Ms(5)).Corrupt(0.05).Delay(Ms(2), Ms(1));
        var channel = a.Udp.Open("b:9000", ChannelKind.Ordinary, "sink");

        for (var round = 0; round < 20; round++)
        {
            for (var i = 0; i < 100; i++)
                Assert.Equal(SendResult.Accepted, channel.TrySend($"{(round * 100) + i} {new string('x', 200)}"));
            await Network.Advance(Ms(100));
        }
        await Network.Advance(S(20));

        Assert.Equal(
            Enumerable.Range(0, 2000),
            Texts(sink).Select(t => int.Parse(t.Split(' ')[0], System.Globalization.CultureInfo.InvariantCulture)));
        var traffic = Network.Traffic("a", "b");
        Assert.True(traffic.Lost > 0 && traffic.Duplicated > 0 && traffic.Reordered > 0 && traffic.Damaged > 0, $"{traffic}");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_throttled_link_keeps_its_rate()
    {
        const int rate = 100_000;
        var a = Network.CreateNode("a");
        var b = Network.CreateNode("b");
        var sink = Named(b, "sink");
        var remote = a.Udp.Open("b:9000", ChannelKind.Bulk, "sink");
        remote.TrySend("warm-up");
        await Network.Advance(S(1));
        All(sink);
        Network.OneWay("a", "b").Throttle(rate).Delay(Ms(5));

        var before = Network.Traffic("a", "b");
        remote.TrySend(new byte[1_000_000]);
        await Network.Advance(S(5));
        var after = Network.Traffic("a", "b");

        // The queue is still not empty, so the link was busy for almost the whole 5 s.
        Assert.InRange(after.DeliveredBytes - before.DeliveredBytes, 0.9 * 5 * rate, 5 * rate);
        Assert.Empty(All(sink));
        await Network.Advance(S(7));
        Assert.Single(All<PeerMessage>(sink));
    }

    [Fact]
    public async Task A_message_takes_as_long_as_the_delay_of_the_link()
    {
        var a = Network.CreateNode("a");
        var b = Network.CreateNode("b");
        var sink = Named(b, "sink");
        var remote = a.Udp.Open("b:9000", ChannelKind.Ordinary, "sink");
        remote.TrySend("warm-up");
        await Network.Advance(S(1));
        All(sink);
        Network.OneWay("a", "b").Delay(Ms(40));

        remote.TrySend("delayed");
        await Network.Advance(Ms(39.9));
        Assert.Empty(All(sink));
        await Network.Advance(Ms(0.1));

        Assert.Equal(["delayed"], Texts(sink));
    }

    [Fact]
    public async Task Periodic_loss_and_datagrams_above_the_MTU_are_counted()
    {
        var a = Network.CreateNode("a");
        var b = Network.CreateNode("b");
        var sink = Named(b, "sink");
        Network.OneWay("a", "b").Lose(LossModel.Every(3));
        a.Udp.Open("b:9000", ChannelKind.Ordinary, "sink").TrySend(new byte[20_000]);
        await Network.Advance(S(5));
        Assert.Single(All<PeerMessage>(sink));
        var lossy = Network.Traffic("a", "b");
        Assert.Equal(lossy.Offered / 3, lossy.Lost);

        Network.OneWay("a", "b").Lose(LossModel.None).Mtu(500);
        a.Udp.Open("b:9000", ChannelKind.Ordinary, "sink").TrySend(new byte[20_000]);
        await Network.Advance(S(2));

        Assert.Empty(All(sink));
        Assert.True(Network.Traffic("a", "b").TooLarge > 0);
        Network.Everywhere().Reset();
        await Network.Advance(S(10));
        Assert.Single(All<PeerMessage>(sink));
    }

    [Fact]
    public void Each_call_changes_one_condition_and_healing_only_ends_cuts()
    {
        Network.CreateNode("a");
        Network.CreateNode("b");
        Network.CreateNode("c");

        Network.Between("a", "b").Delay(Ms(7)).Lose(0.5).Blackhole();
        Network.HealAll();
        Assert.Equal(new LinkConditions { Latency = Ms(7), Loss = LossModel.Random(0.5) }, Network.Conditions("b", "a"));
        Assert.Equal(LinkConditions.Perfect, Network.Conditions("a", "c"));

        Network.Everywhere().Duplicate(0.25);
        Network.CreateNode("d");
        Assert.Equal(0.25, Network.Conditions("d", "a").Duplication);
        Assert.Equal(Ms(7), Network.Conditions("a", "b").Latency);

        Network.Between("a", "b").Reset();
        Assert.Equal(LinkConditions.Perfect, Network.Conditions("a", "b"));
        Network.OneWay("a", "b").Set(LinkConditions.Cut);
        Assert.True(Network.Conditions("a", "b").IsCut);
        Assert.False(Network.Conditions("b", "a").IsCut);
    }
}
