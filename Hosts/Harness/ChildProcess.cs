using System.Diagnostics;
using CliWrap;

namespace ActorUdp.Harness;

/// <summary>A process of a spec, with any text or bytes as input and output. Disposing kills it and its children.</summary>
public class ChildProcess : IAsyncDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    private readonly Process _process;

    public ChildProcess(ProcessStartInfo start)
    {
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;

        // Killed processes don't delete the pipes for the diagnostics of the runtime.
        start.Environment.TryAdd("DOTNET_EnableDiagnostics", "0");
        _process = Process.Start(start)!;
        StandardOutput = new Transcript(_process.StandardOutput.BaseStream);
        StandardError = new Transcript(_process.StandardError.BaseStream);
    }

    public int Id => _process.Id;

    public bool HasEnded => _process.HasExited;

    public Transcript StandardOutput { get; }

    public Transcript StandardError { get; }

    /// <summary>The standard error so far.</summary>
    public string Errors => StandardError.ToString();

    /// <summary>The memory of the process, in bytes.</summary>
    public long ResidentBytes
    {
        get
        {
            _process.Refresh();
            return _process.WorkingSet64;
        }
    }

    /// <summary>Describes how to start an assembly. Its path is absolute, or relative to the folder of this program.</summary>
    public static ProcessStartInfo Dotnet(string assembly, params string[] arguments) => new(
        Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet",
        [Path.Combine(AppContext.BaseDirectory, assembly), .. arguments]);

    /// <summary>Waits for the first of some lines of this process.</summary>
    public async Task<string> First(IAsyncEnumerable<string> lines) =>
        await lines.FirstOrDefaultAsync().AsTask().WaitAsync(Patience)
        ?? throw new InvalidOperationException($"The process has ended without that line: {Errors}{StandardOutput}");

    /// <summary>Writes a line to standard input. Thread-safe.</summary>
    public void WriteLine(string line)
    {
        lock (_process)
            _process.StandardInput.WriteLine(line);
    }

    /// <summary>Writes to standard input. Does nothing if the process has ended.</summary>
    public async Task Write(byte[] bytes)
    {
        try
        {
            await _process.StandardInput.BaseStream.WriteAsync(bytes);
            await _process.StandardInput.BaseStream.FlushAsync();
        }
        catch (IOException)
        {
            // The process has ended. The spec checks its exit code.
        }
    }

    public void CloseInput()
    {
        try
        {
            _process.StandardInput.Close();
        }
        catch (IOException)
        {
            // As above.
        }
    }

    /// <summary>Waits for the end.</summary>
    /// <param name="limit">The time limit. Null: <see cref="Patience"/>.</param>
    /// <returns>Exit code and standard output.</returns>
    public async Task<(int ExitCode, byte[] Output)> End(TimeSpan? limit = null)
    {
        await _process.WaitForExitAsync().WaitAsync(limit ?? Patience);
        await Task.WhenAll(StandardOutput.Ended, StandardError.Ended);
        return (_process.ExitCode, StandardOutput.Bytes.ToArray());
    }

    /// <summary>SIGTERM: ends the process as Ctrl-C does.</summary>
    public async Task<(int ExitCode, byte[] Output)> Stop(TimeSpan? limit = null)
    {
        await Signal("-TERM");
        return await End(limit);
    }

    /// <summary>SIGSTOP: suspends the process.</summary>
    public Task Pause() => Signal("-STOP");

    /// <summary>SIGKILL.</summary>
    public async Task Kill()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (!HasEnded)
            _process.Kill(entireProcessTree: true);
        await End();
        _process.Dispose();
        GC.SuppressFinalize(this);
    }

    private Task Signal(string signal) =>
        new Command("kill").WithArguments([signal, $"{Id}"]).WithValidation(CommandResultValidation.None).ExecuteAsync().Task;
}
