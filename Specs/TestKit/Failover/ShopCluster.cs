using System.Collections.Concurrent;
using ActorUdp.Remote;
using ActorUdp.Specs.TestKit.Support;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;

namespace ActorUdp.Specs.TestKit.Failover;

/// <summary>
/// A cluster in virtual time whose nodes keep asking sharded entities and a singleton. It notes where these exist.
/// </summary>
internal sealed class ShopCluster(int seed, string settings, bool isThorough = false)
    : SimulatedCluster(NewNetwork(seed, isThorough))
{
    public const string On = "actor-udp.fast-failover = on\n";
    public const string Off = "actor-udp { fast-failover = off, lossless-hand-off = off, busy-node-patience = off }\n";
    public const string Patient = "actor-udp.busy-node-patience = 60 s\n";
    public const string Singleton = "singleton";

    private const int Entities = 10;

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(3);

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Node, string Id), TimeSpan> _answered = [];
    private readonly ConcurrentDictionary<string, Action> _askers = [];
    private readonly ConcurrentQueue<(string Node, TimeSpan At, object Event)> _events = [];

    /// <summary>The singleton's own margin; zero: that of the cluster.</summary>
    public TimeSpan SingletonMargin { get; init; }

    public Overlaps Overlaps => field ??= new(Network);

    /// <summary>When and where an actor has first existed in two processes, however briefly; null: never.</summary>
    public string? FirstTwice => Overlaps.Duplicates.FirstOrDefault()?.ToString();

    /// <summary>The events about failovers and removals, and the warnings, of all nodes.</summary>
    public IEnumerable<(string Node, TimeSpan At, object Event)> History => _events;

    private static IEnumerable<string> Ids => Enumerable.Range(0, Entities).Select(number => $"{number}").Append(Singleton);

    private static Props EntityProps => Props.Create<Entity>().WithDispatcher(LongJob.Dispatcher);

    public static async Task<ShopCluster> Start(int nodes, string settings)
    {
        var shop = new ShopCluster(seed: 1, settings);
        await shop.Start(nodes);
        return shop;
    }

    /// <summary>Starts nodes whose names are letters.</summary>
    /// <param name="count">Their number.</param>
    /// <param name="own">Returns further settings of a node.</param>
    /// <param name="order">The names, the oldest first. The leader is the first one in the alphabet.</param>
    public async Task Start(int count, Func<string, string>? own = null, string order = "abcdef")
    {
        foreach (var name in order[..count].Select(letter => $"{letter}"))
        {
            Network.Alone(() => Create(name, own?.Invoke(name), order[..1]));
            await Network.Until(() => IsUp(name), _limit);
        }
        await Network.Advance(TimeSpan.FromSeconds(5));
        foreach (var node in Running)
            Network.Alone(() => Ask(node));
        await AllAnswer();
    }

    /// <summary>Starts another node, which joins through a seed. It doesn't wait for that.</summary>
    public void Join(string name, string own = "", string seed = "a") => Network.Alone(() => Ask(Create(name, own, seed)));

    /// <summary>Begins the orderly shutdown of a node, as SIGTERM does.</summary>
    public void Leave(string name) => BeginShutdown(name);

    /// <summary>Advances the time, and checks a condition after each event.</summary>
    /// <returns>Whether the condition has become true.</returns>
    public async Task<bool> Pass(TimeSpan time, Func<bool>? until = null)
    {
        var end = Network.Elapsed + time;
        try
        {
            await (until is null ? Network.Advance(time) : Network.Until(until, time));
            return until is not null;
        }
        catch (TimeoutException) when (until is not null && Network.Elapsed >= end)
        {
            return false;
        }
        finally
        {
            Network.ReadReports();
        }
    }

    /// <summary>The status of a node for another one; null: it isn't a member.</summary>
    public MemberStatus? StatusOf(string name, string observer) =>
        this[observer].State.Members.FirstOrDefault(member => member.UniqueAddress.Equals(this[name].SelfUniqueAddress))?.Status;

    /// <summary>Crashes a node if it runs, and starts another process at its address.</summary>
    public async Task Restart(string name)
    {
        await Crash(name);
        var node = await Network.Restart(name);
        Network.Alone(() =>
        {
            Populate(node, [.. Running.Where(other => other != node).Select(other => this[other.Name].SelfAddress)]);
            Ask(node);
        });
    }

    public async Task Crash(string name)
    {
        Network.Resume(name);

        // The process only ends when its actors have stopped.
        if (Network[name].IsRunning)
            await Network.Crash(name, LongJob.Of(Network[name]).End);
    }

    public bool IsUp(string name) => Running.All(node => this[node.Name].State.Members.Any(
        member => member.UniqueAddress.Equals(this[name].SelfUniqueAddress) && member.Status == MemberStatus.Up));

    public T[] Events<T>(string? node = null) =>
        [.. _events.Where(happened => node is null || happened.Node == node).Select(happened => happened.Event).OfType<T>()];

    /// <summary>The warnings of a node that contain a text.</summary>
    public string[] Warnings(string node, string text) =>
        [.. Events<Warning>(node).Select(line => $"{line.Message}").Where(line => line.Contains(text, StringComparison.Ordinal))];

    /// <summary>
    /// Returns how long it takes until all entities and the singleton have answered a new request of each node that runs.
    /// </summary>
    public async Task<TimeSpan> AllAnswer()
    {
        var since = Network.Elapsed;
        Assert.True(await Pass(_limit, () => HaveAnswered(since)), "Not all actors answer.");
        return Network.Elapsed - since;
    }

    /// <summary>
    /// Whether all actors have answered a request that is younger than a time, of each node that is Up and stays.
    /// </summary>
    public bool HaveAnswered(TimeSpan since)
    {
        var nodes = Running.Where(node => !node.IsPaused && this[node.Name].SelfMember.Status == MemberStatus.Up
            && CoordinatedShutdown.Get(node.System).ShutdownReason is null);
        lock (_lock)
            return nodes.Any() && nodes.All(node => Ids.All(id => _answered.GetValueOrDefault((node.Name, id)) > since));
    }

    /// <summary>A node asks all entities and the singleton, as it does twice a second.</summary>
    public void AskAll(string name) => _askers[name]();

    public override async ValueTask DisposeAsync()
    {
        foreach (var node in Running.ToArray())
            await Crash(node.Name);
        await base.DisposeAsync();
    }

    private SimulatedNode Create(string name, string? own, string seed)
    {
        var node = CreateMember(name, $$"""
            akka.cluster.sharding.passivate-idle-entity-after = off
            {{LongJob.Settings}}
            {{settings}}
            {{own}}
            """);
        Populate(node, this[seed].SelfAddress);
        return node;
    }

    private void Populate(SimulatedNode node, params Address[] seeds)
    {
        var system = node.System;
        _ = (LongJob.Of(node), Overlaps);
        var listener = system.ActorOf(Props.Create<Handler>((Action<object>)(happened =>
        {
            // A node that ends publishes the removal of all members.
            if (happened is not ClusterEvent.MemberRemoved || !Cluster.Get(system).IsTerminated)
                _events.Enqueue((node.Name, Network.Elapsed, happened));
        })));
        Type[] types = [typeof(MemberEnded), typeof(FailoverCompleted), typeof(ClusterEvent.MemberRemoved), typeof(Warning)];
        foreach (var type in types)
            system.EventStream.Subscribe(listener, type);
        Cluster.Get(system).Subscribe(listener, typeof(ClusterEvent.UnreachableMember));
        Cluster.Get(system).JoinSeedNodes(seeds);
        ClusterSharding.Get(system).Start(
            "orders", _ => EntityProps, ClusterShardingSettings.Create(system), new StrictExtractor(Network, new OwnShards()));
        var singleton = ClusterSingletonManagerSettings.Create(system);
        if (singleton.Role is null || Cluster.Get(system).SelfRoles.Contains(singleton.Role))
        {
            system.ActorOf(
                ClusterSingletonManager.Props(EntityProps, singleton.WithRemovalMargin(SingletonMargin)), "manager");
        }
    }

    private void Ask(SimulatedNode node)
    {
        var system = node.System;
        var region = ClusterSharding.Get(system).ShardRegion("orders");
        var proxy = system.ActorOf(ClusterSingletonProxy.Props("/user/manager", ClusterSingletonProxySettings.Create(system)));
        var client = system.ActorOf(Props.Create(() => new Handler(answer => OnAnswer(node.Name, (Request)answer))));
        var ask = _askers[node.Name] = () =>
        {
            foreach (var id in Ids)
                (id == Singleton ? proxy : region).Tell(new Request(id, Network.Elapsed), client);
        };

        // Through an actor, which a pause stops.
        var timer = system.ActorOf(Props.Create(() => new Handler(_ => ask())));
        system.Scheduler.ScheduleTellRepeatedly(TimeSpan.Zero, TimeSpan.FromMilliseconds(500), timer, 0, ActorRefs.NoSender);
    }

    private void OnAnswer(string node, Request answer)
    {
        lock (_lock)
            _answered[(node, answer.Id)] = answer.Sent;
    }

    private sealed record Request(string Id, TimeSpan Sent);

    // So that each node has entities.
    private sealed class OwnShards : IMessageExtractor
    {
        public string? EntityId(object message) => (message as Request)?.Id;

        public object EntityMessage(object message) => message;

        public string? ShardId(object message) => EntityId(message);

        public string ShardId(string entityId, object? messageHint = null) => entityId;
    }

    private sealed class Handler(Action<object> handle) : UntypedActor
    {
        protected override void OnReceive(object message) => handle(message);
    }

    private sealed class Entity : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }
}
