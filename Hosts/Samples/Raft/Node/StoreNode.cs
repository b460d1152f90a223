using System.Globalization;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Node;
using ActorUdp.Cli.Processes;
using ActorUdp.Samples.Raft.Transport;
using Kahuna;
using Kahuna.Server.Communication.Internode;
using Kahuna.Server.Configuration;
using Kommander;
using Kommander.Communication.Grpc;
using Kommander.Data;
using Kommander.Discovery;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;

namespace ActorUdp.Samples.Raft.Node;

/// <summary>The process of one replica. It obeys <see cref="ProcessCommands"/>, and reports what happens as events.</summary>
internal static class StoreNode
{
    public const int Shards = 8;

    /// <summary>The name of a key.</summary>
    /// <remarks>
    /// All names have the same length, because of an error in Kahuna 1.14.9. Its snapshots have pages of 256 keys, and miss keys
    /// whose name is the beginning of the last name of a page: "key-6" is lost after "key-60".
    /// </remarks>
    public static string KeyOf(string prefix, int number) => string.Create(CultureInfo.InvariantCulture, $"{prefix}-{number:D6}");

    /// <summary>Runs until stdin ends.</summary>
    /// <param name="addresses">The addresses of all replicas.</param>
    /// <param name="index">The index of this replica.</param>
    /// <param name="folder">The folder for the data.</param>
    /// <param name="isGrpc">Whether the replicas use the engine's own transport. Clients always use ActorUdp.</param>
    /// <param name="stopsInSnapshot">Whether the process reports the beginning of a snapshot, and waits to be killed.</param>
    public static async Task RunAsync(string[] addresses, int index, string folder, bool isGrpc, bool stopsInSnapshot)
    {
        var address = PeerAddress.Parse(addresses[index]);

        // The process that started this one shows the last lines if it fails.
        using var loggers = LoggerFactory.Create(log => log
            .SetMinimumLevel(LogLevel.Warning)
            .AddSimpleConsole(line => line.SingleLine = true)
            .Services.Configure<ConsoleLoggerOptions>(console => console.LogToStandardErrorThreshold = LogLevel.Trace));
        var calls = new PeerCalls();
        Action? stop = stopsInSnapshot ? () => Tell("InSnapshot") : null;
        var raftTransport = new UdpRaft(calls, addresses, index) { StopInSnapshot = stop };
        var configuration = new KahunaConfiguration { InterNodeGrpcScheme = GrpcServer.Scheme };
        var security = new RaftTransportSecurityOptions { RequireTls = false };
        var grpcLog = loggers.CreateLogger<GrpcInterNodeCommunication>();
        await using var node = new EmbeddedKahunaNode(
            Options(address, index, folder, security),
            isGrpc ? new GrpcInterNodeCommunication(configuration, security, grpcLog) : UdpStore.Create(calls),
            isGrpc ? new GrpcCommunication() : raftTransport,
            new StaticDiscovery([.. addresses.Where((_, i) => i != index).Select(peer => new RaftNode(peer))]),
            loggers);
        node.Raft.Configuration.GrpcScheme = GrpcServer.Scheme;
        StoreService.Start(calls, node.Kahuna);
        var options = new HostOptions
        {
            DefaultName = $"node-{index + 1}",
            Listen = address,

            // gRPC uses the TCP port.
            Settings = isGrpc ? "actor-udp.path = udp\n" : "",
        };
        var snapshotFolder = Path.Combine(folder, "snapshots");
        await using var host = await HostSystem.StartAsync(options, system =>
        {
            if (isGrpc)
                calls.Open(system);
            else
                raftTransport.Open(system, (RaftManager)node.Raft, snapshotFolder, loggers.CreateLogger<IRaft>());
        });
        if (isGrpc)
            _ = await GrpcServer.StartAsync(address.Port, node, configuration);
        using var snapshots = InstalledSnapshots.Listen(shard => Tell("Installed", shard));

        // Before the store adds its own handler, because the engine only awaits the last one.
        node.Raft.OnLeaderChanged += (shard, leader) =>
        {
            var term = node.Raft.GetPartitionTerm(shard);
            ProcessCommands.Tell(new() { ["event"] = "Leader", ["shard"] = shard, ["leader"] = leader, ["term"] = term });
            return Task.FromResult(true);
        };

        var started = StartAsync(node);
        await new ProcessCommands()
            .On("fill", command => Filled(command).WriteAsync())
            .On("verify", command => Filled(command).VerifyAsync())
            .On("shorten", command => ShortenLogAsync(node, (int)command["shard"]!))
            .On("transfer", command => TransferAsync(node.Raft, (int)command["shard"]!, (string)command["to"]!))
            .RunAsync();

        // A regular shutdown of the store would take long. Its data is as safe as after a crash.
        Environment.Exit(started.IsFaulted ? 1 : 0);

        FilledShard Filled(JsonObject command) => new(node, (int)command["shard"]!, (long)command["bytes"]!);
    }

