using ActorUdp.Remote.Messages;
using Akka.Cluster;
using Akka.Cluster.Sharding;

namespace ActorUdp.Specs.Remote;

/// <summary>Messages to the entities of one shard region, which are messages to one recipient for ActorUdp.</summary>
public sealed class ShardRegionSpec : IAsyncLifetime
{
    private const int Entities = 5;
    private const int Messages = 100;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    // The first one starts the cluster and hosts the entities.
    private readonly RemoteNode _host = Start("host");
    private readonly RemoteNode _client = Start("client");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _client.DisposeAsync();
        await _host.DisposeAsync();
    }

    [SeveralCoresFact]
    public async Task Two_threads_deserialize_for_one_region_and_each_entity_gets_its_messages_in_order()
    {
        await Cluster.Get(_host.System).JoinAsync(_host.Address).WaitAsync(_timeout);
        await Cluster.Get(_client.System).JoinAsync(_host.Address).WaitAsync(_timeout);
        var extractor = HashCodeMessageExtractor.Create(1, message => (message as Numbered)?.Entity);
        var finished = _host.Probe();
        await ClusterSharding.Get(_host.System).StartAsync(
            "entities", Props.Create(() => new Entity(finished)), ClusterShardingSettings.Create(_host.System), extractor);
        var region = await ClusterSharding.Get(_client.System).StartProxyAsync("entities", "host", extractor);
        using var haveArrived = new ManualResetEventSlim();
        using var haveMet = new ManualResetEventSlim();
        int inside = 0, unknown = 0;
        ObservedSerializer.Observer.Of(_host.System).Deserializing = _ =>
        {
            // References in messages are attributed to the connection, on each thread.
            Interlocked.Add(ref unknown, Origin.Current?.Link.Introducer is null ? 1 : 0);
            haveArrived.Wait(_timeout);

            // A message that has arrived alone gets no second thread. So each one waits briefly, until two have met.
            // A Barrier would throw if a third thread came.
            if (Interlocked.Increment(ref inside) > 1)
                haveMet.Set();
            haveMet.Wait(TimeSpan.FromMilliseconds(100));
            Interlocked.Decrement(ref inside);
        };

        var counters = UdpTransport.Get(_host.System).Counters;
        var before = counters.MessagesDelivered;
        for (var i = 0; i < Entities * Messages; i++)
            region.Tell(new Numbered($"entity-{i % Entities}", i / Entities));
        await Eventually.Holds(
            () => counters.MessagesDelivered - before >= Entities * Messages, () => "The messages haven't arrived.");
        haveArrived.Set();

        for (var i = 0; i < Entities; i++)
            Assert.Equal(Enumerable.Range(0, Messages), await finished.ExpectMsgAsync<int[]>(_timeout));
        Assert.Equal((true, 0), (haveMet.IsSet, unknown));
    }

    private static RemoteNode Start(string role) => RemoteNode.Start(
        "cluster",
        settings: $$"""
            akka.cluster {
              roles = [{{role}}]
              gossip-interval = 100 ms
              leader-actions-interval = 100 ms
              periodic-tasks-initial-delay = 100 ms
              failure-detector.acceptable-heartbeat-pause = 60 s
              sharding { role = host, retry-interval = 200 ms }
            }
            {{ObservedSerializer.ParallelSettings}}
            """,
        isClustered: true);

    /// <summary>Reports the numbers of its messages when it has got all of them.</summary>
    private sealed class Entity(IActorRef observer) : UntypedActor
    {
        private readonly List<int> _numbers = [];

        protected override void OnReceive(object message)
        {
            _numbers.Add(((Numbered)message).Number);
            if (_numbers.Count == Messages)
                observer.Tell(_numbers.ToArray());
        }
    }

    /// <summary>
    /// A fact that needs two threads that run at the same time. With one core, a node doesn't deserialize in parallel.
    /// </summary>
    private sealed class SeveralCoresFactAttribute : FactAttribute
    {
        public SeveralCoresFactAttribute() => Skip = Environment.ProcessorCount > 1 ? null : "this machine has one core";
    }
}
