using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;

namespace ActorUdp.Samples.Raft.Run;

/// <summary>The processes of the replicas, and the folder with their data. Disposing kills the processes and deletes the folder.</summary>
internal sealed class StoreCluster : IDisposable
{
    public const int Replicas = 3;

    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(60);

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
    public async Task StartAsync(params int[] replicas)
    {
        await Task.WhenAll(replicas.Select(async replica =>
        {
            var process = Launch(replica);
            await process.WaitAsync(0, e => e.Is("Listening"), _patience, "listens", _cancelled).ConfigureAwait(false);
            await process.WaitAsync(0, e => e.Is("Started"), _patience, "has started", _cancelled).ConfigureAwait(false);
        })).ConfigureAwait(false);
    }

    /// <summary>Starts a replica that needs a snapshot, and kills it when a part of the snapshot arrives.</summary>
    public async Task KillInSnapshotAsync(int replica, int part, TimeSpan limit)
    {
        var process = Launch(replica, "--stop-at-part", $"{part}");
        await process.WaitAsync(0, e => e.Is("InSnapshot"), limit, "receives a snapshot", _cancelled).ConfigureAwait(false);
        Kill(replica);
    }

    /// <summary>Kills the process of a replica with SIGKILL.</summary>
    public void Kill(int replica)
    {
        _processes[replica]!.Dispose();
        _processes[replica] = null;
    }

    /// <summary>Returns the state of the shards, according to a replica.</summary>
    public async Task<ReplicaState> StateAsync(int replica)
    {
        var state = await AskAsync(replica, "state", "State", _patience).ConfigureAwait(false);
        return new ReplicaState(
            [.. state.Items("shards").Select(shard => new ShardState(Array.IndexOf(Addresses, (string?)shard["leader"]), (long)shard["term"]!))],
            [.. state.Items("shards").Select(shard => (bool)shard["fromSnapshot"]!)]);
    }

    /// <summary>Waits until all running replicas agree on the leader of each shard.</summary>
    /// <returns>The shards.</returns>
    public async Task<ShardState[]> SettleAsync()
    {
        var started = Environment.TickCount64;
        while (true)
        {
            var states = await Task.WhenAll(Running.Select(StateAsync)).ConfigureAwait(false);
            if (states.All(s => s.Shards.SequenceEqual(states[0].Shards)) && states[0].Shards.All(s => Running.Contains(s.Leader)))
                return states[0].Shards;
            if (Environment.TickCount64 - started > _patience.TotalMilliseconds)
                throw new NodeProcessException("the replicas did not agree on the leaders of all shards within a minute");
            await Task.Delay(200, _cancelled).ConfigureAwait(false);
        }
    }

    /// <summary>Runs a command in the process of a replica, and waits until it is done.</summary>
    public async Task DoAsync(int replica, string command, TimeSpan limit, params (string Key, JsonNode Value)[] arguments) =>
        _ = await AskAsync(replica, command, "Done", limit, arguments).ConfigureAwait(false);

    public void Dispose()
    {
        foreach (var process in _processes)
            process?.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static string[] FreeAddresses()
    {
        // All sockets stay open until the last one is bound, so that the ports differ. UDP and TCP use the same port numbers.
        Socket[] sockets = [.. Enumerable.Range(0, Replicas).Select(_ => new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp))];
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

    private async Task<ProcessEvent> AskAsync(int replica, string command, string answer, TimeSpan limit, params (string Key, JsonNode Value)[] arguments)
    {
        var process = _processes[replica]!;
        var mark = process.Mark;
        process.Do(command, arguments);
        var happened = await process.WaitAsync(
            mark, e => e.Is(answer) || e.Is("Failed"), limit, $"has done '{command}'", _cancelled).ConfigureAwait(false);
        return happened.Is(answer) ? happened : throw new NodeProcessException($"{process.Name}: {happened.Text("text")}");
    }
}
