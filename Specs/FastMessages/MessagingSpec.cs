using System.Runtime.ExceptionServices;
using System.Text;
using ActorUdp.FastMessages;
using ActorUdp.FastMessages.Records;
using ActorUdp.Remote.Messages;
using ActorUdp.Specs.FastMessages.Messages;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Event;

namespace ActorUdp.Specs.FastMessages;

/// <summary>Messages between nodes.</summary>
public sealed class MessagingSpec
{
    public static TheoryData<string> Selections =>
    [
        "ActorUdp.Specs.FastMessages",
        "ActorUdp.Specs.FastMessages.Messages.*, ActorUdp.Specs.FastMessages",
        "ActorUdp.Specs.FastMessages.Messages.IShopMessage, ActorUdp.Specs.FastMessages",
        "ActorUdp.Specs.FastMessages.Messages.ShopMessageAttribute, ActorUdp.Specs.FastMessages",
        "ActorUdp.Specs.FastMessages.Messages.IRequest`1, ActorUdp.Specs.FastMessages",
        TypeNames.Of(typeof(IRequest<string>)),
        "ActorUdp.Specs.FastMessages.Messages.OrderPlaced, ActorUdp.Specs.FastMessages",
    ];

    [Theory]
    [Trait("Category", "Slow")]
    [MemberData(nameof(Selections))]
    public async Task One_line_selects_messages(string selection)
    {
        await using Node a = Node.Start($"""actor-udp.fast-messages = ["{selection}"]"""), b = Node.Start(Node.Fast);
        b.Echo();

        await a.UsesFastFormat(b, OrderPlaced.Create(1));

        Assert.Equal("other types", await a.Ask(b, "other types"));
    }

    [Fact]
    public async Task Messages_keep_their_content_although_both_nodes_reuse_their_memory()
    {
        await using Node a = Node.Start(Node.Fast), b = Node.Start(Node.Fast);
        b.Echo();
        await a.UsesFastFormat(b, new Generic<byte[]>([1]), (sent, copy) => sent.Content.SequenceEqual(copy.Content));
        var probe = a.Probe();
        byte[][] sent =
            [.. Enumerable.Range(1, 300).Select(number => Enumerable.Repeat((byte)number, number * 997 % 70_000).ToArray())];

        foreach (var content in sent)
            a.Resolve(b, "user/echo").Tell(new Generic<byte[]>(content), probe);

        var received = probe.ReceiveN(sent.Length, Node.Timeout).Cast<Generic<byte[]>>();
        Assert.All(sent.Zip(received), pair => Assert.True(pair.First.SequenceEqual(pair.Second.Content)));
    }

