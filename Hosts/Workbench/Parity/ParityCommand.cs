using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using ActorUdp.Workbench.Parity.Scenarios;

namespace ActorUdp.Workbench.Parity;

/// <summary><c>actorudp parity</c>: the same random scenarios over ActorUdp and over DotNetty.</summary>
internal static class ParityCommand
{
    private const double DefaultMinutes = 20;
    private const double MaximumMinutes = 7 * 24 * 60;

    public static Command Create()
    {
        var minutes = Verb.Number(
            "--minutes",
            $"How long to begin random scenarios; default: {DefaultMinutes}. With given seeds, a limit: those that haven't "
                + "finished by then have failed.", "N", 0.01, MaximumMinutes, "-m");
        var seeds = new Option<int[]>("--seeds")
        {
            Description = "The seeds, for example 1-50,77. Default: random ones.",
            HelpName = "LIST",
            CustomParser = ParseSeeds,
        };
        var seed = Verb.Number("--seed", "Runs only this seed, and prints the scenario with all outcomes.", "N", 0, int.MaxValue);
        var isFixed = new Option<bool>("--fixed") { Description = "Runs seeds that have always passed." };
        var secret = new Option<bool>("--secret")
        {
            Description = "Gives ActorUdp's nodes a secret, and so their own TCP transport. With odd seeds, they only use TCP.",
        };
        var events = new Option<bool>("--events")
        {
            Description = "Draws other scenarios, which compare the tables of peers that programs keep from Akka's events.",
        };
        var jobs = Verb.Number(
            "--jobs", "The number of scenarios that run at the same time. Default: the number of processors.", "N", 1, 100, "-j");
        var json = Verb.Json();
        var command = new Command(
            "parity",
            "Runs the same random scenarios over ActorUdp and over DotNetty, Akka's TCP transport, "
                + "and compares what programs see. "
                + "The exit code is 1 if ActorUdp differs repeatedly, and DotNetty always does the same, "
                + "or if a scenario doesn't finish. "
                + "`parity --simulated --help` explains the comparison in virtual time.")
        {
            minutes, seeds, seed, isFixed, secret, events, jobs, json,
        };
        command.Runs(json, (parsed, interrupted) =>
        {
            var list = SeedsOf(parsed);
            var limit = parsed.GetValue(minutes) ?? (list is null ? DefaultMinutes : null);
            var run = new ParityRun(
                parsed.GetValue(jobs) ?? Environment.ProcessorCount, prints: parsed.GetValue(seed) is not null,
                interrupted, parsed.GetValue(secret))
            {
                ScenarioOf = parsed.GetValue(events) ? EventsDraw.Draw : ScenarioDraw.Draw,
            };
            return run.RunAsync(list, limit is { } some ? TimeSpan.FromMinutes(some) : null, parsed.GetValue(json));
        });
        return command;
    }

    /// <summary>Returns the seeds to run. Null: random ones.</summary>
    internal static int[]? SeedsOf(ParseResult parsed) =>
        parsed.GetValue<int?>("--seed") is { } only ? [only]
        : parsed.GetValue<bool>("--fixed") ? FixedSeeds.All
        : parsed.GetValue<int[]>("--seeds") is { Length: > 0 } some ? some
        : null;

    private static int[]? ParseSeeds(ArgumentResult result)
    {
        var seeds = new List<int>();
        foreach (var part in result.Tokens[0].Value.Split(','))
        {
            var ends = part.Split('-');
            if (ends.Length > 2
                || !int.TryParse(ends[0], NumberStyles.None, CultureInfo.InvariantCulture, out var first)
                || !int.TryParse(ends[^1], NumberStyles.None, CultureInfo.InvariantCulture, out var last)
                || last < first)
            {
                result.AddError($"invalid value '{part}' for --seeds; examples: 7, 1-50, 1-50,77");
                return null;
            }
            seeds.AddRange(Enumerable.Range(first, last - first + 1));
        }
        return [.. seeds];
    }
}
