using System.Diagnostics;
using System.Text.Json;
using ActorUdp.Cli.Clusters;
using ActorUdp.Cli.Commands;
using ActorUdp.Cli.Demo;
using ActorUdp.Cli.Processes;

namespace ActorUdp.Samples.Shop.Tour;

/// <summary>Runs the shop with the demo's driver: a web server, whose visitors place orders, and nodes for customers.</summary>
internal sealed class ShopCluster(MemberOptions options, CancellationToken cancelled) : IDisposable
{
    private const int OrdersPerServer = 1_000_000;

    private readonly ProcessCluster _cluster = new(options, cancelled);
    private readonly DemoReport _report = new(Console.Out);
    private readonly HashSet<int> _doubledShards = [];
    private (int Shard, string Node)[] _places = [];

    private string Folder => _cluster.FolderFor("orders");

    private Member Web => this["web"];

    private IEnumerable<ProcessEvent> Orders =>
        _cluster.Members.SelectMany(member => member.Process.Events(e => e.Text("customer") != ""));

    public Member this[string name] => _cluster.Members.Last(member => member.Name == name);

    /// <summary>Runs a tour with further HOCON, and checks that no order was lost.</summary>
    /// <returns>The exit code: 0 if all steps succeeded.</returns>
    public static Task<int> RunAsync(Func<ShopCluster, Task> tour, string hocon = "") => CommandRoot.RunAsync(async interrupted =>
    {
        var options = DemoHost.Options(heartbeatPause: 3, hocon) with { Limit = TimeSpan.FromMinutes(2) };
        using var shop = new ShopCluster(options, interrupted);
        await shop._report.ExplainAsync(shop._cluster.Members, () => tour(shop));
        return await shop.CheckOrdersAsync() ? 0 : 1;
    });

    /// <summary>Starts the web server, and nodes for customers.</summary>
    public async Task StartAsync(bool actorUdp, params string[] names)
    {
        await _cluster.StartAsync([Add("web", "web", actorUdp), .. names.Select(name => Add(name, "customers", actorUdp))]);
        await VisitAsync();
    }

    /// <summary>Starts a node again at its address, with ActorUdp. If it still runs, it leaves the cluster first.</summary>
    public async Task RestartAsync(string name)
    {
        if (this[name].IsStarted)
            await _cluster.LeaveAsync(this[name]);
        this[name].Options = this[name].Options with { UsesActorUdp = true };
        await _cluster.StartAsync(this[name]);
    }

    /// <summary>Starts another web server with ActorUdp, moves all visitors to it, and stops the first one.</summary>
    public async Task ReplaceWebAsync()
    {
        var old = Web;
        await _cluster.StartAsync(Add("web", "web", actorUdp: true));
        await VisitAsync();
        await old.DoAsync("close");
        await _cluster.LeaveAsync(old);
    }

    public void Kill(string name) => _cluster.Kill(this[name]);

    /// <summary>Runs a step. Prints its result, and figures of the orders meanwhile.</summary>
    public Task StepAsync(string title, Func<Task<string>> step) => _report.StepAsync(title, async () =>
    {
        var started = Stopwatch.GetTimestamp();
        var result = await step();
        var ended = Stopwatch.GetTimestamp();
        var served = Orders.Where(order => (long)order.Json["sentAt"]! > ended).DistinctBy(order => order.Text("customer"));
        await UntilAsync("new orders of all visitors", () => Task.FromResult(served.Count() == Visitors.Count));
        return $"{result}\n   It took {_report.StepTime}. Meanwhile, {Visitors.Describe([.. Orders.Where(e => e.At > started)])}";
    });

    /// <summary>Waits until the shards are distributed evenly over these nodes, and describes where they are.</summary>
    public async Task<string> WaitForShardsAsync(params string[] names)
    {
        int[][] shards = [];
        await UntilAsync($"shards on {string.Join(", ", names)}", async () =>
        {
            var all = await GetShardsAsync();
            shards = [.. names.Select(name => all.GetValueOrDefault(name, []))];
            int[] counts = [.. shards.Select(node => node.Length)];
            return counts.Sum() == ShopNode.ShardCount && counts.Max() - counts.Min() <= 1;
        });
        return $"Shards: {string.Join(", ", names.Zip(shards, (name, node) => $"{name} has {string.Join(' ', node)}"))}.";
    }

