using System.Collections.Immutable;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.Samples.Shop.Tour;

/// <summary>
/// A cluster on this machine: a web server in this process, whose visitors place orders, and nodes for the customers in other
/// processes.
/// </summary>
public sealed class ShopCluster : IAsyncDisposable
{
    private const string Web = "web";

    // Short times, so that the tour takes seconds. In production, Akka's defaults are better: they tolerate longer pauses.
    private static readonly string[] _settings =
    [
        "--Logging:LogLevel:Default=Critical",
        "--akka:loglevel=ERROR",
        "--akka:stdout-loglevel=ERROR",
        "--akka:cluster:periodic-tasks-initial-delay=250ms",
        "--akka:cluster:gossip-interval=250ms",
        "--akka:cluster:leader-actions-interval=250ms",
        "--akka:cluster:failure-detector:heartbeat-interval=500ms",
        "--akka:cluster:failure-detector:unreachable-nodes-reaper-interval=250ms",
        "--akka:cluster:failure-detector:acceptable-heartbeat-pause=3s",
        "--akka:cluster:split-brain-resolver:stable-after=2s",
        "--akka:cluster:sharding:retry-interval=500ms",
        "--akka:cluster:sharding:rebalance-interval=1s",
        "--akka:cluster:sharding:least-shard-allocation-strategy:rebalance-absolute-limit=12",
        "--akka:cluster:sharding:least-shard-allocation-strategy:rebalance-relative-limit=1",
    ];

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan _answerLimit = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(100);

    private readonly string _folder = Directory.CreateTempSubdirectory("shop-").FullName;
    private readonly SortedDictionary<string, NodeProcess> _nodes = [];
    private readonly Dictionary<string, Address> _addresses = [];
    private readonly CancellationTokenSource _closing = new();
    private readonly HashSet<string> _doubledShards = [];
    private (string Shard, Address Node)[] _places = [];
    private IHost? _web;
    private Visitors? _visitors;
    private Task _visits = Task.CompletedTask;
    private int _steps;

    /// <summary>Whether nodes that start from now on have traces.</summary>
    public bool HasTraces { get; set; }

    private ActorSystem System => _web!.Services.GetRequiredService<ActorSystem>();

    private IActorRef Region => _web!.Services.GetRequiredService<IRequiredActor<Customer>>().ActorRef;

