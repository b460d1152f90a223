using ActorUdp.Remote;
using ActorUdp.Remote.Messages;
using Akka.Cluster;
using Akka.Cluster.Sharding;

namespace ActorUdp.Specs.Remote;

/// <summary>A region forwards a message whose serializer doesn't return until the spec allows it.</summary>
public sealed class SlowSerializerSpec : IAsyncLifetime
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);
    private static readonly Numbered _slow = new("slow", 1);
    private static readonly IMessageExtractor _extractor =
        HashCodeMessageExtractor.Create(1_000, message => (message as Numbered)?.Entity);

    private readonly TaskCompletionSource _mayEnd = new();
    private readonly RemoteNode _host = Start("host");
    private RemoteNode _client = null!;
    private TestProbe _entities = null!;
    private IActorRef _proxy = null!;
    private IActorRef _otherProxy = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _mayEnd.TrySetResult();
        await _client.DisposeAsync();
        await _host.DisposeAsync();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Only_its_shard_waits_and_what_must_follow_all_messages_of_its_region()
    {
        await BeginAsync();
        var observer = _host.Probe();
        var watched = _client.Echo("watched");
        var (remote, proxy) = (await _host.Resolve(_client, "watched"), await AtHost(_proxy));
        await observer.WatchAsync(remote);
        await observer.WatchAsync(proxy);
        var echo = _client.Provider.ResolveActorRef(_host.Echo("echo").Path.ToStringWithAddress(_host.Address));

        _proxy.Tell(_slow with { Number = 2 });
        _proxy.Tell(new ShardingEnvelope("other", new Numbered("other", 1)));
        await _entities.ExpectMsgAsync(new Numbered("other", 1), _timeout);
        var fence = Resolve("entities");
        await watched.GracefulStop(_timeout);
        await observer.ExpectTerminatedAsync(remote, _timeout);
        await Task.WhenAll(Resolve("others"), Resolve("hostReplicator"), Resolve("entitiesCoordinator/singleton/coordinator"));
        _proxy.Tell(new Numbered("other", 2));
        await _entities.ExpectMsgAsync(new Numbered("other", 2), _timeout);
        await _proxy.GracefulStop(_timeout);
        await echo.Ask("an ordinary actor doesn't wait", _timeout);

        Assert.False(observer.HasMessages || _entities.HasMessages || fence.IsCompleted);
        _mayEnd.SetResult();
        await fence;
        await observer.ExpectTerminatedAsync(proxy, _timeout);
        Assert.Equal([_slow, _slow with { Number = 2 }], _entities.ReceiveN(2, _timeout));

        Task<IActorRef> Resolve(string name) =>
            _client.System.ActorSelection($"{_host.Address}/system/sharding/{name}").ResolveOne(_timeout);

        Task<IActorRef> AtHost(IActorRef actor) =>
            _host.System.ActorSelection(actor.Path.ToStringWithAddress(_client.Address)).ResolveOne(_timeout);
    }

    [Fact]
    public async Task A_fence_only_waits_for_its_shard_and_neither_its_answer_nor_the_coordinator_for_any()
    {
        await BeginAsync();
        var path = ClusterSharding.Get(_host.System).ShardRegion("entities").Path;
        var region = _client.Provider.ResolveActorRef(path.ToSerializationFormatWithAddress(_host.Address));
        var coordinator = _client.Provider.ResolveActorRef(
            $"{_client.Address}/system/sharding/entitiesCoordinator/singleton/coordinator");
        var answer = new ActorIdentity(Fence.Question(3, "1").MessageId, null);

        var late = region.Ask(Fence.Question(1, _extractor.ShardId(_slow.Entity)), _timeout);
        await region.Ask(Fence.Question(2, _extractor.ShardId("other")), _timeout);
        region.Tell(answer);
        region.Tell(new Numbered("other", 1), coordinator);

        await _entities.ExpectMsgAsync(new Numbered("other", 1), _timeout);
        await Eventually.Holds(() => Waiting() == 2, () => $"{Waiting()} messages wait.");
        Assert.False(late.IsCompleted);
        _mayEnd.SetResult();
        await late;
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_shard_with_the_same_name_in_another_region_does_not_wait()
    {
        await BeginAsync();

        _otherProxy.Tell(_slow with { Number = 2 });

        await _entities.ExpectMsgAsync(_slow with { Number = 2 }, _timeout);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_watch_of_the_region_does_not_make_other_shards_wait()
    {
        await BeginAsync();
        var region = ClusterSharding.Get(_host.System).ShardRegion("entities").Path;

        await _client.Probe().WatchAsync(_client.Provider.ResolveActorRef(region.ToStringWithAddress(_host.Address)));
        await _client.Provider.RemoteWatcher.Ask(new Identify(0), _timeout);
        _proxy.Tell(new Numbered("other", 1));

        await _entities.ExpectMsgAsync(new Numbered("other", 1), _timeout);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Large_messages_share_a_side_lane_whose_messages_are_confirmed_but_not_deserialized()
    {
        await BeginAsync("actor-udp.ordinary-lanes = 2");
        var (large, small) = (new Numbered(new string('x', SideLanes.LargeMessage), 1), new Numbered("other", 1));
        var (peer, serialized) = (NodeWiring.Of(_client.System)!.Peers.Find(_host.Address)!, 0);
        ObservedSerializer.Observer.Of(_host.System).Deserializing = message => _mayEnd.Task.Wait(message == large ? -1 : 0);
        ObservedSerializer.Observer.Of(_client.System).Serializing = _ => Interlocked.Increment(ref serialized);

        foreach (var count in (int[])[1, 2])
        {
            _proxy.Tell(new ShardingEnvelope($"large-{count}", large));
            await Eventually.Holds(
                () => serialized == count && peer.Turn.Mailbox.Count == 1
                    && peer.Snapshot.Link!.Connection.Stats.OrdinaryQueuedBytes < SideLanes.LargeMessage,
                () => "The message isn't confirmed.");
        }
        _proxy.Tell(small);

        await _entities.ExpectMsgAsync(small, _timeout);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task While_serializers_do_not_return_no_Tell_blocks_no_thread_is_started_and_nothing_is_lost()
    {
        using var metrics = new CollectedMetrics();
        await BeginAsync();
        var (inside, ownThreads) = (1, 0);
        ObservedSerializer.Observer.Of(_client.System).Serializing = _ =>
        {
            Interlocked.Add(ref ownThreads, Thread.CurrentThread.IsThreadPoolThread ? 0 : 1);
            Interlocked.Increment(ref inside);
            _mayEnd.Task.Wait();
        };
        string[] entities = [_slow.Entity, "other", .. Enumerable.Range(0, 8).Select(i => $"{i}")];
        Numbered[] all = [.. Enumerable.Range(2, 2_000).SelectMany(i => entities.Select(entity => new Numbered(entity, i)))];

        Array.ForEach(all, _proxy.Tell);

        // The region has passed all messages on.
        await Eventually.Holds(
            () => Waiting() == all.Length + 1 && inside > 1, () => $"{Waiting()} messages wait, {inside} in serializers.");
        await RegionAnswers();
        await _client.Reaches(_host);
        Assert.Equal(ReadyQueues.MaximumWriters, inside);
        var address = UdpTransport.Get(_client.System).LocalAddress;
        Assert.Equal(all.Length + 1, metrics.Read("actorudp.message.unserialized", address));
        _mayEnd.SetResult();
        var received = _entities.ReceiveN(all.Length + 1, _timeout).Cast<Numbered>();
        Assert.Equal(all.Prepend(_slow).OrderBy(one => one.Entity), received.OrderBy(one => one.Entity));
        Assert.Equal(0, ownThreads);
        await Eventually.Holds(() => Waiting() == 0, () => $"{Waiting()} messages wait.");
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_shutdown_waits_for_later_messages_or_reports_them(bool endsInTime)
    {
        await BeginAsync($"akka.remote.flush-wait-on-shutdown = {(endsInTime ? 60 : 1)} s");
        var (later, lost) = (_slow with { Number = 2 }, _host.Probe());
        _client.System.EventStream.Subscribe(lost, endsInTime ? typeof(RemotingShutdownEvent) : typeof(DeadLetter));
        _proxy.Tell(later);
        await RegionAnswers();

        _ = _client.System.Terminate();

        await lost.FishForMessageAsync(seen => endsInTime || later.Equals(((DeadLetter)seen).Message), _timeout);
        _mayEnd.SetResult();
        if (endsInTime)
            Assert.Equal([_slow, later], _entities.ReceiveN(2, _timeout));
    }

    private static RemoteNode Start(string role, string settings = "") => RemoteNode.Start(
        "cluster",
        settings: $$"""
            akka.coordinated-shutdown.run-by-actor-system-terminate = off
            akka.cluster {
              roles = [{{role}}]
              gossip-interval = 50 ms
              leader-actions-interval = 50 ms
              periodic-tasks-initial-delay = 50 ms
              failure-detector.acceptable-heartbeat-pause = 60 s
              sharding { role = host, state-store-mode = ddata }
            }
            {{ObservedSerializer.ParallelSettings}}
            {{settings}}
            """,
        isClustered: true);

    private long Waiting() => NodeWiring.Of(_client.System)!.Peers.Unserialized;

    private Task<object> RegionAnswers() => _proxy.Ask(new Identify(0), _timeout);

    private async Task BeginAsync(string settings = "")
    {
        (_client, _entities) = (Start("client", settings), _host.Probe());
        await Cluster.Get(_host.System).JoinAsync(_host.Address).WaitAsync(_timeout);
        foreach (var name in (string[])["entities", "others"])
        {
            var region = await ClusterSharding.Get(_host.System).StartAsync(
                name, Props.Create(() => new Entity(_entities)), ClusterShardingSettings.Create(_host.System), _extractor);
            region.Tell(_slow);
            await _entities.ExpectMsgAsync(_slow, _timeout);
        }
        await Cluster.Get(_client.System).JoinAsync(_host.Address).WaitAsync(_timeout);
        _proxy = await ClusterSharding.Get(_client.System).StartProxyAsync("entities", "host", _extractor);
        _otherProxy = await ClusterSharding.Get(_client.System).StartProxyAsync("others", "host", _extractor);
        _proxy.Tell(_slow with { Number = 0 });
        _proxy.Tell(new Numbered("other", 0));
        _otherProxy.Tell(_slow with { Number = 0 });
        _entities.ReceiveN(3, _timeout);
        var hasBegun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        ObservedSerializer.Observer.Of(_client.System).Serializing = message =>
            _mayEnd.Task.Wait(message == _slow && hasBegun.TrySetResult() ? -1 : 0);
        _proxy.Tell(_slow);
        await hasBegun.Task.WaitAsync(_timeout);
        await RegionAnswers();
    }

    private sealed class Entity(IActorRef observer) : UntypedActor
    {
        protected override void OnReceive(object message) => observer.Tell(message);
    }
}
