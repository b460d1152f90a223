using ActorUdp.Samples.Raft.Histories;
using Xunit.Abstractions;

namespace ActorUdp.Specs.Samples.SmallRaft;

/// <summary>The small Raft engine under drawn faults. <c>ACTORUDP_RAFT_SEEDS</c> sets the number of seeds.</summary>
public sealed class RandomRaftSpec(ITestOutputHelper output)
{
    private static readonly int _seeds =
        int.TryParse(Environment.GetEnvironmentVariable("ACTORUDP_RAFT_SEEDS"), out var count) ? count : 10;

    [Fact]
    public async Task Histories_are_linearizable_and_all_replicas_catch_up()
    {
        var first = (int)SpecSeed.Value;
        long answers = 0, snapshots = 0, failedSnapshots = 0;
        for (var seed = first; seed < first + _seeds; seed++)
        {
            var run = await RaftSimulation.RunAsync(seed);
            Assert.True(Linearizability.FindViolations(run.History) is [],
                $"Seed {seed} isn't linearizable:\n{string.Join('\n', run.Story)}");
            answers += run.History.Count(operation => operation.EndedAt is not null);
            snapshots += run.Snapshots;
            failedSnapshots += run.FailedSnapshots;
        }

        output.WriteLine(
            $"{_seeds} seeds from {first}: {answers} answers, {snapshots} snapshots delivered, {failedSnapshots} not");
        Assert.True(answers > 20 * _seeds && snapshots > _seeds, $"Only {answers} answers and {snapshots} snapshots.");
    }

    [Fact]
    public async Task A_seed_repeats_exactly()
    {
        for (var seed = (int)SpecSeed.Value; seed < SpecSeed.Value + Math.Max(2, _seeds / 10); seed++)
            Assert.Equal((await RaftSimulation.RunAsync(seed)).Story, (await RaftSimulation.RunAsync(seed)).Story);
    }
}