    [Fact]
    public async Task References_to_actors_inside_messages_work()
    {
        await using Node a = Node.Start(Node.Fast), b = Node.Start(Node.Fast);
        var echo = b.Echo().Path.ToSerializationFormat().Split("//shop/")[1];

        foreach (var actor in (IActorRef[])[a.Probe("replies").Ref, a.Resolve(b, echo), ActorRefs.Nobody])
        {
            var order = OrderPlaced.Create(1, actor);
            var packed = new PackedOrder("7", 7, [], actor);
            await a.UsesFastFormat(b, order);
            var copy = packed;
            for (var before = -1; before != a.DefaultWrites(typeof(PackedOrder)) + b.DefaultWrites(typeof(PackedOrder));)
            {
                before = a.DefaultWrites(typeof(PackedOrder)) + b.DefaultWrites(typeof(PackedOrder));
                copy = await a.Ask(b, packed);
            }
            Assert.Equal(actor, copy.ReplyTo);
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Messages_inside_those_of_Akka_are_fast_too()
    {
        // As after the start of these extensions.
        var serializers = ClusterSharding.DefaultConfig().WithFallback(DistributedPubSub.DefaultConfig());
        await using Node a = Node.Start(Node.Fast, fallback: serializers), b = Node.Start(Node.Fast, fallback: serializers);
        b.Echo();
        var order = OrderPlaced.Create(1);
        await a.UsesFastFormat(b, order);
        var before = a.DefaultWrites(typeof(OrderPlaced));

        Assert.Equal(new ShardingEnvelope("7", order), await a.Ask(b, new ShardingEnvelope("7", order)));
        Assert.Equal(new Publish("t", order, true), await a.Ask(b, new Publish("t", order, true)));
        Assert.Equal(new Send("/p", order, true), await a.Ask(b, new Send("/p", order, true)));
        Assert.Equal(new SendToAll("/p", order, true), await a.Ask(b, new SendToAll("/p", order, true)));
        Assert.Equal(
            new Send("/p", new ShardingEnvelope("7", order)), await a.Ask(b, new Send("/p", new ShardingEnvelope("7", order))));
        var probe = a.Probe();
        a.System.ActorSelection($"{b.Address}/user/e*").Tell(order, probe);
        Assert.Equal(order, await probe.ExpectMsgAsync<OrderPlaced>(Node.Timeout));

        Assert.Equal(before, a.DefaultWrites(typeof(OrderPlaced)));
    }

    [Fact]
    public async Task Messages_inside_others_arrive_without_the_serializers_of_Akka()
    {
        await using Node a = Node.Start(Node.Fast), b = Node.Start(Node.Fast);
        b.Echo();
        await a.UsesFastFormat(b, OrderPlaced.Create(1));

        Assert.Equal(
            new ShardingEnvelope("7", OrderPlaced.Create(1)), await a.Ask(b, new ShardingEnvelope("7", OrderPlaced.Create(1))));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Messages_that_do_not_fit_are_named_once_and_take_the_default_format()
    {
        await using Node a = Node.Start(Node.Fast), b = Node.Start(Node.Fast);
        b.Echo();
        var log = a.Probe();
        a.System.EventStream.Subscribe(log, typeof(Warning));

        // Only some messages of these types don't fit.
        await a.UsesFastFormat(b, new TreeNode { Children = [new(), new()] }, (tree, copy) => copy.Children.Count == 2);
        await a.UsesFastFormat(b, new AnyContent("text"));
        var node = new TreeNode();
        node.Parent = node;
        for (var i = 0; i < 3; i++)
        {
            Assert.Equal("V", (await a.Ask(b, new Visitor { Name = "V" })).Name);
            var copy = await a.Ask(b, node);
            Assert.Same(copy, copy.Parent);
            Assert.Equal(new AnyContent(new Identify("x")), await a.Ask(b, new AnyContent(new Identify("x"))));
        }
        string[] reasons =
        [
            "Messages of type ActorUdp.Specs.FastMessages.Messages.Visitor keep Akka's format: "
                + "ActorUdp.Specs.FastMessages.Messages.Visitor would lose its field _visits",
            "Some messages of type ActorUdp.Specs.FastMessages.Messages.TreeNode keep Akka's format: contains a cycle",
            "Some messages of type ActorUdp.Specs.FastMessages.Messages.AnyContent keep Akka's format: "
                + "AnyContent.Content contains Akka.Actor.Identify",
        ];
        foreach (var reason in reasons)
        {
            Assert.StartsWith(
                reason, (await log.ExpectMsgAsync<Warning>(Node.Timeout)).Message.ToString(), StringComparison.Ordinal);
        }
        Assert.False(log.HasMessages);
    }

    [Fact]
    public async Task Messages_that_do_not_fit_cause_no_exceptions()
    {
        await using Node a = Node.Start(Node.Fast), b = Node.Start(Node.Fast);
        b.Echo();
        await a.UsesFastFormat(b, new AnyContent("text"));
        var unfit = await a.Ask(b, new AnyContent(new Identify("x")));
        var echo = a.Resolve(b, "user/echo");
        var thread = Environment.CurrentManagedThreadId;
        List<Exception> thrown = [];

        AppDomain.CurrentDomain.FirstChanceException += OnThrown;
        echo.Tell(new AnyContent("text"));
        echo.Tell(unfit);
        AppDomain.CurrentDomain.FirstChanceException -= OnThrown;

        Assert.Empty(thrown);

        void OnThrown(object? source, FirstChanceExceptionEventArgs e)
        {
            if (Environment.CurrentManagedThreadId == thread)
                thrown.Add(e.Exception);
        }
    }

    [Fact]
    public async Task Actors_whose_messages_are_serialized_for_tests_get_them()
    {
        const string Settings = $$"""
            {{Node.Fast}}
            akka.actor { serialize-messages = on, serialize-creators = on }
            """;
        await using Node a = Node.Start(Settings), b = Node.Start(Settings);
        var log = a.Probe();
        a.System.EventStream.Subscribe(log, typeof(Error));
        b.System.EventStream.Subscribe(log, typeof(Error));
        var probe = b.Probe("probe");
        var recipient = (UdpActorRef)a.Resolve(b, probe.Ref.Path.ToStringWithoutAddress()[1..]);

        recipient.Tell(OrderPlaced.Create(1));

        await probe.ExpectMsgAsync(OrderPlaced.Create(1), Node.Timeout);
        Assert.True(recipient.Peer.Snapshot.Reader!.AnswerOf(FastFormats.Of(a.System).FormatOfPart(typeof(OrderPlaced))!).IsYes);
        Assert.False(log.HasMessages);
    }

    [Fact]
    public async Task An_object_that_occurs_twice_arrives_as_one()
    {
        await using Node a = Node.Start(Node.Fast), b = Node.Start(Node.Fast);
        b.Echo();
        var leaf = new TreeNode();

        await a.UsesFastFormat(
            b, new TreeNode { Children = [leaf, leaf] }, (tree, copy) => ReferenceEquals(copy.Children[0], copy.Children[1]));
        await a.UsesFastFormat(b, new AnyContent(leaf, new AnyContent(leaf)), (sent, copy) =>
            ReferenceEquals(copy.Content, ((AnyContent)copy.Message!).Content));
    }

    [Fact]
    public async Task Messages_with_a_serializer_of_their_own_keep_it()
    {
        const string Own = $$"""
            {{Node.Fast}}
            akka.actor {
              serializers.basket = "ActorUdp.Specs.FastMessages.MessagingSpec+BasketSerializer, ActorUdp.Specs.FastMessages"
              serialization-bindings { "ActorUdp.Specs.FastMessages.Messages.Basket, ActorUdp.Specs.FastMessages" = basket }
            }
            """;
        await using Node a = Node.Start(Own), b = Node.Start(Own), without = Node.Start(Node.Fast);
        b.Echo();
        var format = new RecordFormat<Basket>(new ActorPaths(null!), null);
        var basket = new Basket { Products = { "tea", "cup" } };

        Assert.Equal(basket.Products, (await a.Ask(b, basket)).Products);
        Assert.False(FastFormats.Of(b.System).Accept(format.Manifest, format.Schema));
        Assert.True(FastFormats.Of(without.System).Accept(format.Manifest, format.Schema));
    }

    [Fact]
    public async Task Members_of_any_type_work_with_selected_types()
    {
        await using Node a = Node.Start(Node.Fast), b = Node.Start(Node.Fast);
        b.Echo();

        await a.UsesFastFormat(b, new AnyContent(OrderPlaced.Create(1), new AnyContent(new AnyContent(null))));
        await a.UsesFastFormat(b, OrderPlaced.Create(1) with { Customer = new VipCustomer("V", null, 10) });
    }

    [Theory]
    [InlineData("Shop.Missing", "there is no assembly Shop.Missing")]
    [InlineData("Shop.Order, ActorUdp.Specs.FastMessages", "has no such type")]
    [InlineData("Shop.*, ActorUdp.Specs.FastMessages", "has no such namespace")]
    public void Wrong_selections_are_rejected_when_the_node_starts(string selection, string problem)
    {
        var error = Assert.Throws<ConfigurationException>(() => Node.Start($"""actor-udp.fast-messages = ["{selection}"]"""));

        Assert.Contains("actor-udp.fast-messages", error.Message, StringComparison.Ordinal);
        Assert.Contains(problem, error.Message, StringComparison.Ordinal);
        Assert.Contains("Allowed are an assembly", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_empty_selection_is_rejected_like_other_invalid_settings()
    {
        var error = Assert.Throws<ConfigurationException>(() => Node.Start("""actor-udp.fast-messages = [""]"""));

        Assert.Contains("actor-udp.fast-messages: is an array, but must be", error.Message, StringComparison.Ordinal);
    }

    public sealed class BasketSerializer(ExtendedActorSystem system) : Akka.Serialization.Serializer(system)
    {
        public override int Identifier => 5_555;

        public override bool IncludeManifest => false;

        public override byte[] ToBinary(object obj) => Encoding.UTF8.GetBytes(string.Join(',', ((Basket)obj).Products));

        public override object FromBinary(byte[] bytes, Type type)
        {
            var basket = new Basket();
            basket.Products.AddRange(Encoding.UTF8.GetString(bytes).Split(','));
            return basket;
        }
    }
}
