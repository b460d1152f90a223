using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using ActorUdp.Cli.Console;

namespace ActorUdp.Cli.Commands;

/// <summary>The command line of the tool, the workbench and the samples.</summary>
internal static class CommandRoot
{
    /// <summary>The name of the command that starts any of these programs.</summary>
    private const string Name = "actorudp";

    /// <summary>How long a verb may still run after Ctrl-C or SIGTERM, for example to deliver its queued messages.</summary>
    private static readonly TimeSpan _cleanUpLimit = TimeSpan.FromMinutes(1);

    /// <summary>Runs the verb that the arguments name.</summary>
    /// <param name="args">The arguments.</param>
    /// <param name="description">The first line of <c>--help</c>.</param>
    /// <param name="verbs">The verbs of this program.</param>
    public static async Task<int> RunAsync(string[] args, string description, Command[] verbs)
    {
        // A RootCommand would show the name of the assembly instead.
        var root = new Command(Name, description) { new HelpOption(), new VersionOption() };
        foreach (var verb in verbs)
            root.Add(verb);
        ParseResult parsed;
        try
        {
            parsed = root.Parse(args);
        }
        catch (InvalidOperationException e)
        {
            // Thrown if a validator reads a value that isn't a number.
            Output.Error(WithoutType(e.Message));
            return ExitCode.Usage;
        }
        if (parsed.Action is ParseErrorAction)
            return ReportErrors(parsed);
        return await InvokeAsync(parsed).ConfigureAwait(false);
    }

    /// <summary>Runs a program without arguments like a verb.</summary>
    public static Task<int> RunAsync(Func<CancellationToken, Task<int>> program)
    {
        var command = new Command(Name);
        command.Runs(json: null, (_, interrupted) => program(interrupted));
        return InvokeAsync(command.Parse([]));
    }

    // Verb handles exceptions.
    private static Task<int> InvokeAsync(ParseResult parsed) => parsed.InvokeAsync(
        new InvocationConfiguration { ProcessTerminationTimeout = _cleanUpLimit, EnableDefaultExceptionHandler = false });

    private static int ReportErrors(ParseResult parsed)
    {
        if (parsed.Tokens.Count == 0)
        {
            parsed.InvocationConfiguration.Output = System.Console.Error;
            _ = parsed.RootCommandResult.Command.Parse(["--help"]).Invoke(parsed.InvocationConfiguration);
            return ExitCode.Usage;
        }
        foreach (var message in parsed.Errors.Select(e => WithoutType(e.Message)).Distinct())
            Output.Error(message);
        Output.Note($"Run `{PathOf(parsed.CommandResult)} --help` for usage.");
        return ExitCode.Usage;
    }

    /// <summary>Returns the names of a command and its parents, such as <c>actorudp bench latency</c>.</summary>
    private static string PathOf(CommandResult command) =>
        command.Parent is CommandResult parent ? $"{PathOf(parent)} {command.Command.Name}" : command.Command.Name;

    /// <summary>Removes the name of a .NET type from the end of a message.</summary>
    private static string WithoutType(string message) => message.Split(" as expected type")[0];
}
