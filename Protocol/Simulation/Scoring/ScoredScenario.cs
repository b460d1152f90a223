namespace ActorUdp.Simulation.Scoring;

/// <summary>A figure of a scenario over all seeds. The properties are keys of <c>--json</c>.</summary>
internal sealed record Score(string Scenario, string Figure, double Worst, int WorstSeed, double Median, double Mean)
{
    /// <summary>The median with TCP in place of the senders, if a target needs it.</summary>
    public double? Tcp { get; init; }

    public string Target { get; init; } = "";

    public bool Holds { get; init; }
}

/// <summary>A scenario of the <see cref="Scoreboard"/>, and what the default congestion control must reach in it.</summary>
internal sealed record ScoredScenario(string Name, Target[] Targets, Action<Trial> Play)
{
    /// <param name="control">The congestion control of the senders; null: they use TCP.</param>
    /// <param name="firstSeed">The first seed.</param>
    /// <param name="seeds">The number of seeds.</param>
    /// <param name="options">How many run at the same time.</param>
    /// <param name="remark">Gets what trials have to say about single seeds.</param>
    public List<Score> Run(CongestionControl? control, int firstSeed, int seeds, ParallelOptions options, Action<string> remark)
    {
        var ours = Measure(control);
        var tcp = Array.Exists(Targets, target => target.Statistic == Statistic.MedianOverTcp) ? Measure(null) : null;
        return [.. ours.Select((figure, i) => Judge(figure.Figure, figure.Score with { Tcp = tcp?[i].Score.Median }))];

        List<(Figure Figure, Score Score)> Measure(CongestionControl? senders)
        {
            var runs = new List<(Figure Figure, double Value)>[seeds];
            Parallel.For(0, seeds, options, i =>
            {
                var trial = new Trial(senders, firstSeed + i);
                Play(trial);
                runs[i] = trial.Figures;
                if (trial.Remark is { } text)
                    remark(text);
            });
            return [.. runs[0].Select((first, i) => (first.Figure, Sum(first.Figure, [.. runs.Select(run => run[i].Value)])))];
        }

        Score Sum(Figure figure, List<double> values)
        {
            var sorted = values.Order().ToList();
            var worst = figure.IsCost ? sorted[^1] : sorted[0];
            var median = (sorted[(sorted.Count - 1) / 2] + sorted[sorted.Count / 2]) / 2;
            return new Score(Name, figure.Name, worst, firstSeed + values.IndexOf(worst), median, values.Average());
        }
    }

    private Score Judge(Figure figure, Score score)
    {
        var targets = Array.FindAll(Targets, target => target.Figure == figure);
        return score with { Target = string.Join<Target>(", ", targets), Holds = targets.All(target => target.Holds(score)) };
    }
}
