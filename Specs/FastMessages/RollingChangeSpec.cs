using ActorUdp.FastMessages;
using ActorUdp.Remote;
using ActorUdp.Remote.Messages;
using ActorUdp.Specs.FastMessages.Messages;

namespace ActorUdp.Specs.FastMessages;

/// <summary>Clusters change to fast messages, and to other versions of the messages, one node at a time.</summary>
public sealed class RollingChangeSpec
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Nodes_change_one_at_a_time_and_back_without_a_lost_or_unreadable_message()
    {
        Node[] nodes = [Node.Start(), Node.Start(), Node.Start()];
        Array.ForEach(nodes, node => node.Echo());
        try
        {
            foreach (var settings in (string[])[Node.Fast, ""])
            {
                for (var i = 0; i < nodes.Length; i++)
                    await Replace(nodes, i, settings);
                for (var i = 0; i < nodes.Length && settings == Node.Fast; i++)
                    await nodes[i].UsesFastFormat(nodes[(i + 1) % nodes.Length], OrderPlaced.Create(1));
            }
            Assert.All(nodes, node => Assert.False(node.Dropped.HasMessages));
        }
        finally
        {
            await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
        }
    }

    [Fact]
    public async Task Messages_for_a_process_that_was_replaced_are_serialized_again()
    {
        await using Node a = Node.Start(Node.Fast), b = Node.Start(Node.Fast);
        b.Echo();
        var order = OrderPlaced.Create(1);
        var probe = a.Probe();
        var recipient = (UdpActorRef)a.Resolve(b, "user/echo");
        var record = Encode(a, order, probe, recipient);

        // As if an earlier process at this address had accepted the bytes.
        var earlier = new Incarnation(recipient.Peer, 1, Protocol.Wire.Features.Formats);
        recipient.Peer.OverflowQueue.TryAdd(
            record with { Payload = [1, 2, 3], Reader = earlier, AsObject = null }, recipient.Lane, out _);

        Assert.Equal(order, await probe.ExpectMsgAsync<OrderPlaced>(Node.Timeout));
    }

    /// <summary>If the other node crashes, the next process gets messages that it hasn't received.</summary>
    [Fact]
    public async Task A_node_can_read_what_it_has_written_for_another_one()
    {
        await using Node a = Node.Start(Node.Fast), b = Node.Start(Node.Fast);
        var order = OrderPlaced.Create(1);
        var probe = b.Probe("probe");
        var recipient = (UdpActorRef)a.Resolve(b, probe.Ref.Path.ToStringWithoutAddress()[1..]);
        OutboundWireRecord record;
        do
        {
            recipient.Tell(order);
            await probe.ExpectMsgAsync(order, Node.Timeout);
            record = Encode(a, order, sender: null, recipient);
        }
        while (record.Reader is null);

        Assert.Equal(
            order, FastFormats.Of(a.System).Accepted("R" + TypeNames.Of(typeof(OrderPlaced))).Deserialize(record.Payload));
    }

    [Fact]
    public async Task Messages_that_wait_for_the_answer_about_their_format_are_not_written_as_JSON_too()
    {
        await using Node a = Node.Start(Node.Fast), b = Node.Start(Node.Fast);
        var probe = b.Probe("probe");
        var recipient = a.Resolve(b, probe.Ref.Path.ToStringWithoutAddress()[1..]);
        OrderPlaced[] orders = [.. Enumerable.Range(0, 100).Select(number => OrderPlaced.Create(number))];

        Array.ForEach(orders, recipient.Tell);

        Assert.Equal(orders, probe.ReceiveN(orders.Length, Node.Timeout));
        Assert.Equal(0, a.DefaultWrites(typeof(OrderPlaced)));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_without_the_setting_notices_nothing()
    {
        await using Node a = Node.Start(Node.Fast), b = Node.Start();
        b.Echo();
        var deadLetters = b.Probe();
        b.System.EventStream.Subscribe(deadLetters, typeof(Akka.Event.AllDeadLetters));

        for (var i = 0; i < 100; i++)
            Assert.Equal(OrderPlaced.Create(i), await a.Ask(b, OrderPlaced.Create(i)));
        Assert.Equal((100, 100), (a.DefaultWrites(typeof(OrderPlaced)), b.DefaultWrites(typeof(OrderPlaced))));
        Assert.False(deadLetters.HasMessages);
    }

    /// <summary>
    /// Restarts a node with other settings, while the other two exchange messages, and then exchanges messages with it.
    /// </summary>
    private static OutboundWireRecord Encode(Node node, object message, IActorRef? sender, UdpActorRef recipient)
    {
        var waiting = OutboundWireRecord.OfObject(message, sender, recipient, new());
        return NodeWiring.Of(node.System)!.TurnEncoder.EncodeWaiting(waiting, recipient.Peer);
    }

    private static async Task Replace(Node[] nodes, int replaced, string settings)
    {
        Node a = nodes[(replaced + 1) % nodes.Length], b = nodes[(replaced + 2) % nodes.Length];
        using var stop = new CancellationTokenSource();
        var load = Task.WhenAll(Exchange(a, b, stop.Token), Exchange(b, a, stop.Token));
        var port = nodes[replaced].Address.Port!.Value;
        Assert.False(nodes[replaced].Dropped.HasMessages);
        await nodes[replaced].DisposeAsync();
        var node = nodes[replaced] = Node.Start(settings, port);
        node.Echo();
        await Task.WhenAll(Reaches(a, node), Reaches(b, node));
        await Task.WhenAll(Exchange(a, node), Exchange(node, a), Exchange(b, node), Exchange(node, b));
        await stop.CancelAsync();
        await load;
    }

    /// <summary>After a restart, the first message may be lost together with the connection to the earlier process.</summary>
    private static async Task Reaches(Node from, Node to)
    {
        var probe = from.Probe();
        var guardian = from.Resolve(to, "user");
        await Eventually.Holds(
            () =>
            {
                guardian.Tell(new Identify(0), probe);
                return probe.HasMessages && probe.ExpectMsg<ActorIdentity>(Node.Timeout).Subject is not (null or Nobody);
            },
            () => $"{from.Address} doesn't reach {to.Address}.");
    }

    /// <summary>
    /// Sends numbered messages, and checks that all return in order. If it can be stopped, a few more follow at short intervals.
    /// </summary>
    private static async Task Exchange(Node from, Node to, CancellationToken stop = default)
    {
        var probe = from.Probe();
        var echo = from.Resolve(to, "user/echo");
        await Send(200);
        while (stop.CanBeCanceled && !stop.IsCancellationRequested)
            await Task.WhenAll(Send(4), Task.Delay(20, CancellationToken.None));

        async Task Send(int count)
        {
            for (var i = 0; i < count; i++)
                echo.Tell(OrderPlaced.Create(i), probe);
            for (var i = 0; i < count; i++)
                Assert.Equal(OrderPlaced.Create(i), await probe.ExpectMsgAsync<OrderPlaced>(Node.Timeout));
        }
    }
}
