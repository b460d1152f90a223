using System.Collections.Concurrent;
using System.Diagnostics;
using ActorUdp.Cli.Application;
using ActorUdp.Specs.TestKit.Deployments;
using ActorUdp.Specs.TestKit.Failover;
using ActorUdp.Specs.TestKit.Support;
using Akka.Cluster;

namespace ActorUdp.Specs.TestKit.Application;

/// <summary>A cluster in virtual time that runs the <see cref="OrderService"/> with all kinds of traffic.</summary>
internal sealed class SimulatedService(SimulatedNetwork network, string settings) : SimulatedCluster(network)
{
    private const int Rate = 50;

    private static readonly ServicePlan _plan = new(Enum.GetValues<Traffic>(), Entities: 12, Shards: 6);
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan _step = TimeSpan.FromMilliseconds(20);

    private readonly ConcurrentQueue<Entry> _entries = [];
    private readonly List<OrderService> _staying = [];

    public SimulatedService(int seed, string settings)
        : this(NewNetwork(seed), settings)
    {
    }

    public SimulatedDatabase Database { get; } = network.CreateDatabase();

    /// <summary>The warnings and errors of all nodes, and their steps.</summary>
    public ConcurrentQueue<string> Log { get; } = [];

    /// <summary>The nodes that run, and haven't begun to leave. The oldest is first.</summary>
    public string[] Staying => [.. _staying.Select(service => service.Node).Where(name => Network[name].IsRunning)];

    public long Now => (long)(Network.Elapsed.TotalSeconds * Stopwatch.Frequency);

    /// <summary>For example "2 lost, 1 wrong". Empty if there is no harm.</summary>
    public static string HarmOf(TrafficVerdict verdict) => string.Join(
        ", ", verdict.Harms.Where(harm => harm.Entries.Count > 0).Select(harm => $"{harm.Entries.Count} {harm.Name}"));

    /// <summary>Starts a node, and waits until it is up.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="seedNode">The node to join. Its own name begins a cluster.</param>
    /// <param name="own">Settings of this node only.</param>
    public async Task Join(string name, string seedNode, string own = "")
    {
        var system = CreateMember(name, $$"""
            akka.cluster { roles = [worker], sharding.role = worker }
            {{AkkasTimes.Settings}}
            {{Journal.Settings}}
            {{settings}}
            {{own}}
            """).System;
        Note(name, "starts");
        var listener = ((ExtendedActorSystem)system).SystemActorOf(Props.Create(() => new Listener(this, name)), "listener");
        system.EventStream.Subscribe(listener, typeof(Warning));
        system.EventStream.Subscribe(listener, typeof(Error));
        Cluster.Get(system).Subscribe(listener, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent));
        _staying.Add(new OrderService(system, name, _plan, () => Now, _entries.Enqueue)
        {
            Decorate = extractor => new StrictExtractor(Network, extractor),
        });
        _staying[^1].Start();
        var cluster = Cluster.Get(system);
        cluster.Join(this[seedNode].SelfAddress);
        await Until(() => cluster.SelfMember.Status == MemberStatus.Up);
    }

    /// <summary>Lets all nodes send from now on, and advances the time.</summary>
    public async Task Work(TimeSpan time, int rate = Rate)
    {
        foreach (var service in _staying.Where(service => Network[service.Node].IsRunning))
            _ = service.SendAsync(rate);
        await Network.Advance(time);
        Network.ReadReports();
    }

    /// <summary>Shuts a node down as SIGTERM does, and waits until it has ended.</summary>
    public async Task Leave(string name)
    {
        BeginLeave(name);
        await HasEnded(name);
    }

    /// <param name="name">The node.</param>
    /// <param name="by">The node that calls <c>Cluster.Leave</c>; null: SIGTERM.</param>
    public void BeginLeave(string name, string? by = null)
    {
        Note(name, $"leaves {by}");
        _staying.RemoveAll(service => service.Node == name);
        if (by is null)
            BeginShutdown(name);
        else
            this[by].Leave(this[name].SelfAddress);
    }

    public bool IsShuttingDown(string name) => CoordinatedShutdown.Get(Network[name].System).ShutdownReason is not null;

    public Task HasEnded(params string[] names) => Until(() => !names.Any(name => Network[name].IsRunning));

    public void Note(string node, object text) => Log.Enqueue($"{Network.Elapsed.TotalSeconds:0.00} s, {node}: {text}");

    public async Task Crash(string name)
    {
        await Network.Crash(name);
        OnEnded(name);
    }

    /// <summary>Stops all requests, and waits until the ledger gets no more entries.</summary>
    /// <param name="since">Earlier requests don't count.</param>
    public async Task<SortedDictionary<Traffic, TrafficVerdict>> Judge(long since = 0)
    {
        for (var before = -1; _entries.Count is var now && now != before; before = now)
            await Work(1.5 * Cart.TimeLimit, rate: 0);
        return Ledger.Judge(_entries.Where(entry => !(entry.Request?.SentAt < since)));
    }

    private void OnEnded(string name)
    {
        Note(name, "has ended");
        _entries.Enqueue(new Entry(Step.NodeEnded, Now, name));
    }

    private async Task Until(Func<bool> holds)
    {
        for (var end = Network.Elapsed + _limit; !holds(); await Network.Advance(_step))
            Assert.True(Network.Elapsed < end, "A node doesn't join or end.");
        Network.ReadReports();
    }

    private sealed class Listener(SimulatedService service, string node) : UntypedActor
    {
        // Not RegisterOnTermination, which runs on the thread pool while virtual time continues.
        protected override void PostStop() => service.OnEnded(node);

        protected override void OnReceive(object message)
        {
            if (message is LogEvent entry)
                service.Note(node, entry.Message);
            else if (message is ClusterEvent.IMemberEvent { Member: var member } && member.Address.Host == node)
                service.Note(node, member.Status);
        }
    }
}
