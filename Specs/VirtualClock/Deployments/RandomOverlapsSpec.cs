using Xunit.Abstractions;
using static ActorUdp.Specs.VirtualClock.SearchSettings;

namespace ActorUdp.Specs.VirtualClock.Deployments;

/// <summary>
/// Leaves, joins and a crash overlap. Each seed also runs with Akka alone. ACTORUDP_OVERLAP_SEEDS is their number, and
/// ACTORUDP_SEED the first one. A single seed prints its log.
/// </summary>
[Trait("Category", "Slow")]
public sealed class RandomOverlapsSpec(ITestOutputHelper output)
{
    private static readonly (string Name, Func<OverlapRun, OverlapRun, bool> IsWorse)[] _measures =
    [
        ("more half-done jobs", (one, other) => one.HalfDone > other.HalfDone),
        ("a gap of the singleton above 10 s", (one, other) => one.LongestGap > 10 && other.LongestGap <= 10),
        ("a stop that takes 6 s longer", (one, other) => one.LongestStop > other.LongestStop + 6),
    ];

    [Fact]
    [Trait("Runs", "Audit")]
    public async Task Nothing_runs_twice_no_guaranteed_request_is_lost_and_Akka_alone_is_no_better()
    {
        List<string> faults = [];
        var counts = new (int Ours, int Akkas)[_measures.Length];
        var seeds = Setting("ACTORUDP_OVERLAP_SEEDS", usual: 4);
        foreach (var seed in Enumerable.Range((int)SpecSeed.Value, seeds))
        {
            var overlap = Overlap.Draw(seed);
            var ours = await OverlapRun.Of(overlap, seed);
            var akkas = await OverlapRun.Of(overlap, seed, isAkkaAlone: true);
            output.WriteLine($"{seed}: {overlap}\n  ActorUdp: {ours}\n  Akka alone: {akkas}");
            string[] own = [.. akkas.Duplicates is [] ? ours.Duplicates : [], .. ours.IsGuaranteed ? ours.Faults : []];
            if (own is not [])
                faults.Add($"seed {seed}: {string.Join(", ", own.Take(3))}");
            if (seeds == 1)
                output.WriteLine(string.Join('\n', ours.Log));
            foreach (var (index, (_, isWorse)) in _measures.Index())
            {
                counts[index].Ours += isWorse(ours, akkas) ? 1 : 0;
                counts[index].Akkas += isWorse(akkas, ours) ? 1 : 0;
            }
        }

        foreach (var ((name, _), (ours, akkas)) in _measures.Zip(counts))
        {
            output.WriteLine($"Seeds with {name}: ActorUdp {ours}, Akka alone {akkas}");

            // If both are equally good, that is two standard deviations of the difference.
            if (ours - akkas > 2 * Math.Sqrt(ours + akkas))
                faults.Add($"ActorUdp has {name} in {ours} seeds, and Akka alone in {akkas}.");
        }
        Assert.True(faults is [], string.Join('\n', faults));
    }
}
