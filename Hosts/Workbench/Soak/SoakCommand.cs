using System.CommandLine;
using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Soak;

/// <summary><c>actorudp soak</c>: runs three nodes under changing faults, and accounts for every message.</summary>
internal static class SoakCommand
{
    private const double DefaultMinutes = 20;

    // A week. The limit of .NET's timers is 49 days.
    private const double MaximumMinutes = 7 * 24 * 60;

    public static Command Create()
    {
        var minutes = Verb.Number(
            "--minutes", $"How long to run. Default: {DefaultMinutes}.", "N", 0.01, MaximumMinutes, "-m");
        var seed = Verb.Number("--seed", "Determines the faults. Default: random.", "SEED", 0, int.MaxValue);
        var output = new Option<string?>("--out")
        {
            Description = "The folder for the plot, the samples and the result. Default: a new folder in ./soak.",
            HelpName = "DIR",
        };
        var tls = RunCertificates.Option();
        var json = Verb.Json();
        var command = new Command(
            "soak", "Runs three nodes that exchange messages and serve clients, while links, processes and actors fail. "
                + "The exit code is 1 if a message is lost or duplicated, "
                + "or if a process needs more and more memory, threads or files.")
        {
            minutes, seed, output, tls, json,
        };
        command.Runs(json, (parsed, interrupted) =>
        {
            var chosen = parsed.GetValue(seed) ?? Random.Shared.Next();
            var options = new SoakOptions
            {
                Duration = TimeSpan.FromMinutes(parsed.GetValue(minutes) ?? DefaultMinutes),
                Seed = chosen,
                UsesTls = parsed.GetValue(tls),
                Folder = Path.GetFullPath(
                    parsed.GetValue(output) ?? Path.Combine("soak", $"{DateTime.Now:yyyyMMdd-HHmmss}-{chosen}")),
            };
            return RunAsync(options, parsed.GetValue(json), interrupted);
        });
        return command;
    }

    private static async Task<int> RunAsync(SoakOptions options, bool json, CancellationToken interrupted)
    {
        Output.Note($"seed {options.Seed}, writing to {options.Folder}");
        using var run = new SoakRun(options, interrupted);
        var result = await ProgressBar.RunAsync(!json, "soaking, seconds", options.Duration.TotalSeconds, run.RunAsync);
        if (json)
            Output.Json(JsonResult.Of(result));
        else
            result.Print();
        return !result.IsClean ? ExitCode.Failure : result.IsInterrupted ? ExitCode.Interrupted : ExitCode.Success;
    }
}