    private static async Task TransferAsync(IRaft raft, int shard, string to)
    {
        var status = await raft.TransferLeadershipAsync(shard, to);
        if (status != RaftOperationStatus.Success)
            throw new InvalidOperationException($"shard {shard} was not handed over: {status}");
    }

    /// <summary>
    /// Removes the log of a shard that this node leads, up to the last entry that the store has saved. The engine does the same
    /// when the log is long enough. Replicas that were stopped meanwhile then need a snapshot.
    /// </summary>
    private static async Task ShortenLogAsync(EmbeddedKahunaNode node, int shard)
    {
        var saved = node.Raft.GetCommitIndex(shard);
        await node.FlushAsync();
        var checkpoint = await node.Raft.ReplicateCheckpoint(shard);
        if (!checkpoint.Success)
            throw new InvalidOperationException($"shard {shard} has no checkpoint: {checkpoint.Status}");
        (var status, _) = node.Raft.WalAdapter.CompactLogsOlderThan(shard, saved, int.MaxValue);
        if (status != RaftOperationStatus.Success)
            throw new InvalidOperationException($"the log of shard {shard} was not shortened: {status}");
    }

    private static async Task StartAsync(EmbeddedKahunaNode node)
    {
        var isRestored = new bool[Shards + 1];
        node.Raft.OnRestoreFinished += shard => isRestored[shard] = true;
        try
        {
            // The engine waits for its logs and for leaders without a limit.
            await node.StartAsync().WaitAsync(TimeSpan.FromSeconds(55));
            Tell("Started");
        }
        catch (Exception e)
        {
            var shards = isRestored.Select(
                (restored, shard) =>
                    $"shard {shard}: restored {restored}, leader {node.Raft.GetPartitionLeaderHint(shard) ?? "unknown"}");
            await System.Console.Error.WriteLineAsync($"{e}\n{string.Join('\n', shards)}");
            Environment.Exit(1);
        }
    }

    private static EmbeddedKahunaOptions Options(
        PeerAddress address, int index, string folder, RaftTransportSecurityOptions security) =>
        new()
        {
            NodeName = $"node-{index + 1}",
            NodeId = index + 1,
            Host = address.Host,
            Port = address.Port,
            InitialPartitions = Shards,
            Storage = "rocksdb",
            StoragePath = Path.Combine(folder, "data"),
            StorageRevision = "1",
            WalStorage = "rocksdb",
            WalPath = Path.Combine(folder, "log"),
            WalRevision = "1",
            TransportSecurity = security,
            // The engine's timing for several machines. With its timing for embedded nodes, there would be an election whenever
            // this machine is busy.
            HeartbeatInterval = TimeSpan.FromMilliseconds(500),
            StartElectionTimeout = 2_000,
            EndElectionTimeout = 4_000,
            // The run kills only processes, not the machine. Their files survive without being flushed to the disk.
            WalSyncWrites = false,
            RocksDbDirectReads = false,
        };

    private static void Tell(string name, int? shard = null) =>
        ProcessCommands.Tell(new() { ["event"] = name, ["shard"] = shard });
}
