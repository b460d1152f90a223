using ActorUdp.Cli.Console;
using ActorUdp.Simulation.Scoring;

namespace ActorUdp.Workbench.Simulate;

/// <summary>Prints the figures of a congestion controller, or of TCP if there is none, beside their targets.</summary>
internal sealed record ScoreboardRun(CongestionControl? Control, int FirstSeed, int Seeds, int Jobs)
{
    public const int DefaultSeeds = 24;

    /// <summary>Runs the scenarios with these names, or all if there are no names.</summary>
    public int Print(string[] names, bool json, CancellationToken interrupted)
    {
        List<Score> scores = [];
        if (!json)
            Output.Line($"{"scenario",-18}{"figure",-20}{"median",9}{"mean",9}{"worst",9}{"its seed",11}{"TCP",9}  target");
        var options = new ParallelOptions { MaxDegreeOfParallelism = Jobs, CancellationToken = interrupted };
        foreach (var scenario in names.Length == 0 ? Scoreboard.Scenarios : names.Select(Scoreboard.Named))
        {
            foreach (var score in scenario.Run(Control, FirstSeed, Seeds, options, Output.Note))
            {
                scores.Add(score);
                if (!json)
                    Output.Line(Describe(score).TrimEnd());
            }
        }
        var missed = scores.Count(score => !score.Holds);
        if (json)
            Output.Json(JsonResult.Of(new { Status = missed == 0 ? "Ok" : "Failed", FirstSeed, Seeds, scores }));
        else
            Output.Line($"figures that miss their target: {missed}");
        return missed == 0 ? ExitCode.Success : ExitCode.Failure;
    }

    private static string Describe(Score score) =>
        $"{score.Scenario,-18}{score.Figure,-20}{score.Median,9:f2}{score.Mean,9:f2}{score.Worst,9:f2}{score.WorstSeed,11}"
        + $"{score.Tcp,9:f2}  {score.Target}"
        + (score.Holds ? "" : ": MISSED");
}