    /// <summary>Waits until messages between nodes with ActorUdp have their path, and describes that of each pair.</summary>
    public async Task<string> WaitForPathsAsync()
    {
        var pairs = _cluster.Running.SelectMany((a, i) => _cluster.Running.Skip(i + 1).Select(b => (A: a, B: b)))
            .ToLookup(pair => pair.A.Options.UsesActorUdp && pair.B.Options.UsesActorUdp);

        // The members use TCP until the last one has ActorUdp.
        var path = pairs[false].Any() ? "Tcp" : "Udp";
        foreach (var (a, b) in pairs[true])
            await UntilAsync($"the path between {a.Name} and {b.Name}", async () => await Has(a, b) && await Has(b, a));
        return $"ActorUdp over {path.ToUpperInvariant()}: {Join(pairs[true])}. DotNetty: {Join(pairs[false])}.";

        async Task<bool> Has(Member from, Member to) => (string?)(await from.DoAsync("paths"))[to.Address] == path;

        static string Join(IEnumerable<(Member A, Member B)> pairs) =>
            string.Join(", ", pairs.Select(pair => $"{pair.A.Name}-{pair.B.Name}").DefaultIfEmpty("none"));
    }

    public void Dispose() => _cluster.Dispose();

    private Member Add(string name, string role, bool actorUdp)
    {
        var program = NodeProcess.Dotnet(
            typeof(TourNode).Assembly.Location, TourNode.VerbName, $"--role={role}", $"--orders={Folder}",
            "--Logging:LogLevel:Default=None");
        return _cluster.Add(name, all => all with { UsesActorUdp = actorUdp }, program);
    }

    private async Task VisitAsync()
    {
        await AllAnswerAsync();
        await Web.DoAsync("visit", ("first", _cluster.Members.IndexOf(Web) * OrdersPerServer));
    }

    /// <summary>Stops placing orders. Checks that each is stored once, and that no shard was seen on two nodes.</summary>
    private async Task<bool> CheckOrdersAsync()
    {
        await Web.DoAsync("close");
        for (var look = 0; look < 2; look++)
            await AllAnswerAsync();
        var confirmed = Orders.ToLookup(order => order.Text("customer"), order => order.Number("number"));
        var stored = confirmed.ToDictionary(customer => customer.Key, customer => new OrderStore(Folder).Load(customer.Key));
        var lost = confirmed.Sum(customer => customer.Except(stored[customer.Key]).Count());
        var doubled = stored.Values.Sum(numbers => numbers.Length - numbers.Distinct().Count());
        Console.WriteLine($"In total, {Visitors.Describe([.. Orders])}");
        Console.WriteLine($"Of the confirmed orders, {lost} were lost and {doubled} stored twice.");
        Console.WriteLine($"{_doubledShards.Count} shards were seen on two nodes at once.");
        return lost == 0 && doubled == 0 && _doubledShards.Count == 0;
    }

    private Task AllAnswerAsync() => UntilAsync(
        "answers from all nodes",
        async () => (await GetShardsAsync()).Count == _cluster.Running.Count(node => node.Name != "web"));

    private async Task<Dictionary<string, int[]>> GetShardsAsync()
    {
        var answer = await Web.DoAsync("shards");
        var shards = _cluster.Members.Where(node => answer.ContainsKey(node.Address))
            .ToDictionary(node => node.Name, node => answer[node.Address].Deserialize<int[]>()!);
        if (shards.Count == 0)
            return shards;

        // Nodes answer at different times, so a shard that moves can appear on two of them, but not twice in a row.
        var before = _places;
        _places = [.. shards.SelectMany(node => node.Value.Select(shard => (shard, node.Key)))];
        _doubledShards.UnionWith(
            _places.Intersect(before).CountBy(place => place.Shard).Where(shard => shard.Value > 1).Select(shard => shard.Key));
        return shards;
    }

    private Task UntilAsync(string what, Func<Task<bool>> holds) =>
        _cluster.UntilAsync(holds, options.Limit, () => $"there are still no {what}");
}
