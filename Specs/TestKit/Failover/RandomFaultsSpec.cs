using System.Globalization;
using Xunit.Abstractions;

namespace ActorUdp.Specs.TestKit.Failover;

/// <summary>
/// Clusters with all features under <see cref="RandomFaults"/>. One duplicate that the faults of its run don't explain fails the
/// spec. Akka has gaps of its own, so the others are compared with the same faults while all features for clusters are off.
/// ACTORUDP_FAILOVER_SEEDS names other seeds: 300 means the first 300, 100-199 a range, and 7,12 these two.
/// </summary>
[Trait("Category", "Slow")]
public sealed class RandomFaultsSpec(ITestOutputHelper output)
{
    private const int Variants = 4;

    // If the setting has no effect, all runs with it are worse than all without it in one of 3,432 cases.
    private const int Pairs = 7;

    // Seed 3 finds more retries of a hand-over, 13 and 15 an exit that is taken as a proof, and 31 and 69 faster gossip.
    // In 20002, four of 15 members crash within half a second.
    private const string Usual = "3,13,15,31,69,10001,10002,20002";

    private const string On = ShopCluster.On + ShopCluster.Patient;

    public static TheoryData<int> Seeds => [.. Parse(Environment.GetEnvironmentVariable("ACTORUDP_FAILOVER_SEEDS") ?? Usual)];

    [Theory]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(Seeds))]
    public async Task No_actor_exists_twice_or_stays_away_because_of_the_setting(int seed)
    {
        List<Outcome> with = [], without = [];
        while (with.Count < Variants)
            await RunAndJudge();

        // Without a proof, Akka's times apply, so its own duplicates aren't longer or more frequent. A cluster that has ended
        // starts no actors, which doesn't make it better.
        if (with.Find(run => run.BeforeProof is not null) is { BeforeProof: var twice })
        {
            await Compare(
                run => run.Survives || with.Exists(own => !own.Survives) ? run.Overlap.TotalSeconds : double.MaxValue,
                $"Actors exist twice for longer than with Akka: {twice}");
        }
        await Compare(run => run.Answers ? 0 : 1, "Actors don't answer again, but they do with Akka");

        async Task RunAndJudge()
        {
            var run = await RandomFaults.Run(seed, with.Count, On, output.WriteLine);
            Assert.True(run.Unexplained is null, $"No fault of variant {with.Count} explains {run.Unexplained}");

            // Even a host that can't stop its actors gets its whole margin, unless these faults make Akka skip that, too.
            while (run.Early is not null && without.TrueForAll(control => control.Early is null))
            {
                Assert.True(without.Count < Pairs, $"An early start in variant {with.Count}: {run.Early}");
                await RunControl();
            }
            with.Add(run);
        }

        async Task RunControl() => without.Add(await RandomFaults.Run(seed, without.Count, ShopCluster.Off, output.WriteLine));

        async Task Compare(Func<Outcome, double> harm, string fault)
        {
            while (with.Min(harm) > without.Select(harm).DefaultIfEmpty().Max())
            {
                Assert.True(with.Count < Pairs || without.Count < Pairs, fault);
                await (without.Count < with.Count ? RunControl() : RunAndJudge());
            }
        }
    }

    private static IEnumerable<int> Parse(string seeds)
    {
        int[] numbers = [.. seeds.Split('-', ',').Select(number => int.Parse(number, CultureInfo.InvariantCulture))];
        return seeds.Contains('-', StringComparison.Ordinal) ? Enumerable.Range(numbers[0], numbers[1] - numbers[0] + 1)
            : numbers is [var count] ? Enumerable.Range(0, count)
            : numbers.Distinct();
    }
}
