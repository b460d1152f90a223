using CliWrap;
using CliWrap.Buffered;

namespace ActorUdp.Harness;

/// <summary>A tool has failed. The message contains the call and its standard error.</summary>
public sealed class ToolException(string message) : IOException(message);

/// <summary>A call of a system tool. The calling thread starts it, so it has the network namespace of that thread.</summary>
/// <param name="Program">A program on the PATH.</param>
/// <param name="Arguments">Its arguments. No shell interprets them.</param>
public sealed record ToolCall(string Program, params string[] Arguments)
{
    /// <summary>Returns the file of a program on the PATH, or null.</summary>
    public static string? Find(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "")
        .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
        .Select(folder => Path.Combine(folder, program))
        .FirstOrDefault(File.Exists);

    /// <summary>The same call inside a network namespace.</summary>
    public ToolCall In(string networkNamespace) => new("ip", ["netns", "exec", networkNamespace, Program, .. Arguments]);

    public override string ToString() => string.Join(' ', [Program, .. Arguments]);

    /// <summary>Runs it to its end, and returns its standard output.</summary>
    /// <exception cref="ToolException">It failed.</exception>
    public string Run()
    {
        (var exitCode, var output, var errors) = TryRun();
        return exitCode == 0 ? output : throw new ToolException($"`{this}` failed: {errors.Trim()}");
    }

    public BufferedCommandResult TryRun() => TryRunAsync().GetAwaiter().GetResult();

    public Task<BufferedCommandResult> TryRunAsync(CancellationToken cancelled = default) => new Command(Program)
        .WithArguments(Arguments).WithValidation(CommandResultValidation.None).ExecuteBufferedAsync(cancelled);
}
