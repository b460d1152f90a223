using ActorUdp.Remote;
using Akka.Cluster;
using Akka.Cluster.Sharding;

namespace ActorUdp.Specs.Remote;

/// <summary>A region forwards a message whose serializer doesn't return until the spec allows it.</summary>
public sealed class SlowSerializerSpec : IAsyncLifetime
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);
    private static readonly Numbered _slow = new("slow", 1);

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
    public async Task Only_its_shard_waits_and_what_must_follow_all_messages()
    {
        await BeginAsync();
        var observer = _host.Probe();
        var watched = _client.Echo("watched");
        var remote = await _host.Resolve(_client, "watched");
        await observer.WatchAsync(remote);
        var echo = _client.Provider.ResolveActorRef(_host.Echo("echo").Path.ToStringWithAddress(_host.Address));

        _proxy.Tell(_slow with { Number = 2 });
        _proxy.Tell(new ShardingEnvelope("other", new Numbered("other", 1)));
        await _entities.ExpectMsgAsync(new Numbered("other", 1), _timeout);
        await watched.GracefulStop(_timeout);
        Task[] fences = [.. ((string[])["entities", "entitiesCoordinator/singleton/coordinator"]).Select(
            name => _client.System.ActorSelection($"{_host.Address}/system/sharding/{name}").ResolveOne(_timeout))];
        _proxy.Tell(new Numbered("other", 2));
        await RegionAnswers();
        await echo.Ask("an ordinary actor doesn't wait", _timeout);

        Assert.False(observer.HasMessages || _entities.HasMessages || fences.Any(fence => fence.IsCompleted));
        _mayEnd.SetResult();
        await Task.WhenAll(fences);
        await observer.ExpectTerminatedAsync(remote, _timeout);
        var received = _entities.ReceiveN(3, _timeout).Cast<Numbered>();
        Assert.Equal([1, 2], received.Where(message => message.Entity == _slow.Entity).Select(message => message.Number));
    }

    [Fact]
    public async Task The_shard_with_the_same_name_in_another_region_does_not_wait()
    {
        await BeginAsync();

        _otherProxy.Tell(_slow with { Number = 2 });

        await _entities.ExpectMsgAsync(_slow with { Number = 2 }, _timeout);
    }

    [Fact]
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
    public async Task At_the_limit_the_region_waits_and_nothing_is_lost()
    {
        await BeginAsync();
        Numbered[] all = [.. Enumerable.Range(1, 2 * RegionQueue.MaximumMessages).Select(i => _slow with { Number = i })];
        var mailbox = ((ActorRefWithCell)_proxy).Underlying;

        Array.ForEach(all[1..RegionQueue.MaximumMessages], _proxy.Tell);
        await RegionAnswers();
        Array.ForEach(all[RegionQueue.MaximumMessages..], _proxy.Tell);
        await _client.Reaches(_host);

        Assert.InRange(mailbox.NumberOfMessages, RegionQueue.MaximumMessages - 1, int.MaxValue);
        _mayEnd.SetResult();
        Assert.Equal(all, _entities.ReceiveN(all.Length, _timeout));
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
            {{ObservedSerializer.Settings}}
            {{settings}}
            """,
        isClustered: true);

    private Task<object> RegionAnswers() => _proxy.Ask(new Identify(0), _timeout);

    private async Task BeginAsync(string settings = "")
    {
        (_client, _entities) = (Start("client", settings), _host.Probe());
        var extractor = HashCodeMessageExtractor.Create(1_000, message => (message as Numbered)?.Entity);
        await Cluster.Get(_host.System).JoinAsync(_host.Address).WaitAsync(_timeout);
        foreach (var name in (string[])["entities", "others"])
        {
            var region = await ClusterSharding.Get(_host.System).StartAsync(
                name, Props.Create(() => new Entity(_entities)), ClusterShardingSettings.Create(_host.System), extractor);
            region.Tell(_slow);
            await _entities.ExpectMsgAsync(_slow, _timeout);
        }
        await Cluster.Get(_client.System).JoinAsync(_host.Address).WaitAsync(_timeout);
        _proxy = await ClusterSharding.Get(_client.System).StartProxyAsync("entities", "host", extractor);
        _otherProxy = await ClusterSharding.Get(_client.System).StartProxyAsync("others", "host", extractor);
        _proxy.Tell(_slow with { Number = 0 });
        _proxy.Tell(new Numbered("other", 0));
        _otherProxy.Tell(_slow with { Number = 0 });
        _entities.ReceiveN(3, _timeout);
        ObservedSerializer.Observer.Of(_client.System).Serializing = message => _mayEnd.Task.Wait(message == _slow ? -1 : 0);
        _proxy.Tell(_slow);
        await RegionAnswers();
    }

    private sealed class Entity(IActorRef observer) : UntypedActor
    {
        protected override void OnReceive(object message) => observer.Tell(message);
    }
}
