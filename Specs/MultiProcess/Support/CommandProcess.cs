using System.Text.RegularExpressions;
using ActorUdp.Harness;
using ActorUdp.Workbench;

namespace ActorUdp.Specs.MultiProcess.Support;

/// <summary>A process of the command <c>actorudp</c>. Disposing ends it.</summary>
public sealed partial class CommandProcess(string[] arguments) : ChildProcess(Dotnet(Program(arguments[0]), arguments))
{
    /// <summary>Waits for the first standard output.</summary>
    public Task HasOutput => StandardOutput.Begun().WaitAsync(Patience);

    public static CommandProcess Run(params string[] arguments) => new(arguments);

    /// <summary>Starts a node, and waits until it listens.</summary>
    public static async Task<(CommandProcess Process, string Address)> Node(params string[] arguments)
    {
        var listens = arguments.Contains("--listen");
        var node = new CommandProcess(["node", .. listens ? [] : new[] { "--listen", "127.0.0.1:0" }, .. arguments]);
        var line = await node.Line(l => l.Contains("listening on", StringComparison.Ordinal));
        return (node, Listening().Match(line).Groups[1].Value);
    }

    /// <summary>Waits for a line on standard error, which may also be an earlier one.</summary>
    public Task<string> Line(Func<string, bool> wanted) => First(StandardError.Lines().Where(wanted));

    /// <summary>The program that has a verb, as the repository's script <c>actorudp</c> chooses it.</summary>
    private static string Program(string verb) =>
        WorkbenchVerbs.Create().Any(command => command.Name == verb) ? "ActorUdp.Workbench.dll" : "ActorUdp.Cli.dll";

    [GeneratedRegex(@"listening on (?:udp://)?(\S+)")]
    private static partial Regex Listening();
}
