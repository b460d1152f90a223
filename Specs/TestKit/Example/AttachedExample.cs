// docs/reference/testkit.md links to this example: the system of the TestKit itself as a node.
namespace Shop.Specs;

public sealed class CustomerSpec : TestKit
{
    private readonly SimulatedNetwork _network;

    public CustomerSpec()
        : this(new SimulatedNetwork(seed: 7, SimulatedTime.Virtual))
    {
    }

    private CustomerSpec(SimulatedNetwork network)
        : base(network.ConfigFor("test"))
    {
        _network = network;
        _network.Attach(Sys);
    }

    [Fact]
    public async Task The_shop_answers_the_test_actor()
    {
        var shop = _network.CreateNode("shop");
        shop.Udp.Register("counter", shop.System.ActorOf(Props.Create(() => new Counter())));

        var udp = _network["test"].Udp;
        udp.Register("customer", TestActor);

        udp.Open("shop:9000", ChannelKind.Ordinary, "counter", replyTo: "customer").TrySend([1, 2, 3]);
        await _network.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal([1, 2, 3], ExpectMsg<PeerMessage>().Payload);
    }

    protected override void AfterAll()
    {
        _network.Dispose();
        base.AfterAll();
    }

    private sealed class Counter : ReceiveActor
    {
        public Counter() => Receive<PeerMessage>(message => message.ReplyTo?.TrySend(message.Payload));
    }
}

