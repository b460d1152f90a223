using System.Collections.Concurrent;
using System.Text.Json;
using ActorUdp.Cli.Processes;

namespace ActorUdp.Specs.Compatibility;

/// <summary>
/// A process that runs any number of nodes of one version (Program/Nodes.cs). It ends when its stdin does, and so with the
/// process of the specs.
/// </summary>
internal sealed class NodesProcess(Build build)
    : NodeProcess($"the nodes of {build.Version}", Dotnet(Path.Combine(build.Program, Build.ProgramName), "nodes"), isText: true)
{
    private static readonly ConcurrentDictionary<string, Lazy<NodesProcess>> _shared = [];

    private int _commands;

    /// <summary>The version of its nodes.</summary>
    public string Version { get; } = build.Version;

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
        var mark = Mark;
        WriteLine(JsonSerializer.Serialize<string[]>([id, command, node, .. arguments]));
        var line = await LineAsync(line => line.StartsWith($"[\"{id}\",", StringComparison.Ordinal), TimeSpan.FromHours(1), mark);
        var answer = JsonSerializer.Deserialize<string[]>(line)!;
        return answer[1] == "ok" ? answer[2] : throw new NodeException(answer[2]);
    }
}

/// <summary>A member of a cluster, with its name in its process.</summary>
internal sealed record Member(NodesProcess Process, string Name, string Address)
{
    public Task<string> DoAsync(string command, params string[] arguments) => Process.DoAsync(command, Name, arguments);
}

/// <summary>A node couldn't do what it was told. The message says what was missing.</summary>
internal sealed class NodeException(string message) : Exception(message);
