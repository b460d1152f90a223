using System.Collections.Concurrent;
using System.Collections.Immutable;
using ActorUdp.Specs.TestKit.Failover;
using ActorUdp.Specs.TestKit.Support;
using Akka.Cluster;
using Akka.Cluster.Sharding;

namespace ActorUdp.Specs.TestKit.Deployments;

/// <summary>
/// A cluster in virtual time whose nodes send numbered commands to sharded entities. It finds those that are lost, repeated or
/// overtaken, and entities that exist twice. Nodes whose names begin with p only have a proxy.
/// </summary>
internal sealed class DeployedCluster(SimulatedNetwork network, string settings) : SimulatedCluster(network)
{
    public const string Type = "orders";

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan _step = TimeSpan.FromMilliseconds(20);

    private readonly Lock _lock = new();
    private readonly Dictionary<Command, TimeSpan> _open = [];
    private readonly Dictionary<(string Entity, string Sender), int> _last = [];
    private readonly List<string> _faults = [];
    private readonly ConcurrentDictionary<string, IActorRef> _regions = [];
    private readonly HashSet<string> _leaving = [];
    private int _sent;

    public DeployedCluster(int seed, string settings)
        : this(NewNetwork(seed), settings)
    {
    }

    public SimulatedDatabase Database { get; } = network.CreateDatabase();

    /// <summary>Null: Akka places and moves the shards.</summary>
    public Placement? Placement { get; init; }

    public Surroundings Surroundings => new(OnProcessed, () => Database.Delay);

    public ConcurrentQueue<string> Warnings { get; } = [];

    /// <summary>Starts further actors on a node, before it joins.</summary>
    public Action<SimulatedNode>? OnNode { get; init; }

    /// <summary>Called before each step of time.</summary>
    public Action? OnStep { get; set; }

    /// <summary>The longest time from sending a command to its processing.</summary>
    public TimeSpan LongestWait { get; private set; }

    /// <summary>The nodes that run, and haven't begun to leave. The oldest is first.</summary>
    public List<string> Staying { get; } = [];

    public IActorRef RegionOf(string node) => _regions[node];

    public async Task Start(params string[] names)
    {
        foreach (var name in names)
            await Join(name);
        await Pass(TimeSpan.FromSeconds(3));
    }

    /// <summary>Starts a node, and waits until it is Up.</summary>
    public async Task Join(string name, string own = "")
    {
        var node = CreateMember(name, $$"""
            akka.cluster.roles = [{{(name[0] == 'p' ? "front" : "worker")}}]
            akka.cluster.sharding { role = worker, passivate-idle-entity-after = off, rebalance-interval = 1 s }
            {{AkkasTimes.Settings}}
            {{Journal.Settings}}
            {{LongJob.Settings}}
            {{settings}}
            {{own}}
            """);
        var system = node.System;
        LongJob.Of(node);
        var listener = system.ActorOf(Props.Create(() => new Listener(this, name)));
        system.EventStream.Subscribe(listener, typeof(Warning));
        system.EventStream.Subscribe(listener, typeof(Error));
        var sharding = ClusterSharding.Get(system);
        var options = ClusterShardingSettings.Create(system);
        var extractor = new StrictExtractor(Network, new Entities.Extractor());
        _regions[name] = name[0] == 'p' ? sharding.StartProxy(Type, "worker", extractor) : sharding.Start(
            Type,
            id => Entities.PropsOf(id, Surroundings).WithDispatcher(LongJob.Dispatcher),
            options,
            extractor,
            Placement ?? sharding.DefaultShardAllocationStrategy(options),
            PoisonPill.Instance);
        OnNode?.Invoke(node);
        var cluster = Cluster.Get(system);
        cluster.JoinSeedNodes(Staying is [] ? [cluster.SelfAddress] : [.. Staying.Select(AddressOf)]);
        Assert.True(await Pass(_limit, () => cluster.SelfMember.Status == MemberStatus.Up), $"{name} doesn't join.");
        Staying.Add(name);
    }

    /// <summary>Begins the orderly shutdown of a node, as SIGTERM does. It sends no more commands.</summary>
    public void Leave(string name)
    {
        Staying.Remove(name);
        _leaving.Add(name);
        BeginShutdown(name);
    }

