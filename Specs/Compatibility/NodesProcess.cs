using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;

namespace ActorUdp.Specs.Compatibility;

/// <summary>
/// A process that runs any number of nodes of one version (Program/Nodes.cs). It ends when its stdin does, and so with the process of
/// the specs.
/// </summary>
internal sealed class NodesProcess : IAsyncDisposable
{
    private const int ErrorsKept = 30;

    private static readonly ConcurrentDictionary<string, Lazy<NodesProcess>> _shared = [];

    private readonly Process _process;
    private readonly ConcurrentDictionary<string, TaskCompletionSource<string>> _answers = [];
    private readonly ConcurrentQueue<string> _errors = [];
    private int _commands;

    public NodesProcess(Build build)
    {
        Version = build.Version;
        var start = new ProcessStartInfo("dotnet", [Path.Combine(build.Program, Build.ProgramName), "nodes"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        _process = Process.Start(start)!;
        _ = ReadErrorsAsync();
        _ = ReadAnswersAsync();
    }

    /// <summary>The version of its nodes.</summary>
    public string Version { get; }

    /// <summary>Returns the process that all specs share. To start one costs more than most of what they do with it.</summary>
    public static NodesProcess Of(Build build) => _shared.GetOrAdd(build.Program, _ => new(() => new NodesProcess(build))).Value;

    /// <summary>Runs a command of Program/Nodes.cs.</summary>
    /// <param name="command">The command.</param>
    /// <param name="node">The name of the node.</param>
    /// <param name="arguments">The arguments.</param>
    /// <returns>The answer.</returns>
    /// <exception cref="NodeException">The program reports a failure.</exception>
    public async Task<string> DoAsync(string command, string node, params string[] arguments)
    {
        var id = $"{Interlocked.Increment(ref _commands)}";
        var answer = _answers[id] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        var line = JsonSerializer.Serialize<string[]>([id, command, node, .. arguments]);
        lock (_process)
        {
            _process.StandardInput.WriteLine(line);
            _process.StandardInput.Flush();
        }
        return await answer.Task;
    }

    /// <summary>Ends the process with SIGKILL.</summary>
    public Task KillAsync()
    {
        _process.Kill();
        return _process.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process.Dispose();
    }

    private async Task ReadAnswersAsync()
    {
        while (await _process.StandardOutput.ReadLineAsync() is { } line)
        {
            if (JsonSerializer.Deserialize<string[]>(line) is [{ } id, { } result, { } text] && _answers.TryRemove(id, out var answer))
            {
                if (result == "ok")
                    answer.SetResult(text);
                else
                    answer.SetException(new NodeException(text));
            }
        }
        foreach (var answer in _answers.Values)
            answer.TrySetException(new NodeException($"the process of {Version} has ended: {string.Join('\n', _errors)}"));
    }

    private async Task ReadErrorsAsync()
    {
        while (await _process.StandardError.ReadLineAsync() is { } line)
        {
            _errors.Enqueue(line);
            if (_errors.Count > ErrorsKept)
                _errors.TryDequeue(out _);
        }
    }
}

/// <summary>A member of a cluster, with its name in its process.</summary>
internal sealed record Member(NodesProcess Process, string Name, string Address)
{
    public Task<string> DoAsync(string command, params string[] arguments) => Process.DoAsync(command, Name, arguments);
}

/// <summary>A node couldn't do what it was told. The message says what was missing.</summary>
internal sealed class NodeException(string message) : Exception(message);
