// docs/reference/testkit.md links to this example: channels.
namespace Shop.Specs;

public sealed class WarehouseSpec : TestKit
{
    // Time passes only in Advance and Until.
    private readonly SimulatedNetwork _network = new(seed: 7, SimulatedTime.Virtual);

    [Fact]
    public async Task Orders_survive_an_outage()
    {
        var shop = _network.CreateNode("shop");
        var warehouse = _network.CreateNode("warehouse");

        var orders = CreateTestProbe(warehouse.System);
        warehouse.Udp.Register("orders", orders.Ref);
        var events = CreateTestProbe(shop.System);
        shop.System.EventStream.Subscribe(events.Ref, typeof(PeerUnreachable));
        shop.System.EventStream.Subscribe(events.Ref, typeof(PeerReachable));

        var channel = shop.Udp.Open("warehouse:9000", ChannelKind.Ordinary, "orders");
        channel.TrySend([1]);
        await _network.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal([1], orders.ExpectMsg<PeerMessage>().Payload);

        // The network fails. The shop notices it after unreachable-timeout (5 s), which takes milliseconds here.
        _network.Between("shop", "warehouse").Blackhole();
        channel.TrySend([2]);
        await _network.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(UnavailableReason.Silent, events.ExpectMsg<PeerUnreachable>().Reason);
        Assert.False(orders.HasMessages);

        // The second message wasn't lost.
        _network.Between("shop", "warehouse").Heal();
        await _network.Advance(TimeSpan.FromSeconds(5));
        events.ExpectMsg<PeerReachable>();
        Assert.Equal([2], orders.ExpectMsg<PeerMessage>().Payload);

        // Fails if a node has logged an error.
        await _network.Shutdown();
    }

    protected override void AfterAll()
    {
        _network.Dispose();
        base.AfterAll();
    }
}

