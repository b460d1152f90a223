using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;
using ActorUdp.Samples.Raft.Node;

namespace ActorUdp.Samples.Raft.Run;

/// <summary>
/// The processes of the replicas, and the folder with their data. Disposing kills the processes and deletes the folder.
/// </summary>
internal sealed class StoreCluster : IDisposable
{
    public const int Replicas = 3;

    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan _longPatience = TimeSpan.FromMinutes(5);

    private readonly string _folder = Directory.CreateTempSubdirectory("actorudp-raft-").FullName;
    private readonly NodeProcess?[] _processes = new NodeProcess?[Replicas];
    private readonly bool _isGrpc;
    private readonly CancellationToken _cancelled;

    public StoreCluster(bool isGrpc, CancellationToken cancelled)
    {
        _isGrpc = isGrpc;
        _cancelled = cancelled;
        Addresses = FreeAddresses();
    }

    public string[] Addresses { get; }

    /// <summary>The numbers of the running replicas.</summary>
    public int[] Running => [.. Enumerable.Range(0, Replicas).Where(i => _processes[i] is not null)];

    /// <summary>Starts replicas and waits until they take part in all shards.</summary>
    public Task StartAsync(params int[] replicas) => Task.WhenAll(replicas.Select(replica =>
        Launch(replica).WaitAsync(0, e => e.Is("Started"), 2 * _timeLimit, "has started", _cancelled)));

    /// <summary>Starts a replica that needs a snapshot, and kills it when that has begun.</summary>
    public async Task KillInSnapshotAsync(int replica)
    {
        var process = Launch(replica, "--stop-in-snapshot");
        await process.WaitAsync(0, e => e.Is("InSnapshot"), _longPatience, "receives a snapshot", _cancelled);
        Kill(replica);
    }

    public Task WhenInstalledAsync(int replica, int shard) =>
        _processes[replica]!.WaitAsync(0, e => Is(e, "Installed", shard), _longPatience, "has installed a snapshot", _cancelled);

    /// <summary>Kills the process of a replica with SIGKILL.</summary>
    public void Kill(int replica)
    {
        _processes[replica]!.Dispose();
        _processes[replica] = null;
    }

    /// <summary>Waits until all running replicas agree on the leader of each shard.</summary>
    /// <returns>The shards.</returns>
    public async Task<ShardState[]> SettleAsync()
    {
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            var running = Running.Select(replica => (Process: _processes[replica]!, _processes[replica]!.Mark)).ToArray();
            var views = Array.ConvertAll(running, replica => ShardsOf(replica.Process));
            if (views.All(view => view.SequenceEqual(views[0])) && views[0].All(shard => Running.Contains(shard.Leader)))
                return views[0];
            var left = _timeLimit - Stopwatch.GetElapsedTime(started);
            await await Task.WhenAny(running.Select(replica =>
                replica.Process.WaitAsync(replica.Mark, e => e.Is("Leader"), left, "agrees on all leaders", _cancelled)));
        }
    }

    /// <summary>Runs a command in the process of a replica, and waits until it is done.</summary>
    public Task DoAsync(int replica, string command, params (string Key, JsonNode Value)[] arguments) =>
        _processes[replica]!.AskAsync(command, _longPatience, _cancelled, arguments);

    public void Dispose()
    {
        foreach (var process in _processes)
            process?.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static bool Is(ProcessEvent happened, string name, int shard) =>
        happened.Is(name) && happened.Number("shard") == shard;

    private static string[] FreeAddresses()
    {
        // All sockets stay open until the last one is bound, so that the ports differ. UDP and TCP use the same port numbers.
        Socket[] sockets = [.. Enumerable.Range(0, Replicas).Select(_ =>
            new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp))];
        try
        {
            foreach (var socket in sockets)
                socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
            return [.. sockets.Select(socket => socket.LocalEndPoint!.ToString()!)];
        }
        finally
        {
            foreach (var socket in sockets)
                socket.Dispose();
        }
    }

    private NodeProcess Launch(int replica, params string[] options)
    {
        string[] arguments =
        [
            "raft-node", "--index", $"{replica}", "--folder", Path.Combine(_folder, $"node-{replica + 1}"),
            "--grpc", _isGrpc ? "true" : "false", .. options, "--address", .. Addresses,
        ];
        return _processes[replica] = NodeProcess.Start($"node {replica + 1}", NodeProcess.ProgramOf<StoreCluster>(arguments));
    }

    private ShardState[] ShardsOf(NodeProcess process) =>
    [
        .. Enumerable.Range(1, StoreNode.Shards).Select(shard => process.Events(e => Is(e, "Leader", shard)) is [.., var last]
            ? new ShardState(Array.IndexOf(Addresses, last.Text("leader")), last.Number("term"))
            : new ShardState(Leader: -1, Term: 0)),
    ];
}

/// <param name="Leader">The number of the leading replica. -1 if it is unknown.</param>
/// <param name="Term">The number of the term. Each election begins a new one.</param>
internal sealed record ShardState(int Leader, long Term);