    /// <summary>Runs a tour, and checks that no order was lost.</summary>
    /// <param name="tour">Runs the steps.</param>
    /// <returns>The exit code: 0 if all steps succeeded.</returns>
    public static async Task<int> RunAsync(Func<ShopCluster, Task> tour)
    {
        var interrupted = new TaskCompletionSource();
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Interrupt);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Interrupt);
        await using var shop = new ShopCluster();
        try
        {
            var steps = tour(shop);
            var first = await Task.WhenAny(steps, interrupted.Task);
            await first;
            return first == steps && await shop.CheckOrdersAsync() ? 0 : 1;
        }
        catch (Exception e)
        {
            Console.Error.WriteLine($"The step failed: {e.Message}");
            foreach (var node in shop._nodes.Values.Where(node => node.Errors != ""))
                Console.Error.WriteLine($"{node.Name}: {node.Errors}");
            return 1;
        }

        void Interrupt(PosixSignalContext signal)
        {
            signal.Cancel = true;
            interrupted.TrySetResult();
        }
    }

    /// <summary>
    /// Starts nodes for customers. Nodes that have run before get the same address. The first call also starts the web server.
    /// </summary>
    /// <param name="actorUdp">Whether they use ActorUdp. Otherwise, they use DotNetty.</param>
    /// <param name="names">The names of the nodes.</param>
    public async Task StartAsync(bool actorUdp, params string[] names)
    {
        if (_web is null)
        {
            _web = await StartWebAsync(actorUdp);

            // The first node of a cluster joins itself.
            Cluster.Get(System).Join(Cluster.Get(System).SelfAddress);
        }

        // An interrupted tour must not start more processes.
        _closing.Token.ThrowIfCancellationRequested();
        foreach (var name in names)
        {
            _nodes.GetValueOrDefault(name)?.Dispose();
            var settings = SettingsOf("customers", _addresses.GetValueOrDefault(name)?.Port ?? 0, actorUdp);
            var program = new ProcessStartInfo("dotnet", [typeof(TourNode).Assembly.Location, "node", .. settings]);
            _nodes[name] = NodeProcess.Start(name, program, e => e.Text("span") != "" && TraceTour.Add(name, e.Text("span")));
        }
        foreach (var name in names)
        {
            var up = await _nodes[name].WaitAsync(0, said => said.Is("Up"), _limit, "is up", _closing.Token);
            _addresses[name] = Address.Parse(up.Text("at"));
        }

        if (_visitors is null)
        {
            await UntilAsync("nodes that take shards", async () => (await GetStatsAsync()).Regions.Count == names.Length);
            _visitors = new Visitors(Region);
            _visits = _visitors.RunAsync(_closing.Token);
        }
    }

    /// <summary>Starts another web server with ActorUdp, moves all visitors to it, and stops the first one.</summary>
    public async Task ReplaceWebAsync()
    {
        using var old = _web!;
        _web = await StartWebAsync(actorUdp: true);
        await UntilAsync("answers from customers", async () => (await GetStatsAsync()).Regions.Count > 0);
        _visitors!.Use(Region);
        await _visitors.WaitAsync();
        await old.StopAsync();
    }

    /// <summary>Places one order, and waits until it is confirmed.</summary>
    /// <param name="order">The order.</param>
    public Task OrderAsync(PlaceOrder order) => Region.Ask<OrderConfirmed>(order, _limit);

    /// <summary>Makes a node leave the cluster.</summary>
    /// <param name="name">The name of the node.</param>
    public async Task StopAsync(string name)
    {
        if (!await _nodes[name].EndAsync(_limit) && !_nodes[name].HasEnded)
            throw new TimeoutException($"Node {name} doesn't end.");
    }

    /// <summary>Kills the process of a node.</summary>
    /// <param name="name">The name of the node.</param>
    public void Kill(string name) => _nodes[name].Kill();

    /// <summary>Runs a step. Prints its result, and figures of the orders meanwhile.</summary>
    /// <param name="title">The title of the step.</param>
    /// <param name="step">Runs the step, and returns its result.</param>
    public async Task StepAsync(string title, Func<Task<string>> step)
    {
        Console.WriteLine($"{++_steps}. {title}");
        var started = Stopwatch.GetTimestamp();
        Console.WriteLine($"   {await step()}");
        await _visitors!.WaitAsync();
        var time = Stopwatch.GetElapsedTime(started);
        Console.WriteLine($"   It took {time.TotalSeconds:0.0} s. Meanwhile, {_visitors.TakeOrders()}");
        Console.WriteLine();
    }

    /// <summary>Waits until the shards are distributed evenly over these nodes.</summary>
    /// <param name="names">The names of the nodes.</param>
    /// <returns>The shards of each node.</returns>
    public async Task<string> WaitForShardsAsync(params string[] names)
    {
        string[][] shards = [];
        await UntilAsync($"shards on {string.Join(", ", names)}", async () =>
        {
            var all = await GetStatsAsync();
            shards = [.. names.Select(name => all.Regions.TryGetValue(_addresses[name], out var region)
                ? [.. region.Stats.Keys.OrderBy(int.Parse)]
                : Array.Empty<string>())];
            int[] counts = [.. shards.Select(node => node.Length)];
            return counts.Sum() == ShopNode.ShardCount && counts.Max() - counts.Min() <= 1;
        });
        return $"Shards: {string.Join(", ", names.Zip(shards, (name, node) => $"{name} has {string.Join(' ', node)}"))}.";
    }

    /// <summary>Waits until messages between upgraded nodes use UDP.</summary>
    /// <param name="upgraded">The names of the nodes that use ActorUdp.</param>
    /// <returns>The pairs of nodes that use UDP, and those that use DotNetty.</returns>
    public async Task<string> WaitForPathsAsync(params string[] upgraded)
    {
        var pairs = Enumerable.Empty<string>().ToLookup(_ => true);
        await UntilAsync($"messages over UDP between {string.Join(", ", upgraded)}", async () =>
        {
            List<(string Name, Address Address, JsonObject Paths)> nodes =
                [(Web, Cluster.Get(System).SelfAddress, TourNode.PathsOf(System))];
            foreach (var node in _nodes.Values)
                nodes.Add((node.Name, _addresses[node.Name], await node.AskAsync("paths", _limit, _closing.Token)));
            var all = nodes.SelectMany((a, i) => nodes.Skip(i + 1).Select(b => (A: a, B: b)));
            pairs = all.ToLookup(
                pair => (bool?)pair.A.Paths[$"{pair.B.Address}"] == true && (bool?)pair.B.Paths[$"{pair.A.Address}"] == true,
                pair => $"{pair.A.Name}-{pair.B.Name}");
            return pairs[true].Count() == upgraded.Length * (upgraded.Length - 1) / 2;
        });
        return $"UDP: {Join(pairs[true])}. DotNetty: {Join(pairs[false])}.";

        static string Join(IEnumerable<string> names) => string.Join(", ", names.DefaultIfEmpty("none"));
    }

    /// <summary>Stops placing orders, and checks that all are stored.</summary>
    /// <returns>Whether none was lost or stored twice, and no shard was seen on two nodes.</returns>
    public async Task<bool> CheckOrdersAsync()
    {
        await _closing.CancelAsync();
        await _visits;
        for (var look = 0; look < 2; look++)
            await UntilAsync("answers from all nodes", async () => (await GetStatsAsync()).Regions.Count == _nodes.Count);
        (var all, var lost, var doubled) = _visitors!.Check(new OrderStore(_folder));
        Console.WriteLine($"In total, {all}");
        Console.WriteLine($"Of the confirmed orders, {lost} were lost and {doubled} stored twice.");
        Console.WriteLine($"{_doubledShards.Count} shards were seen on two nodes at once.");
        return lost == 0 && doubled == 0 && _doubledShards.Count == 0;
    }

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();

        // The web server stops first, because it can leave the cluster at once while the others run.
        await (_web?.StopAsync() ?? Task.CompletedTask);
        _web?.Dispose();
        foreach (var node in _nodes.Values)
            node.Dispose();
        _closing.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>Asks Akka for the shards of all nodes. The result is empty if a node doesn't answer.</summary>
    private async Task<ClusterShardingStats> GetStatsAsync()
    {
        try
        {
            var stats = await Region.Ask<ClusterShardingStats>(new GetClusterShardingStats(_answerLimit), _answerLimit);
            NoteDoubledShards(stats);
            return stats;
        }
        catch (AskTimeoutException)
        {
            return new ClusterShardingStats(ImmutableDictionary<Address, ShardRegionStats>.Empty);
        }
    }

    // Nodes answer at different times, so a shard that moves can appear on two of them, but not twice in a row.
    private void NoteDoubledShards(ClusterShardingStats stats)
    {
        var before = _places;
        _places = [.. stats.Regions.SelectMany(region => region.Value.Stats.Keys.Select(shard => (shard, region.Key)))];
        _doubledShards.UnionWith(
            _places.Intersect(before).CountBy(place => place.Shard).Where(shard => shard.Value > 1).Select(shard => shard.Key));
    }

    private async Task<IHost> StartWebAsync(bool actorUdp)
    {
        var builder = Host.CreateApplicationBuilder(SettingsOf(Web, port: 0, actorUdp));
        builder.AddShopNode();
        var web = builder.Build();
        await web.StartAsync();
        return web;
    }

    private static async Task UntilAsync(string what, Func<Task<bool>> holds)
    {
        var started = Stopwatch.GetTimestamp();
        while (!await holds())
        {
            if (Stopwatch.GetElapsedTime(started) > _limit)
                throw new TimeoutException($"After {_limit.TotalMinutes} minutes, there are still no {what}.");
            await Task.Delay(_pause);
        }
    }

    private string[] SettingsOf(string role, int port, bool actorUdp) =>
    [
        $"--role={role}",
        $"--port={port}",
        $"--seeds={(_web is null ? "" : Cluster.Get(System).SelfAddress)}",
        $"--actor-udp={actorUdp}",
        $"--traces={HasTraces}",
        $"--orders={_folder}",
        .. _settings,
    ];
}
