using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Delivery;
using Akka.Routing;
using Akka.Util;
using static ActorUdp.Specs.Remote.Json.LostValues;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>Between two nodes, a message in the default format arrives with the values that were sent.</summary>
public sealed class ValuesOnTheWaySpec : NodesSpec
{
    // Code for a type is compiled after 200 messages.
    private const int Copies = 300;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private static readonly Two<Options, Memory<byte>> _message = new(new() { SendsMail = false }, new byte[] { 1, 2, 3 });

    [Fact]
    public async Task False_and_memory_arrive_from_the_first_message_on()
    {
        RemoteNode a = Start("a", Remoting.Udp), b = Start("b", Remoting.Udp);
        var probe = b.Probe();
        var recipient = a.Provider.ResolveActorRef(probe.Ref.Path.ToSerializationFormatWithAddress(b.Address));

        foreach (var message in (object[])[_message, _message.First])
        {
            for (var i = 0; i < Copies; i++)
                recipient.Tell(message);
            for (var i = 0; i < Copies; i++)
                Assert.Equal(ObjectText.Of(message), ObjectText.Of(await probe.ExpectMsgAsync<object>(_timeout)));
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task So_they_do_inside_Akkas_messages()
    {
        await using RemoteNode a = StartWithTools("a"), b = StartWithTools("b");
        var probe = b.Probe();
        var selection = a.System.ActorSelection(probe.Ref.Path.ToStringWithAddress(b.Address));
        var recipient = await selection.ResolveOne(_timeout);
        object[] messages = [new ShardingEnvelope("a", _message), new Publish("a", _message), new Status.Success(_message)];

        foreach (var message in messages)
        {
            recipient.Tell(message);
            selection.Tell(message);

            Assert.Equal(ObjectText.Of(message), ObjectText.Of(await probe.ExpectMsgAsync<object>(_timeout)));
            Assert.Equal(ObjectText.Of(message), ObjectText.Of(await probe.ExpectMsgAsync<object>(_timeout)));
        }
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.DotNetty, "")]
    [InlineData(Remoting.Udp, "akka.actor.serializers.json = \"Akka.Serialization.NewtonSoftJsonSerializer, Akka\"")]
    public async Task A_node_with_Akkas_reader_gets_what_it_always_got(Remoting remoting, string settings)
    {
        RemoteNode a = Start("a", Remoting.Udp), b = Start("b", remoting, settings);
        var probe = b.Probe();
        var selection = a.System.ActorSelection(probe.Ref.Path.ToStringWithAddress(b.Address));

        selection.Tell(new Options { SendsMail = false, Retries = 7 });

        Assert.Equal(ObjectText.Of(new Options { Retries = 7 }), ObjectText.Of(await probe.ExpectMsgAsync<Options>(_timeout)));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_sender_says_which_member_a_node_without_ActorUdp_loses()
    {
        RemoteNode a = Start("a", Remoting.Udp), b = Start("b", Remoting.DotNetty);
        b.Echo("echo");
        var echo = await a.Resolve(b, "echo");
        var log = a.Subscribe(typeof(Warning));

        echo.Tell(new Options { Retries = 0 });

        await log.FishForMessageAsync(line => $"{line}".Contains("Options.Retries", StringComparison.Ordinal), _timeout);
    }

    [Fact]
    public async Task The_writer_names_a_member_that_the_rules_do_not_cover_once()
    {
        var a = Start("a", Remoting.Udp, "akka.loglevel = warning");
        var log = a.Subscribe(typeof(Warning));

        a.System.Serialization.Serialize(new Two<Viewed, Viewed>(new Viewed().With(1), new Viewed().With(2)));
        a.System.Serialization.Serialize(new Two<Viewed, Basket>(new Viewed().With(3), new Basket().With(new("a", 1, 2))));
        a.System.Serialization.Serialize(new Held<IActorRef>(a.Provider.ResolveActorRef("akka.tcp://b@127.0.0.1:1/user/b")));
        a.System.Log.Warning("The end.");

        foreach (var expected in (string[])["Viewed.Wrapped", "Viewed.Late", "The end."])
            Assert.Contains(expected, $"{await log.ExpectMsgAsync<Warning>(_timeout)}", StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Values_arrive_in_the_chunks_of_reliable_delivery()
    {
        await using RemoteNode a = StartWithTools("a"), b = StartWithTools("b");
        var producer = a.Probe();
        var consumer = b.Probe();
        var consuming = b.System.ActorOf(ConsumerController.Create<Options>(b.System, Option<IActorRef>.None), "consuming");
        var settings = ProducerController.Settings.Create(a.System) with { ChunkLargeMessagesBytes = 100 };
        var producing = a.System.ActorOf(ProducerController.Create<Options>(a.System, "a", Option<Props>.None, settings));
        consuming.Tell(new ConsumerController.Start<Options>(consumer));
        producing.Tell(new ProducerController.Start<Options>(producer));
        producing.Tell(new ProducerController.RegisterConsumer<Options>(await a.Resolve(b, "consuming")));

        (await producer.ExpectMsgAsync<ProducerController.RequestNext<Options>>(_timeout)).SendNextTo.Tell(_message.First);

        Assert.False((await consumer.ExpectMsgAsync<ConsumerController.Delivery<Options>>(_timeout)).Message.SendsMail);
    }

    [Fact]
    public void A_key_of_consistent_hashing_selects_the_routee_that_it_does_with_DotNetty()
    {
        RemoteNode ours = Start("a", Remoting.Udp), akkas = Start("b", Remoting.DotNetty);
        Routee[] routees = [.. Enumerable.Range(1, 20).Select(port => new ActorSelectionRoutee(
            ours.System.ActorSelection($"akka.tcp://c@127.0.0.1:{port}/user/a")))];
        var byOurs = new ConsistentHashingRoutingLogic(ours.System, 10, key => key);
        var byAkka = new ConsistentHashingRoutingLogic(akkas.System, 10, key => key);
        foreach (var key in Enumerable.Range(0, Copies).Select(i => new Options { Retries = i, SendsMail = false }))
            Assert.Same(byAkka.Select(key, routees), byOurs.Select(key, routees));
    }

    [Fact]
    public async Task A_failure_arrives_with_its_cause_and_its_state()
    {
        RemoteNode a = Start("a", Remoting.Udp), b = Start("b", Remoting.Udp);
        var probe = b.Probe();
        var recipient = a.Provider.ResolveActorRef(probe.Ref.Path.ToSerializationFormatWithAddress(b.Address));
        Exception[] causes =
        [
            new SoldOutException("nut"), new ArgumentException("a", "b"), new InvalidOperationException("a"),
            new AggregateException(new TableSpec.PrefixedException("a"), new TimeoutException("b")),
        ];

        foreach (var cause in causes.Select(cause => Record.Exception(void () => throw cause)))
        {
            recipient.Tell(new Status.Failure(cause, "state"));

            var copy = await probe.ExpectMsgAsync<Status.Failure>(_timeout);
            Assert.Equal((cause.GetType(), cause.Message, "state"), (copy.Cause?.GetType(), copy.Cause?.Message, copy.State));
            Assert.Equal(cause.StackTrace, copy.Cause!.StackTrace);
            Assert.Equal((cause as SoldOutException)?.Article, (copy.Cause as SoldOutException)?.Article);
        }
    }

    [Fact]
    public void Akka_reads_a_failure_as_it_reads_its_own()
    {
        var ours = Start("a", Remoting.Udp).System.Serialization;
        var akkas = Start("b", Remoting.DotNetty).System.Serialization;
        var usual = new Status.Failure(new InvalidOperationException("a", new TimeoutException("b")));
        var named = new Status.Failure(new ArgumentException("a", "b"), 5);

        Assert.Equal(akkas.Serialize(usual), ours.Serialize(usual));
        Assert.Equal(ObjectText.Of(Read(akkas.Serialize(named))), ObjectText.Of(Read(ours.Serialize(named))));

        object Read(byte[] bytes)
        {
            var serializer = akkas.FindSerializerFor(named);
            var manifest = Akka.Serialization.Serialization.ManifestFor(serializer, named);
            return akkas.Deserialize(bytes, serializer.Identifier, manifest);
        }
    }

    private static RemoteNode StartWithTools(string name)
    {
        var config = RemoteNode.Configuration(Remoting.Udp, 0, isClustered: true)
            .WithFallback(ClusterSharding.DefaultConfig())
            .WithFallback(DistributedPubSub.DefaultConfig());
        return RemoteNode.Start(name, config);
    }

    public sealed class SoldOutException(string article) : Exception($"{article} is sold out")
    {
        public string Article => article;

        // Akka calls no getter of a cause, and neither may we.
        public int Stock => throw new InvalidOperationException(Article);
    }
}
