using ActorUdp.Cli.Console;
using ActorUdp.Simulation.Runs;

namespace ActorUdp.Workbench.Simulate;

/// <summary>Runs the simulator with each known bug. This needs a build with mutations.</summary>
internal static class MutationRun
{
    /// <summary>Selects all mutations.</summary>
    public const string All = "all";

    public const int DefaultSeeds = 2_000;

    private const int NameWidth = 30;

    public static async Task<int> RunAsync(string name, int seeds, int jobs, bool json, CancellationToken interrupted)
    {
        var names = name == All ? Mutation.Names : [name];
        List<object> mutations = [];
        var missed = 0;
        foreach (var each in names)
        {
            Mutation.Active = each;
            var summary = await Task.Run(
                () => SimulationBatch.Run(0, seeds, jobs, cancelled: interrupted), CancellationToken.None);
            Mutation.Active = null;
            interrupted.ThrowIfCancellationRequested();
            if (summary.Failure is null)
                missed++;
            var failure = summary.Failure;
            mutations.Add(new { Name = each, Caught = failure is not null, failure?.Seed, Promise = failure?.Failure });
            if (!json)
                Output.Line($"{each,-NameWidth}{Describe(summary.Failure, seeds)}");
        }
        if (json)
            Output.Json(JsonResult.Of(new { Status = missed == 0 ? "Ok" : "Failed", seeds, mutations }));
        else
            Output.Line($"{names.Count - missed} of {names.Count} mistakes were caught");
        return missed == 0 ? ExitCode.Success : ExitCode.Failure;
    }

    private static string Describe(RunResult? caught, int seeds) => caught is null
        ? $"NOT caught in {seeds} seeds"
        : $"seed {caught.Seed,-6}{Shorten(caught.Failure!)}";

    // Details after a semicolon or a record are only useful with a trace.
    private static string Shorten(string promise) => promise.Split("OutboundStats {")[0].TrimEnd(' ', ';', ':');
}
