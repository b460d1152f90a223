using System.CommandLine;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Checks;
using ActorUdp.Cli.Console;
using ActorUdp.Configuration;

namespace ActorUdp.Cli.Commands;

/// <summary><c>actorudp check</c>: checks configuration files.</summary>
internal static class CheckCommand
{
    public static Command Create()
    {
        var files = new Argument<string[]>("FILE")
        {
            Description =
                "A file with settings of ActorUdp and Akka: HOCON, appsettings.json or App.config. - is standard input.",
            Arity = ArgumentArity.OneOrMore,
        };
        var json = Verb.Json();
        var command = new Command(
            "check",
            "Checks configuration files: whether a node starts with them, misspelt keys, certificates, "
                + "and limits of this machine. "
                + "For this, it starts a node that only this machine can reach, and that connects to no other.")
        {
            files, json,
        };
        command.Runs(json, parsed => Run(parsed.GetValue(files)!, parsed.GetValue(json)));
        return command;
    }

    /// <summary>The lines that are printed for a file.</summary>
    public static IEnumerable<string> Describe(string file, IReadOnlyList<ConfigurationProblem> problems, bool isOneOfSeveral)
    {
        foreach (var problem in problems)
            yield return $"{problem.Severity.ToString().ToLowerInvariant()}: {Human.Clean(problem.ToString())}";
        var isUnverified = problems.Any(
            problem => problem is { Kind: ProblemKind.Unverified, Severity: ProblemSeverity.Warning });
        if (!problems.Any(IsMistake))
            yield return $"{file}: {(isUnverified ? "works unless a warning applies" : "no mistakes found")}";
        else if (isOneOfSeveral)
            yield return $"{file}: has mistakes";
    }

    // Limits of this machine, and settings that depend on the program, aren't mistakes in the file.
    private static bool IsMistake(ConfigurationProblem problem) =>
        problem.Kind is not (ProblemKind.MachineLimit or ProblemKind.Unverified);

    private static int Run(string[] files, bool json)
    {
        List<JsonObject> results = [];
        var isFaulty = false;
        foreach (var file in files)
        {
            var problems = FileCheck.Run(file);
            var hasMistake = problems.Any(IsMistake);
            isFaulty |= hasMistake;
            if (json)
            {
                results.Add(new JsonObject
                {
                    ["status"] = hasMistake ? "Failed" : "Ok",
                    ["file"] = file,
                    ["problems"] = new JsonArray([.. problems.Select(ToJson)]),
                });
                continue;
            }
            foreach (var line in Describe(file, problems, isOneOfSeveral: files.Length > 1))
                Output.Line(line);
        }
        if (json)
        {
            Output.Json(
                results is [var single]
                    ? single
                    : new JsonObject { ["status"] = isFaulty ? "Failed" : "Ok", ["files"] = new JsonArray([.. results]) });
        }
        return isFaulty ? ExitCode.Failure : ExitCode.Success;
    }

    private static JsonObject ToJson(ConfigurationProblem problem) => new()
    {
        ["severity"] = problem.Severity.ToString(),
        ["kind"] = problem.Kind.ToString(),
        ["key"] = problem.Key,
        ["value"] = problem.Value,
        ["message"] = problem.Message,
    };
}
