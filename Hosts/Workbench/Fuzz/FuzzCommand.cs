using System.CommandLine;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Fuzz.Engine;

namespace ActorUdp.Workbench.Fuzz;

/// <summary><c>actorudp fuzz</c>: random and mutated input for all code that receives bytes from the network.</summary>
internal static class FuzzCommand
{
    public static Command Create()
    {
        var names = string.Join(", ", FuzzTargets.All.Select(t => t.Name));
        var seconds = Verb.Duration("--seconds", "How long to run. Default: 60s.", "-s");
        var targets = new Option<string[]>("--target")
        {
            Description = $"What to fuzz. Can be repeated. Default: all of {names}.",
            HelpName = "NAME",
            AllowMultipleArgumentsPerToken = true,
            DefaultValueFactory = _ => [],
        };
        var seed = Verb.Number("--seed", "Determines all inputs. Default: random.", "SEED", 0UL, ulong.MaxValue);
        var corpus = new Option<string?>("--corpus")
        {
            Description = "A file with the first inputs. Inputs that show new behaviour are added to it.",
            HelpName = "FILE",
        };
        var output = new Option<string?>("--out")
        {
            Description = "The folder for inputs that cause a failure. Default: fuzz-failures.",
            HelpName = "DIR",
        };
        var replay = new Option<string?>("--replay") { Description = "Runs only the inputs in this file.", HelpName = "FILE" };
        var json = Verb.Json();
        var command = new Command(
            "fuzz", "Gives random and mutated input to all code that receives bytes from the network. "
                + "The exit code is 1 if an invariant is broken.")
        {
            seconds, targets, seed, corpus, output, replay, json,
        };
        command.Validators.Add(result =>
        {
            foreach (var unknown in result.GetValue(targets)!.Except(FuzzTargets.All.Select(t => t.Name)))
                result.AddError($"there is no target '{unknown}'; there are {names}");
        });
        command.Runs(json, async (parsed, interrupted) =>
        {
            FuzzTarget[] chosen =
                [.. FuzzTargets.All.Where(t => parsed.GetValue(targets) is [] || parsed.GetValue(targets)!.Contains(t.Name))];
            if (parsed.GetValue(replay) is { } file)
                return Replay(chosen, file, parsed.GetValue(json));
            var run = new FuzzRun(
                parsed.GetValue(seed) ?? (ulong)Random.Shared.Next(),
                parsed.GetValue(seconds) ?? TimeSpan.FromSeconds(60), chosen,
                parsed.GetValue(output) ?? "fuzz-failures");
            return await RunAsync(run with { CorpusFile = parsed.GetValue(corpus) }, parsed.GetValue(json), interrupted);
        });
        return command;
    }

    private static async Task<int> RunAsync(FuzzRun run, bool json, CancellationToken interrupted)
    {
        // Printed first, because an input could end the process, for example by a stack overflow.
        Output.Note($"seed {run.Seed}");
        var result = await ProgressBar.RunAsync(
            !json, "fuzzing, seconds", run.Duration.TotalSeconds, progress => run.RunAsync(progress, interrupted));
        if (json)
            Output.Json(JsonResult.Of(result));
        else
            result.Print();
        return result.Failure is not null ? ExitCode.Failure : result.IsInterrupted ? ExitCode.Interrupted : ExitCode.Success;
    }

    private static int Replay(FuzzTarget[] targets, string file, bool json)
    {
        var stored = Corpus.Read(file);
        if (stored.Select(input => input.Target).Except(FuzzTargets.All.Select(t => t.Name)).FirstOrDefault() is { } unknown)
            throw new CommandException($"--replay {file}: there is no target '{unknown}', so its inputs can't run");
        var inputs = stored.Join(targets, input => input.Target, target => target.Name, (input, target) =>
        {
            var trail = new FuzzTrail();
            var finding = target.Check(input.Bytes, trail);
            if (!json)
                Output.Line($"{target.Name}: {input.Bytes.Length} bytes: {FuzzResult.Text(trail.Outcomes)}");
            if (!json && finding is not null)
                Output.Line($"FAILED: {finding.Invariant}\n{finding.Detail}");
            return new { input.Target, Bytes = input.Bytes.Length, trail.Outcomes, finding?.Invariant, finding?.Detail };
        }).ToList();
        if (inputs.Count == 0)
        {
            throw new CommandException(
                $"--replay {file}: there is no input for {string.Join(", ", targets.Select(t => t.Name))}");
        }
        var hasFailed = inputs.Any(input => input.Invariant is not null);
        if (json)
            Output.Json(JsonResult.Of(new { Status = hasFailed ? "Failed" : "Clean", file, inputs }));
        else if (!hasFailed)
            Output.Line("clean");
        return hasFailed ? ExitCode.Failure : ExitCode.Success;
    }
}
