using ActorUdp.Specs.TestKit.Support;
using Akka.Delivery;
using Akka.Streams;
using Akka.Streams.Dsl;
using Akka.Util;

namespace ActorUdp.Specs.TestKit;

/// <summary>
/// Akka's modules that have a protocol of their own between actors, on a network that loses and reorders datagrams.
/// </summary>
public sealed class OtherModulesSpec : NetworkSpec
{
    // Akka.Cluster has the serializer for Akka.Delivery's messages.
    private const string Settings = """
        akka.actor.provider = cluster
        akka.cluster.seed-nodes = ["akka.tcp://shop@a:9000"]
        """;

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(2);
    private static readonly int[] _numbers = [.. Enumerable.Range(0, 300)];

    private readonly ActorSystem _a;
    private readonly ActorSystem _b;

    public OtherModulesSpec()
    {
        _a = Network.CreateNode("a", Settings).System;
        _b = Network.CreateNode("b", Settings).System;

        // As with DotNetty, a node can only read a stream reference after a materializer has registered the serializer.
        _b.Materializer();
        Network.Everywhere().Lose(0.05).Reorder(0.05, Ms(2));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_SourceRef_carries_all_elements_in_order()
    {
        var offered = await Network.Until(Source.From(_numbers).RunWith(StreamRefs.SourceRef<int>(), _a.Materializer()), _limit);

        var received = (await SentFromAToB(offered)).Source.RunWith(Sink.Seq<int>(), _b.Materializer());

        Assert.Equal(_numbers, await Network.Until(received, _limit));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_SinkRef_carries_all_elements_in_order()
    {
        var (offered, received) = StreamRefs.SinkRef<int>().ToMaterialized(Sink.Seq<int>(), Keep.Both).Run(_a.Materializer());

        var sink = await SentFromAToB(await Network.Until(offered, _limit));
        Source.From(_numbers).RunWith(sink.Sink, _b.Materializer());

        Assert.Equal(_numbers, await Network.Until(received, _limit));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Akka_Delivery_carries_all_messages_in_order()
    {
        var received = new TaskCompletionSource<List<int>>(TaskCreationOptions.RunContinuationsAsynchronously);
        var producing = _a.ActorOf(ProducerController.Create<int>(_a, "numbers", Option<Props>.None), "producing");
        var consuming = _b.ActorOf(ConsumerController.Create<int>(_b, Option<IActorRef>.None));
        var remote = await Network.Until(_b.ActorSelection("akka.tcp://shop@a:9000/user/producing").ResolveOne(_limit), _limit);

        producing.Tell(new ProducerController.Start<int>(_a.ActorOf(Props.Create(() => new Producer()))));
        consuming.Tell(new ConsumerController.Start<int>(_b.ActorOf(Props.Create(() => new Consumer(received)))));
        consuming.Tell(new ConsumerController.RegisterToProducerController<int>(remote));

        Assert.Equal(_numbers, await Network.Until(received.Task, _limit));
    }

    private async Task<T> SentFromAToB<T>(T message)
    {
        var probe = CreateTestProbe(_b);
        _a.ActorSelection(probe.Ref.Path.ToStringWithAddress(((ExtendedActorSystem)_b).Provider.DefaultAddress)).Tell(message);
        await Network.Until(() => probe.HasMessages, _limit);
        return await probe.ExpectMsgAsync<T>(Long);
    }

    private sealed class Producer : ReceiveActor
    {
        private readonly Queue<int> _left = new(_numbers);

        public Producer() => Receive<ProducerController.RequestNext<int>>(next =>
        {
            if (_left.TryDequeue(out var number))
                next.SendNextTo.Tell(number);
        });
    }

    private sealed class Consumer : ReceiveActor
    {
        private readonly List<int> _received = [];

        public Consumer(TaskCompletionSource<List<int>> all) => Receive<ConsumerController.Delivery<int>>(delivery =>
        {
            _received.Add(delivery.Message);
            delivery.ConfirmTo.Tell(ConsumerController.Confirmed.Instance);
            if (_received.Count == _numbers.Length)
                all.SetResult(_received);
        });
    }
}
