using System.Collections.Concurrent;

namespace ActorUdp.Simulation.Scoring;

/// <summary>A figure of a scenario over all seeds. The properties are keys of <c>--json</c>.</summary>
internal sealed record Score(
    string Scenario, string Figure, double Worst, int WorstSeed, double Median, string Target, bool Holds);

/// <summary>A scenario of the <see cref="Scoreboard"/>, and what the default congestion control must reach in it.</summary>
internal sealed record ScoredScenario(string Name, Target[] Targets, Action<Trial> Play)
{
    public List<Score> Run(CongestionControl control, int firstSeed, int seeds, int jobs, CancellationToken cancelled = default)
    {
        var runs = new ConcurrentDictionary<int, List<(Figure Figure, double Value)>>();
        Parallel.For(0, seeds, new ParallelOptions { MaxDegreeOfParallelism = jobs, CancellationToken = cancelled }, i =>
        {
            var trial = new Trial(control, firstSeed + i);
            Play(trial);
            runs[i] = trial.Figures;
        });
        var ordered = Enumerable.Range(0, seeds).Select(i => runs[i]).ToList();
        return [.. runs[0].Select((first, i) => Judge(first.Figure, [.. ordered.Select(run => run[i].Value)], firstSeed))];
    }

    private Score Judge(Figure figure, List<double> values, int firstSeed)
    {
        var sorted = values.Order().ToList();
        var worst = figure.IsCost ? sorted[^1] : sorted[0];
        var median = (sorted[(sorted.Count - 1) / 2] + sorted[sorted.Count / 2]) / 2;
        var targets = Targets.Where(target => target.Figure == figure).ToList();
        var holds = targets.TrueForAll(target => target.Holds(worst, median));
        return new Score(Name, figure.Name, worst, firstSeed + values.IndexOf(worst), median, string.Join(", ", targets), holds);
    }
}