    public async Task AllHaveLeft() =>
        Assert.True(await Pass(_limit, () => _leaving.All(name => !Network[name].IsRunning)), "A node doesn't end.");

    /// <param name="from">The sender's node.</param>
    /// <param name="shard">The entity's shard.</param>
    /// <param name="kind">The entity's kind.</param>
    /// <param name="count">The number of commands.</param>
    /// <param name="to">Null: the node's region, as an application looks it up.</param>
    public void Send(string from, int shard, EntityKind kind, int count = 1, IActorRef? to = null)
    {
        for (var i = 0; i < count; i++)
        {
            var command = new Command(shard, kind, from, ++_sent);
            lock (_lock)
                _open[command] = Network.Elapsed;
            (to ?? ClusterSharding.Get(Network[from].System).ShardRegion(Type)).Tell(command, ActorRefs.NoSender);
        }
    }

    /// <summary>Advances the time in small steps.</summary>
    /// <returns>Whether the condition has become true.</returns>
    public async Task<bool> Pass(TimeSpan time, Func<bool>? until = null)
    {
        for (var end = Network.Elapsed + time; Network.Elapsed < end && until?.Invoke() != true;)
        {
            OnStep?.Invoke();
            await Network.Advance(_step);
        }
        Network.ReadReports();
        return until?.Invoke() == true;
    }

    /// <summary>Stops the load, and waits until all commands are processed.</summary>
    /// <returns>What went wrong with commands.</returns>
    public async Task<string[]> Settle()
    {
        OnStep = null;
        await Pass(TimeSpan.FromSeconds(20), () => Read(() => _open.Count == 0));
        return Read<string[]>(() =>
            [.. _open.Select(open => $"{open.Key} from {open.Value.TotalSeconds:0.00} s is lost"), .. _faults]);
    }

    /// <summary>Forgets the commands so far.</summary>
    public void Forgive()
    {
        lock (_lock)
        {
            _open.Clear();
            _faults.Clear();
        }
    }

    private Address AddressOf(string name) => this[name].SelfAddress;

    private T Read<T>(Func<T> read)
    {
        lock (_lock)
            return read();
    }

    private void OnProcessed(Command command)
    {
        lock (_lock)
        {
            var last = _last.GetValueOrDefault((command.Entity, command.Sender));
            if (command.Number <= last)
                _faults.Add($"{command} is {(_open.ContainsKey(command) ? "overtaken" : "repeated")}");
            _last[(command.Entity, command.Sender)] = Math.Max(last, command.Number);
            if (_open.Remove(command, out var sent) && Network.Elapsed - sent > LongestWait)
                LongestWait = Network.Elapsed - sent;
        }
    }

    private sealed class Listener(DeployedCluster cluster, string node) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            var line = $"{cluster.Network.Elapsed.TotalSeconds:0.00} s, {node}: {((LogEvent)message).Message}";

            // Akka measures that delay with the real clock, so it only shows that the machine is busy.
            if (!line.Contains("Scheduled sending of heartbeat was delayed", StringComparison.Ordinal))
                cluster.Warnings.Enqueue(line);
        }
    }
}

/// <summary>Keeps all shards on one node, and moves them when that is changed.</summary>
internal sealed class Placement(string node) : IShardAllocationStrategy
{
    private volatile string _node = node;

    /// <summary>False: only a shard without a home goes to the node.</summary>
    public bool Rebalances { get; set; } = true;

    public void MoveTo(string next) => _node = next;

    public Task<IActorRef> AllocateShard(
        IActorRef requester, string shardId, IImmutableDictionary<IActorRef, IImmutableList<string>> currentShardAllocations) =>
        Task.FromResult(currentShardAllocations.Keys.FirstOrDefault(IsHome) ?? currentShardAllocations.Keys.First());

    public Task<IImmutableSet<string>> Rebalance(
        IImmutableDictionary<IActorRef, IImmutableList<string>> currentShardAllocations,
            IImmutableSet<string> rebalanceInProgress) =>
        Task.FromResult<IImmutableSet<string>>(Rebalances && currentShardAllocations.Keys.Any(IsHome)
            ? [.. currentShardAllocations.Where(region => !IsHome(region.Key)).SelectMany(region => region.Value)]
            : []);

    // The coordinator's own region has no host.
    private bool IsHome(IActorRef region) => (region.Path.Address.Host ?? "a") == _node;
}
