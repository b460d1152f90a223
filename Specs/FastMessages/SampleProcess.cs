using System.Diagnostics;
using System.Text;

namespace ActorUdp.Specs.FastMessages;

/// <summary>A process of <see cref="SampleProgram"/>. Disposing kills it.</summary>
internal sealed class SampleProcess : IAsyncDisposable
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private readonly Process _process;
    private readonly StringBuilder _output = new();

    private SampleProcess(Process process) => _process = process;

    /// <summary>All lines that the process has written, and that were read.</summary>
    public string Output => _output.ToString();

    /// <param name="timeZone">The time zone of the process.</param>
    /// <param name="arguments">For the program.</param>
    public static SampleProcess Start(string timeZone, params string[] arguments)
    {
        var start = new ProcessStartInfo(
            Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet", [typeof(SampleProgram).Assembly.Location, .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        start.Environment["TZ"] = timeZone;

        // The process compiles code for each of several hundred types, and runs it only a few times.
        start.Environment["DOTNET_JITMinOpts"] = "1";

        // Killed processes don't delete the pipes for the diagnostics of the runtime.
        start.Environment.TryAdd("DOTNET_EnableDiagnostics", "0");
        return new SampleProcess(Process.Start(start)!);
    }

    /// <summary>Waits for the next line that starts with a text.</summary>
    /// <returns>The rest of the line.</returns>
    public async Task<string> ReadAsync(string start)
    {
        using var timeout = new CancellationTokenSource(_timeout);
        while (await _process.StandardOutput.ReadLineAsync(timeout.Token) is { } line)
        {
            _output.AppendLine(line);
            if (line.StartsWith(start, StringComparison.Ordinal))
                return line[start.Length..];
        }
        throw new InvalidOperationException($"The process has ended without the line '{start}': {Output}");
    }

    public void Write(string line) => _process.StandardInput.WriteLine(line);

    /// <summary>Ends the process in an orderly way.</summary>
    /// <returns>Everything that it has written.</returns>
    public async Task<string> EndAsync()
    {
        _process.StandardInput.Close();
        using var timeout = new CancellationTokenSource(_timeout);
        _output.Append(await _process.StandardOutput.ReadToEndAsync(timeout.Token));
        return Output;
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }
}
