namespace ActorUdp.Specs.Remote;

/// <summary>Messages that one of the nodes can't serialize or deserialize, as in a rolling upgrade.</summary>
public sealed class UnreadableMessagesSpec : NodesSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task The_log_names_each_type(Remoting remoting)
    {
        RemoteNode a = Start("a", remoting), b = Start("b", remoting);
        b.Echo("shop");
        var shop = await a.Resolve(b, "shop");
        TestProbe logOfA = a.Subscribe(typeof(LogEvent)), logOfB = b.Subscribe(typeof(LogEvent));

        foreach (var message in (object[])[new Order(1), new Refund(1)])
        {
            shop.Tell(message);
            await Names(logOfB, $"can't read {message.GetType().Name}");
        }
        foreach (var message in (object[])[new Price(), new Stock()])
        {
            shop.Tell(message);
            await Names(logOfA, message.GetType().Name);
        }

        // In an envelope of Akka, whose type is the same for all.
        foreach (var message in (object[])[new Delivery(1), new Invoice(1)])
        {
            a.System.ActorSelection($"{b.Address}/user/shop").Tell(message);
            await Names(logOfB, $"can't read {message.GetType().Name}");
        }
    }

    [Fact]
    public async Task The_log_names_each_type_once_a_minute()
    {
        RemoteNode a = Start("a", Remoting.Udp), b = Start("b", Remoting.Udp);
        b.Echo("shop");
        var shop = await a.Resolve(b, "shop");
        var log = b.Subscribe(typeof(Warning));

        for (var i = 0; i < 10; i++)
            shop.Tell(new Order(1));
        shop.Tell(new Refund(1));

        Assert.Contains(
            "can't read Order", (await log.ExpectMsgAsync<Warning>(_timeout)).Message.ToString(), StringComparison.Ordinal);
        Assert.Contains(
            "can't read Refund", (await log.ExpectMsgAsync<Warning>(_timeout)).Message.ToString(), StringComparison.Ordinal);
    }

    private static async Task Names(TestProbe log, string text) =>
        await log.FishForMessageAsync(
            line => line is LogEvent { } happened && happened.ToString().Contains(text, StringComparison.Ordinal), _timeout);

    private static int Read(int id, string type) =>
        id == 0 ? throw new InvalidOperationException($"this node can't read {type}") : id;

    // Only the constructor's parameter is in the JSON text, so deserialization fails.
    private sealed class Order(int id)
    {
        public int Id => 0;

        public int Check { get; } = Read(id, nameof(Order));
    }

    private sealed class Refund(int id)
    {
        public int Id => 0;

        public int Check { get; } = Read(id, nameof(Refund));
    }

    private sealed class Delivery(int id)
    {
        public int Id => 0;

        public int Check { get; } = Read(id, nameof(Delivery));
    }

    private sealed class Invoice(int id)
    {
        public int Id => 0;

        public int Check { get; } = Read(id, nameof(Invoice));
    }

    private sealed class Price
    {
        public int Value => throw new InvalidOperationException("the price is missing");
    }

    private sealed class Stock
    {
        public int Value => throw new InvalidOperationException("the stock is missing");
    }
}
