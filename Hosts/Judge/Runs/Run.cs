using ActorUdp.TestKit;

namespace ActorUdp.Judge.Runs;

/// <summary>One cell with one seed, on ActorUdp or on Akka alone.</summary>
internal sealed record Run(Cell Cell, int Seed, bool IsAkkaAlone)
{
    // In seconds. Akka needs about 50 to replace a node that has failed.
    private const int LongestRecovery = 75;

    private static readonly TimeSpan _patience = TimeSpan.FromMinutes(2);

    // Longer than a request waits, and than Akka needs to repeat one.
    private static readonly TimeSpan _quiet = TimeSpan.FromSeconds(6);

    /// <param name="log">Gets each line of the nodes' logs, from level INFO; null: nobody.</param>
    public async Task<(Figures Figures, string Story)> PerformAsync(Action<string>? log = null)
    {
        await using var network = new SimulatedNetwork(Seed, SimulatedTime.Virtual, _patience)
        {
            IsAkkaAlone = IsAkkaAlone,
            IsThorough = Cell.Has(Circumstance.Shuffled),
        };
        var recorder = Jobs.Recorder = new(network);
        var cluster = new RunningCluster(this, network, recorder, log);
        await cluster.OpenAsync();
        foreach (var happening in Cell.Events)
        {
            cluster.Begin(happening);
            await happening.Happen(cluster);
            await cluster.Until(() => cluster.HasRecovered, LongestRecovery, checksEachSecond: true);
        }
        await cluster.Pass(1);
        cluster.CountOutsiders();

        recorder.IsOpen = false;
        var closedAt = network.Elapsed;
        await cluster.Until(IsOver, LongestRecovery, checksEachSecond: true);
        network.ThrowIfFailed();
        cluster.Observer.Problems.Close(hasFailure: Cell.Events.Intersect(Events.Failures.All).Any());
        var figures = recorder.Close();
        return (figures, string.Join("\nWarning: ", network.Warnings.Prepend($"{network.Story}")));

        bool IsOver()
        {
            var isQuiet = network.Elapsed - closedAt >= _quiet && network.Elapsed - recorder.ProgressAt >= _quiet;
            return isQuiet || (recorder.IsComplete && recorder.Callers.Open == 0);
        }
    }
}
