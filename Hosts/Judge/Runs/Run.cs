using ActorUdp.Configuration;
using ActorUdp.TestKit;

namespace ActorUdp.Judge.Runs;

/// <summary>One cell with one seed, on ActorUdp or on Akka alone.</summary>
internal sealed record Run(Cell Cell, int Seed, bool IsAkkaAlone)
{
    private static readonly TimeSpan _timeLimit = TimeSpan.FromMinutes(2);

    // Longer than Akka needs to repeat a request.
    private static readonly TimeSpan _quiet = TimeSpan.FromSeconds(6);

    // In seconds. Akka needs about 50 to replace a node that has failed. Busy actors need as long again to catch up.
    private int LongestRecovery => Cell.Has(Circumstance.Busy) ? 150 : 75;

    /// <param name="log">Gets each line of the nodes' logs, from level INFO; null: nobody.</param>
    public async Task<(Figures Figures, string Story)> PerformAsync(Action<string>? log = null)
    {
        await using var network = new SimulatedNetwork(Seed, SimulatedTime.Virtual, _timeLimit)
        {
            IsAkkaAlone = IsAkkaAlone,
            IsThorough = Cell.Has(Circumstance.Shuffled),
            Platform = Cell.Has(Circumstance.Docker) ? Platform.Container : Platform.Machine,
        };
        var recorder = Jobs.Recorder = new(network, Cell.Timeout);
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
            if (recorder.Callers.Open > 0)
                return false;
            var isQuiet = network.Elapsed - closedAt >= _quiet && network.Elapsed - recorder.ProgressAt >= _quiet;
            return isQuiet || recorder.IsComplete;
        }
    }
}
