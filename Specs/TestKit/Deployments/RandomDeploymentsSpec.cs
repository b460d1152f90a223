using System.Globalization;
using ActorUdp.Specs.TestKit.Support;
using Xunit.Abstractions;

namespace ActorUdp.Specs.TestKit.Deployments;

/// <summary>
/// Nodes leave and join under load, and Akka rebalances. The seed determines settings, delays and steps. ACTORUDP_DEPLOY_SEEDS
/// names other seeds: 200 means the first 200, and 100-199 a range.
/// </summary>
[Trait("Category", "Slow")]
public sealed class RandomDeploymentsSpec(ITestOutputHelper output)
{
    private const int Shards = 9;

    public static TheoryData<int> Seeds => (Environment.GetEnvironmentVariable("ACTORUDP_DEPLOY_SEEDS") ?? "4").Split('-')
        .Select(number => int.Parse(number, CultureInfo.InvariantCulture)).ToArray() switch
    {
        [var first, var last] => [.. Enumerable.Range(first, last - first + 1)],
        var count => [.. Enumerable.Range(0, count[0])],
    };

    [Theory]
    [MemberData(nameof(Seeds))]
    public Task Each_command_is_processed_once_and_in_order(int seed) => RandomOrder.Search(Deploy, seed);

    private async Task Deploy(SimulatedNetwork network)
    {
        var random = new Random(network.Seed);
        var settings = Maybe(
            "akka.cluster.sharding.state-store-mode = persistence\nakka.cluster.sharding.remember-entities-store = eventsourced")
            + Maybe("akka.cluster.sharding.remember-entities = on") + Maybe("actor-udp.traces = on")
                + Maybe("actor-udp.fast-failover = on");

        // Only a quick journal causes no backlogs.
        var writeTime = random.Next(1, 120);
        settings += writeTime > 30 ? "actor-udp.lossless-hand-off = on\n" : "";
        output.WriteLine(settings);
        var cluster = new DeployedCluster(network, settings);
        await cluster.Start("a", "b", "c", "p");
        cluster.Database.Delay = TimeSpan.FromMilliseconds(writeTime);
        var (load, kinds) = (new Random(random.Next()), Enum.GetValues<EntityKind>());
        cluster.OnStep = () => cluster.Send(
            cluster.Staying[load.Next(cluster.Staying.Count)], load.Next(Shards), kinds[load.Next(kinds.Length)],
                load.Next(1, 4));
        cluster.Staying.ToList().ForEach(DelayLinks);

        for (var step = 0; step < 3; step++)
        {
            await cluster.Pass(TimeSpan.FromSeconds(2 * random.NextDouble()));
            var old = cluster.Staying[Math.Min(random.Next(cluster.Staying.Count), random.Next(cluster.Staying.Count))];
            var (next, joinsFirst) = ($"{(old[0] == 'p' ? 'p' : 'n')}{step}", random.Next(2) == 0);
            if (joinsFirst)
                await Join(next);
            await cluster.Pass(TimeSpan.FromSeconds(2 * random.NextDouble()));
            output.WriteLine($"{cluster.Network.Elapsed.TotalSeconds:0.00} s: {old} leaves");
            cluster.Leave(old);
            await cluster.AllHaveLeft();
            if (!joinsFirst)
                await Join(next);
        }
        await cluster.Pass(TimeSpan.FromSeconds(2));

        var faults = await cluster.Settle();
        output.WriteLine($"longest wait: {cluster.LongestWait.TotalSeconds:0.00} s\n{string.Join('\n', cluster.Warnings)}");
        Assert.True(faults is [], string.Join('\n', faults.Take(10)));
        Assert.Empty(cluster.Network.Lives.Duplicates);

        string Maybe(string setting) => random.Next(3) == 0 ? $"{setting}\n" : "";

        async Task Join(string name)
        {
            await cluster.Join(name);
            output.WriteLine($"{cluster.Network.Elapsed.TotalSeconds:0.00} s: {name} has joined");
            DelayLinks(name);
        }

        void DelayLinks(string name)
        {
            foreach (var other in cluster.Staying.Where(other => other != name))
            {
                var milliseconds = random.Next(3) == 0 ? random.Next(1, 100) : 1;
                cluster.Network.Between(name, other).Delay(TimeSpan.FromMilliseconds(milliseconds));
            }
        }
    }
}
