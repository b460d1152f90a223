using System.Diagnostics;
using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Lab.Topology;

/// <summary>A call of a system tool.</summary>
/// <param name="Program">A program on the PATH.</param>
/// <param name="Arguments">Its arguments. No shell interprets them.</param>
internal sealed record LabTool(string Program, params string[] Arguments)
{
    /// <summary>The same call inside a network namespace.</summary>
    public LabTool In(string networkNamespace) => new("ip", ["netns", "exec", networkNamespace, Program, .. Arguments]);

    public override string ToString() => string.Join(' ', [Program, .. Arguments]);

    /// <summary>Runs it to its end.</summary>
    /// <exception cref="CommandException">It failed. The message contains its output.</exception>
    public void Run() => _ = Read();

    /// <summary>Runs it to its end, and returns its standard output.</summary>
    /// <exception cref="CommandException">It failed. The message contains its output.</exception>
    public string Read()
    {
        (var exitCode, var output, var errors) = TryRun();
        return exitCode == 0 ? output : throw new CommandException($"`{this}` failed: {errors.Trim()}");
    }

    /// <returns>Exit code, standard output and standard error.</returns>
    public (int ExitCode, string Output, string Errors) TryRun()
    {
        using var process = Process.Start(
            new ProcessStartInfo(Program, Arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        var errors = process.StandardError.ReadToEndAsync();
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return (process.ExitCode, output, errors.GetAwaiter().GetResult());
    }
}
