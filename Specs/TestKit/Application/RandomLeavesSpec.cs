using System.Diagnostics;
using ActorUdp.Cli.Application;
using ActorUdp.Specs.TestKit.Deployments;
using ActorUdp.Specs.TestKit.Support;
using Xunit.Abstractions;

namespace ActorUdp.Specs.TestKit.Application;

/// <summary>
/// One or two nodes of the ordinary application leave. The seed determines settings, delays, nodes and moments. The seeds are
/// those of <see cref="RandomDeploymentsSpec"/>.
/// </summary>
[Trait("Category", "Slow")]
public sealed class RandomLeavesSpec(ITestOutputHelper output)
{
    private const int Rate = 20;

    public static TheoryData<int> Seeds => RandomDeploymentsSpec.Seeds;

    [Theory]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(Seeds))]
    public Task Nothing_is_lost_repeated_or_overtaken(int seed) => Run(seed, async (service, random, leaving) =>
    {
        await service.HasEnded(leaving);
        await service.Work(TimeSpan.FromSeconds(0.5), Rate);
        return 0;
    });

    [Theory]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(Seeds))]
    public Task After_a_crash_or_a_partition_nothing_hangs_or_runs_twice(int seed) =>
        Run(seed, async (service, random, leaving) =>
        {
            await service.Network.Advance(TimeSpan.FromSeconds(3 * Math.Pow(random.NextDouble(), 2)));
            string[] all = [.. leaving.Concat(service.Staying).Where(name => service.Network[name].IsRunning)];
            var victim = all[random.Next(3) == 0 ? random.Next(all.Length) : 0];
            var crashes = random.Next(3) == 0;
            service.Note(victim, crashes ? "crashes" : "is cut off");
            if (crashes)
                await service.Crash(victim);
            foreach (var other in all.Where(other => other != victim && !crashes))
                service.Network.Between(victim, other).Blackhole();
            await service.Work(TimeSpan.Zero, rate: 0);

            // Each second, requests start the entities wherever that is possible.
            for (var second = 0; second < 90; second++)
            {
                await service.Work(TimeSpan.FromSeconds(0.05), Rate);
                await service.Work(TimeSpan.FromSeconds(0.95), rate: 0);
            }
            await service.HasEnded([.. leaving.Where(name => service.IsShuttingDown(name))]);
            var since = service.Now;
            await service.Work(TimeSpan.FromSeconds(1), Rate);
            return since;
        });

    /// <param name="seed">The seed.</param>
    /// <param name="finish">Continues when the nodes have begun to leave. Returns from when on requests must arrive.</param>
    private Task Run(int seed, Func<SimulatedService, Random, string[], Task<long>> finish) =>
        RandomOrder.Search(network => Run(network, finish), seed);

    private async Task Run(SimulatedNetwork network, Func<SimulatedService, Random, string[], Task<long>> finish)
    {
        var random = new Random(Akka.Util.MurmurHash.StringHash($"{network.Seed}"));
        var settings = Maybe("akka.cluster.sharding.state-store-mode = persistence") + Maybe("actor-udp.traces = on")
            + Maybe("akka.cluster.sharding.remember-entities = on") + Maybe("actor-udp.fast-failover = on")
            + Maybe("akka.cluster.sharding.rebalance-interval = 1 s");
        var waitsLong = network.Seed % 2 == 0;
        settings += waitsLong ? "actor-udp.lossless-hand-off = on\n" : "";
        var service = new SimulatedService(network, settings);
        try
        {
            var since = await finish(service, random, await BeginLeaves(service, random));
            var kinds = await service.Judge(since);
            output.WriteLine(string.Join(", ", kinds.Select(
                kind => $"{kind.Key} {kind.Value.Handled.MaxBy(entry => entry.Wait)?.Wait.TotalSeconds:0.0} s")));
            string[] harm =
            [
                .. from kind in kinds
                   from one in kind.Value.Harms
                   where one.Entries.Count > 0 && !(MayLose(kind.Key) && one.Entries == kind.Value.Lost)
                   let first = one.Entries[0]
                   let seconds = (double)first.At / Stopwatch.Frequency
                   select $"{kind.Key}: {one.Entries.Count} {one.Name}, first at {seconds:0.00} s on "
                       + $"{first.Node}, from {first.Request?.Node} to {first.Request?.To ?? first.Actor}",
            ];
            Assert.True(harm is [], string.Join('\n', harm));
            Assert.All((await service.Judge()).Values, all => Assert.Empty(all.Twice.Concat(all.Conflicts).Concat(all.Repeated)));
        }
        finally
        {
            output.WriteLine(settings + string.Join('\n', service.Log));
        }

        // The carts' children are nearly always busy, so they can have more work than the default waits for.
        // A warning must say so.
        bool MayLose(Traffic kind) => kind.HasRule() || (kind == Traffic.Children && service.Log.Any(NamesBacklog));

        static bool NamesBacklog(string line) => line.Contains("/cart-Children-", StringComparison.Ordinal)
            && line.Contains("ActorUdp waits at most 0.5 s", StringComparison.Ordinal);

        string Maybe(string setting) => random.Next(4) == 0 ? $"{setting}\n" : "";
    }

    private static async Task<string[]> BeginLeaves(SimulatedService service, Random random)
    {
        // The leader has the lowest address, so it isn't always the oldest.
        string[] names = [.. "abcde"[..random.Next(3, 6)].Select(letter => $"{letter}").OrderBy(_ => random.Next())];
        foreach (var name in names)
            await service.Join(name, names[0]);
        if (random.Next(2) == 0)
            await service.Join("p", names[0], "akka.cluster.roles = []");
        await service.Network.Advance(TimeSpan.FromSeconds(3));
        foreach (var (one, other) in names.SelectMany((_, i) => names[..i], (one, other) => (one, other)))
            service.Network.Between(one, other).Delay(TimeSpan.FromMilliseconds(random.Next(4) == 0 ? random.Next(1, 30) : 1));
        await service.Work(TimeSpan.FromSeconds(1 + random.NextDouble()), Rate);

        var (leaving, isPair) = (new List<string>(), random.Next(2) == 0);
        while (true)
        {
            var staying = service.Staying;
            leaving.Add(staying[random.Next(2) == 0 ? 0 : random.Next(staying.Length)]);
            service.BeginLeave(leaving[^1], by: !isPair && random.Next(3) == 0 ? staying[^1] : null);
            if (!isPair || leaving.Count == 2)
                return [.. leaving];
            await service.Network.Advance(TimeSpan.FromSeconds(random.Next(3) == 0 ? 0 : 4 * Math.Pow(random.NextDouble(), 2)));
        }
    }
}
