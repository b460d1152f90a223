using System.Globalization;
using Xunit.Abstractions;

namespace ActorUdp.Specs.TestKit.Failover;

/// <summary>
/// Clusters with all features under <see cref="RandomFaults"/>. Akka has gaps of its own, so the judge of a duplicate is
/// the same scenario with all features for clusters off, and nothing else changed. ACTORUDP_FAILOVER_SEEDS names other seeds: 300
/// means the first 300, 100-199 a range, and 7,12 these two.
/// </summary>
[Trait("Category", "Slow")]
public sealed class RandomFaultsSpec(ITestOutputHelper output)
{
    // If the setting has no effect, all runs with it are worse than all without it in one of 3,432 cases.
    private const int Pairs = 7;

    // Seed 3 finds more retries of a hand-over, 13 and 15 an exit that is taken as a proof, and 31 and 69 faster gossip.
    private const string Usual = "3,13,15,31,69,10001,10002";

    private const string On = ShopCluster.On + ShopCluster.Patient;

    public static TheoryData<int> Seeds => [.. Parse(Environment.GetEnvironmentVariable("ACTORUDP_FAILOVER_SEEDS") ?? Usual)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task No_actor_exists_twice_or_stays_away_because_of_the_setting(int seed)
    {
        List<Outcome> with = [await Run(seed, On)], without = [];
        var first = with[0];

        // After a proof, each earlier host must have stopped the actor, or have had its whole margin.
        while (first.Unproven is not null && !without.Any(run => run.HasEarlyStart))
        {
            Assert.True(without.Count < Pairs, $"An early start without a proof: {first.Unproven}");
            without.Add(await Run(seed, ShopCluster.Off));
        }

        // Without a proof, Akka's times apply, so its own duplicates aren't longer or more frequent.
        if (first.BeforeProof is not null)
            await Compare(run => run.Overlap.TotalSeconds, $"Actors exist twice for longer than with Akka: {first.BeforeProof}");
        if (!first.Answers)
            await Compare(run => run.Answers ? 0 : 1, "Actors don't answer again, but they do with Akka");

        async Task Compare(Func<Outcome, double> harm, string fault)
        {
            while (with.Min(harm) > without.Select(harm).DefaultIfEmpty().Max())
            {
                Assert.True(with.Count < Pairs || without.Count < Pairs, fault);
                if (without.Count < with.Count)
                    without.Add(await Run(seed, ShopCluster.Off));
                else
                    with.Add(await Run(seed, On));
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

    private Task<Outcome> Run(int seed, string settings) => RandomFaults.Run(seed, settings, output.WriteLine);
}
