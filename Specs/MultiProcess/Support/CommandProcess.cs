using System.Text.RegularExpressions;
using ActorUdp.Cli.Processes;
using ActorUdp.Workbench;

namespace ActorUdp.Specs.MultiProcess.Support;

/// <summary>A process of the command <c>actorudp</c>. Its events are the lines of stderr. Disposing ends it.</summary>
internal sealed partial class CommandProcess : NodeProcess, IAsyncDisposable
{
    public static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(120);

    private readonly MemoryStream _output;

    private CommandProcess(string[] arguments, MemoryStream output)
        : base(arguments[0], Dotnet(Program(arguments[0]), arguments), isText: true, output: output) => _output = output;

    /// <summary>Waits for the first standard output.</summary>
    public Task HasOutput => Eventually.Holds(() => _output.Length > 0, () => $"{Name} has no output: {Errors}");

    public static CommandProcess Run(params string[] arguments) => new(arguments, new MemoryStream());

    /// <summary>Starts a node, and waits until it listens.</summary>
    public static async Task<(CommandProcess Process, string Address)> Node(params string[] arguments)
    {
        var listens = arguments.Contains("--listen");
        var node = Run(["node", .. listens ? [] : new[] { "--listen", "127.0.0.1:0" }, .. arguments]);
        var line = await node.Line(l => l.Contains("listening on", StringComparison.Ordinal));
        return (node, Listening().Match(line).Groups[1].Value);
    }

    /// <summary>Waits for a line on standard error, which may also be an earlier one.</summary>
    public Task<string> Line(Func<string, bool> wanted) => LineAsync(wanted, TimeLimit);

    /// <summary>Writes to standard input. Does nothing if the process has ended: the spec checks its exit code.</summary>
    public async Task Write(byte[] bytes) => await Task.Run(async () =>
    {
        await Input.WriteAsync(bytes);
        await Input.FlushAsync();
    }).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    public void CloseInput() => Input.Close();

    public async Task<(int ExitCode, byte[] Output)> End(TimeSpan? limit = null) =>
        (await WaitForExitAsync(limit ?? TimeLimit), _output.ToArray());

    /// <summary>Ends the process as Ctrl-C does.</summary>
    public Task<(int ExitCode, byte[] Output)> Stop()
    {
        if (!HasEnded)
            Terminate();
        return End();
    }

    public async ValueTask DisposeAsync()
    {
        Kill(withChildren: true);
        await End();
        Dispose();
    }

    /// <summary>The program that has a verb, as the repository's script <c>actorudp</c> chooses it.</summary>
    private static string Program(string verb) =>
        WorkbenchVerbs.Create().Any(command => command.Name == verb) ? "ActorUdp.Workbench.dll" : "ActorUdp.Cli.dll";

    [GeneratedRegex(@"listening on (?:udp://)?(\S+)")]
    private static partial Regex Listening();
}
