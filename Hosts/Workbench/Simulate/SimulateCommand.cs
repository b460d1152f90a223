using System.CommandLine;
using System.CommandLine.Parsing;
using System.Diagnostics;
using ActorUdp.Cli.Console;
using ActorUdp.Simulation.Runs;
using ActorUdp.Simulation.Scoring;

namespace ActorUdp.Workbench.Simulate;

/// <summary><c>actorudp simulate</c>: runs the state machines of the protocol with random faults, in virtual time.</summary>
internal static class SimulateCommand
{
    private const int DefaultSeeds = 1_000;
    private const int MaximumJobs = 1_024;

    public static Command Create()
    {
        var seeds = Verb.Number("--seeds", $"The number of seeds. Default: {DefaultSeeds}.", "N", 1, int.MaxValue);
        var first = Verb.Number("--first", "The first seed. Default: 0.", "N", 0, int.MaxValue);
        var seed = Verb.Number("--seed", "Runs only this seed.", "N", 0, int.MaxValue);
        var trace = new Option<bool>("--trace") { Description = "Prints a line for each event. Needs --seed." };
        var jobs = Verb.Number(
            "--jobs", "The number of seeds that run at the same time. "
                + "Default: the number of processors.", "N", 1, MaximumJobs, "-j");
        var mutation = new Option<string?>("--mutation")
        {
            Description = "Adds a known bug to the protocol, and checks that the simulator detects it: the name of a bug, "
                + "or all.",
            HelpName = "NAME",
        };
        var scoreboard = new Option<string[]>("--scoreboard")
        {
            Description = "Measures congestion control instead, in these scenarios or in all. "
                + $"Each runs with {ScoreboardRun.DefaultSeeds} seeds by default.",
            HelpName = "NAME",
            Arity = ArgumentArity.ZeroOrMore,
            AllowMultipleArgumentsPerToken = true,
        }.AcceptOnlyFromAmong([.. Scoreboard.Scenarios.Select(scenario => scenario.Name)]);
        var congestion = new Option<string?>("--congestion")
        {
            Description = "The congestion control for --scoreboard; tcp puts TCP in place of the senders. Default: bounded.",
            HelpName = "NAME",
        }.AcceptOnlyFromAmong("bounded", "cubic", "fixed", "tcp");
        var json = Verb.Json();
        var command = new Command(
            "simulate", "Simulates nodes in virtual time, with random faults. The seed determines everything in a run. "
                + "The exit code is 1 if a check fails.")
        {
            seeds, first, seed, trace, jobs, mutation, scoreboard, congestion, json,
        };
        command.Validators.Add(result =>
        {
            var isReplay = result.GetResult(seed) is not null;
            if (result.GetValue(trace) && (!isReplay || result.GetValue(json)))
                result.AddError("--trace needs --seed, and can't be combined with --json");
            if (result.GetValue(mutation) is { } name)
                CheckMutation(result, name, isReplay);
            var isScored = result.GetResult(scoreboard) is not null;
            if (isScored && (result.GetValue(trace) || result.GetResult(mutation) is not null))
                result.AddError("--scoreboard can't be combined with --trace or --mutation");
            if (!isScored && result.GetResult(congestion) is not null)
                result.AddError("--congestion needs --scoreboard");
        });
        command.Runs(json, (parsed, interrupted) =>
        {
            var alone = parsed.GetValue(seed);
            if (parsed.GetResult(scoreboard) is not null)
            {
                var run = new ScoreboardRun(
                    ControlOf(parsed.GetValue(congestion) ?? "bounded"),
                    alone ?? parsed.GetValue(first) ?? 0,
                    alone is null ? parsed.GetValue(seeds) ?? ScoreboardRun.DefaultSeeds : 1,
                    parsed.GetValue(jobs) ?? Environment.ProcessorCount);
                return Task.Run(() => run.Print(parsed.GetValue(scoreboard) ?? [], parsed.GetValue(json), interrupted));
            }
            if (parsed.GetValue(mutation) is { } name)
            {
                Output.Note($"this build is deliberately broken ({name}), to see whether the simulator notices");
                if (alone is null)
                {
                    return MutationRun.RunAsync(
                        name, parsed.GetValue(seeds) ?? MutationRun.DefaultSeeds,
                        parsed.GetValue(jobs) ?? Environment.ProcessorCount, parsed.GetValue(json), interrupted);
                }
                Mutation.Active = name;
            }
            return parsed.GetValue(trace)
                ? Task.FromResult(Trace(alone!.Value))
                : RunAsync(
                    alone ?? parsed.GetValue(first) ?? 0,
                    alone is null ? parsed.GetValue(seeds) ?? DefaultSeeds : 1,
                    parsed.GetValue(jobs) ?? Environment.ProcessorCount,
                    parsed.GetValue(json),
                    interrupted);
        });
        return command;
    }

    private static CongestionControl? ControlOf(string name) =>
        name == "tcp" ? null : Enum.Parse<CongestionControl>(name, ignoreCase: true);

    private static void CheckMutation(CommandResult result, string name, bool isReplay)
    {
        if (Mutation.Names.Count == 0)
        {
            result.AddError("this build has no mutations; the script `actorudp` of the repository makes one that has");
        }
        else if (name != MutationRun.All && !Mutation.Names.Contains(name))
        {
            result.AddError(
                $"there is no mutation '{name}'; there are {string.Join(", ", Mutation.Names)}, and {MutationRun.All}");
        }
        else if (name == MutationRun.All && isReplay)
        {
            result.AddError("--seed needs one --mutation");
        }
    }

    private static int Trace(int seed)
    {
        var result = SeedReplay.Print(seed);
        if (result.Failure is null)
            return ExitCode.Success;
        Output.Error($"seed {seed} failed: {result.Failure}");
        return ExitCode.Failure;
    }

    private static async Task<int> RunAsync(int first, int seeds, int jobs, bool json, CancellationToken interrupted)
    {
        var started = Stopwatch.GetTimestamp();
        var summary = await ProgressBar.RunAsync(
            !json && seeds > 1,
            "simulating, seeds",
            seeds,
            progress => Task.Run(() => SimulationBatch.Run(first, seeds, jobs, done => progress.Report(done), interrupted)),
            isBytes: false).ConfigureAwait(false);
        var wasInterrupted = interrupted.IsCancellationRequested && summary.Counters.Seeds < seeds;
        var report = new SimulationReport(summary, first, Stopwatch.GetElapsedTime(started));
        if (json)
            Output.Json(report.ToJson(summary.Failure is not null ? "Failed" : wasInterrupted ? "Interrupted" : "Ok"));
        else
            report.Print();
        if (summary.Failure is { } failure)
        {
            if (!json)
                SeedReplay.Explain(failure);
            return ExitCode.Failure;
        }
        if (!json)
            Output.Line(wasInterrupted ? "interrupted; no check has failed" : "no check has failed");
        return wasInterrupted ? ExitCode.Interrupted : ExitCode.Success;
    }
}
