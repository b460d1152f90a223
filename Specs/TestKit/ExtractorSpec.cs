using System.Collections.Concurrent;
using ActorUdp.Specs.TestKit.Support;
using Akka.Actor.Internal;
using Akka.Cluster.Sharding;
using Newtonsoft.Json;

namespace ActorUdp.Specs.TestKit;

/// <summary>Extractors, and the members of messages and entities, only run where Akka runs them.</summary>
public sealed class ExtractorSpec : NetworkSpec
{
    private const int Shards = 4, Messages = 80;

    private static readonly ConcurrentQueue<string> _foreignCalls = [];

    private readonly ConcurrentQueue<int> _received = [];
    private int _calls;

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("")]
    [InlineData("actor-udp.traces = on")]
    public async Task Each_region_asks_once_for_each_message_and_buffered_ones_keep_their_order(string settings)
    {
        var host = StartHost("first", settings);
        var proxy = ClusterSharding.Get(Start("client", settings)).StartProxy("parcels", "host", NewExtractor());
        Network.Everywhere().Delay(Ms(2)).Throttle(20_000_000, queue: 100_000);
        await Network.Until(proxy.Ask(new Parcel(0, "")), S(30));

        // One shard is known, and the others are found meanwhile.
        List<Task> answers = [];
        for (var number = 1; number < Messages; number++)
        {
            answers.Add(proxy.Ask(new Parcel(number, new('x', number % 5 == 1 ? 100_000 : 0))));
            await Network.Advance(Ms(0.5));
        }
        await Network.Until(Task.WhenAll(answers), S(30));

        // The proxy, the region and the shard each need the entity.
        Assert.Equal(3 * Messages, _calls);
        Assert.All(_received.GroupBy(number => number % Shards), shard => Assert.Equal(shard.Order(), shard));

        // The hand-off looks at the entities.
        StartHost("second", settings);
        await Network.Advance(S(10));
        await Network.Stop(host);
        Network.ReadReports();
        Assert.Empty(_foreignCalls.Distinct());
    }

    private static T Note<T>(string member, T result)
    {
        _foreignCalls.Enqueue(member);
        return result;
    }

    private StrictExtractor NewExtractor() => new(Network, HashCodeMessageExtractor.Create(100, message =>
    {
        Interlocked.Increment(ref _calls);
        return $"{((Parcel)message).Number % Shards}";
    }));

    private string StartHost(string name, string settings)
    {
        var sharding = ClusterSharding.Get(Start(name, $"akka.cluster.roles = [host]\n{settings}"));
        sharding.Start("parcels", Props.Create<Entity>(_received), sharding.Settings, NewExtractor());
        return name;
    }

    private ActorSystem Start(string name, string settings) => Network.CreateNode(name, $$"""
        akka.actor.provider = cluster
        akka.cluster.seed-nodes = ["akka.tcp://shop@first:9000"]
        akka.cluster.sharding { role = host, state-store-mode = ddata, distributed-data.durable.keys = [] }
        {{settings}}
        """).System;

    private sealed record Parcel(int Number, string Text) : IWrappedMessage
    {
        // Akka's region opens the envelopes in its buffer.
        [JsonIgnore]
        public object Message => InternalCurrentActorCellKeeper.Current?.CurrentMessage?.GetType().Name == "ShardHome"
            ? Text
            : Note(nameof(Message), Text);

        public bool Equals(Parcel? other) => Note(nameof(Equals), false);

        public override int GetHashCode() => Note(nameof(GetHashCode), 0);

        public override string ToString() => Note(nameof(ToString), "");
    }

    private sealed class Entity(ConcurrentQueue<int> received) : UntypedActor, IWithTimers
    {
        private readonly ActorCell? _cell = InternalCurrentActorCellKeeper.Current;

        public ITimerScheduler Timers
        {
            get => InternalCurrentActorCellKeeper.Current == _cell ? field : Note(nameof(Timers), field);
            set;
        } = null!;

        protected override void OnReceive(object message)
        {
            received.Enqueue(((Parcel)message).Number);
            Sender.Tell("done");
        }
    }
}
