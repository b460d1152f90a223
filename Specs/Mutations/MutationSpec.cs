using ActorUdp.Simulation.Runs;
using Xunit.Abstractions;

namespace ActorUdp.Specs.Mutations;

/// <summary>
/// Activates one known bug at a time (mutations.diff). The simulator has to detect it, and the same seed has to pass without it.
/// <c>./actorudp simulate --mutation all</c> prints a table.
/// </summary>
public sealed class MutationSpec(ITestOutputHelper output) : IDisposable
{
    private const int Seeds = 2_000;

    // These seeds are tried first, which saves a long search. If one is stale, copy the new one from the output of the spec.
    private static readonly Dictionary<string, int> _knownSeeds = new()
    {
        ["ignore-missing-bytes"] = 1792,
        ["share-reset-key"] = 1230,
        ["exceed-stream-window"] = 907,
        ["reassemble-off-by-one"] = 299,
        ["never-verify"] = 199,
        ["accept-at-shutdown"] = 131,
        ["reply-to-predecessor"] = 121,
        ["return-read-messages"] = 98,
        ["ignore-black-hole"] = 74,
        ["stay-on-second-path"] = 69,
        ["forget-second-path"] = 69,
        ["evict-used"] = 55,
        ["spin-on-close"] = 45,
    };

    public static TheoryData<string> Names => [.. Mutation.Names];

    public void Dispose() => Mutation.Active = null;

    [Theory]
    [MemberData(nameof(Names))]
    public void The_simulator_detects_the_mutation(string name)
    {
        Mutation.Active = name;
        var caught = SimulationBatch.Run(_knownSeeds.GetValueOrDefault(name) % Seeds, 1, 1).Failure
            ?? SimulationBatch.Run(0, Seeds, Environment.ProcessorCount).Failure;
        Assert.True(caught is not null, $"{name} was not detected in {Seeds} seeds");
        output.WriteLine($"{name}: seed {caught.Seed}: {caught.Failure}");
        Mutation.Active = null;
        Assert.Null(SimulationBatch.Run(caught.Seed, 1, 1).Failure?.Failure);
    }
}
