using System.Collections.Concurrent;
using System.Diagnostics;
using ActorUdp.Cli.Application;
using ActorUdp.Specs.TestKit.Deployments;
using ActorUdp.Specs.TestKit.Failover;
using Akka;
using Akka.Cluster;

namespace ActorUdp.Specs.TestKit.Application;

/// <summary>A cluster in virtual time that runs the <see cref="OrderService"/> with all kinds of traffic.</summary>
internal sealed class SimulatedService(int seed, string settings = "") : IAsyncDisposable
{
    private const int Rate = 50;

    private static readonly ServicePlan _plan = new(Enum.GetValues<Traffic>(), Entities: 12, Shards: 6);
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan _step = TimeSpan.FromMilliseconds(20);

    private readonly Database _database = new();
    private readonly ConcurrentQueue<Entry> _entries = [];
    private readonly List<OrderService> _staying = [];

    public SimulatedNetwork Network { get; } = new(seed, SimulatedTime.Virtual, _limit);

    private long Now => (long)(Network.Elapsed.TotalSeconds * Stopwatch.Frequency);

    /// <summary>For example "2 lost, 1 wrong". Empty if there is no harm.</summary>
    public static string HarmOf(TrafficVerdict verdict) => string.Join(
        ", ", verdict.Harms.Where(harm => harm.Entries.Count > 0).Select(harm => $"{harm.Entries.Count} {harm.Name}"));

    /// <summary>Starts a node, and waits until it is up.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="seedNode">The node to join. Its own name begins a cluster.</param>
    public async Task Join(string name, string seedNode)
    {
        var system = Network.CreateNode(name, $$"""
            akka { actor.provider = cluster, loggers = [], log-dead-letters = off }
            akka.cluster.sharding { state-store-mode = ddata, distributed-data.durable.keys = [] }
            {{AkkasTimes.Settings}}
            {{Database.Settings}}
            {{settings}}
            """).System;
        _database.Attach(system);
        _staying.Add(new OrderService(system, name, _plan, () => Now, _entries.Enqueue));
        _staying[^1].Start();
        var cluster = Cluster.Get(system);
        cluster.Join(Cluster.Get(Network[seedNode].System).SelfAddress);
        await Until(() => cluster.SelfMember.Status == MemberStatus.Up);
    }

    /// <summary>Lets all nodes send from now on, and advances the time.</summary>
    public async Task Work(TimeSpan time, int rate = Rate)
    {
        foreach (var service in _staying)
            await service.SendAsync(rate);
        await Network.Advance(time);
    }

    /// <summary>Shuts a node down as SIGTERM does, and waits until it has ended.</summary>
    public async Task Leave(string name)
    {
        // The first phases run on the thread pool, while virtual time could run ahead.
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var shutdown = CoordinatedShutdown.Get(Network[name].System);
        shutdown.AddTask(CoordinatedShutdown.PhaseClusterShardingShutdownRegion, "begun", () =>
        {
            begun.SetResult();
            return Task.FromResult(Done.Instance);
        });
        _ = shutdown.Run(CoordinatedShutdown.ClrExitReason.Instance);
        await begun.Task.WaitAsync(_limit);
        await Until(() => !Network[name].IsRunning);
        OnEnded(name);
    }

    public async Task Crash(string name)
    {
        await Network.Crash(name);
        OnEnded(name);
    }

    /// <summary>Stops all requests, and waits until the ledger gets no more entries.</summary>
    public async Task<SortedDictionary<Traffic, TrafficVerdict>> Judge()
    {
        for (var before = -1; _entries.Count is var now && now != before; before = now)
            await Work(1.5 * Cart.Patience, rate: 0);
        return Ledger.Judge(_entries);
    }

    public ValueTask DisposeAsync() => Network.DisposeAsync();

    private void OnEnded(string name)
    {
        _staying.RemoveAll(service => service.Node == name);
        _entries.Enqueue(new Entry(Step.NodeEnded, Now, name));
    }

    private async Task Until(Func<bool> holds)
    {
        for (var end = Network.Elapsed + _limit; !holds(); await Network.Advance(_step))
            Assert.True(Network.Elapsed < end, "A node doesn't join or end.");
    }
}
