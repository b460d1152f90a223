using System.Diagnostics;
using System.Globalization;
using ActorUdp.Specs.MultiProcess.Support;
using Xunit.Abstractions;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>
/// Fifty nodes in five processes. Each sends to all others: 2,450 connections on one machine, 2,000 of them between processes.
/// Half of the nodes listen on UDP, and the others on unix sockets, where the system has them.
/// The variable ACTORUDP_MESH_SECONDS changes the duration of 5 s.
/// </summary>
[Collection(Heavy.Name)]
public sealed class MeshSpec(ITestOutputHelper output) : IAsyncLifetime
{
    private const int Processes = 5;
    private const int NodesPerProcess = 10;
    private const int Nodes = Processes * NodesPerProcess;

    // Per second and peer. All nodes together send about 10,000 messages per second.
    private const int Burst = 4;
    private const int Size = 100;

    // The limit for a process.
    private const int ThreadLimit = 64;
    private const long MemoryLimit = 160 << 20;

    private static readonly int _seconds =
        int.Parse(Environment.GetEnvironmentVariable("ACTORUDP_MESH_SECONDS") ?? "5", CultureInfo.InvariantCulture);

    private readonly Scene _scene = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _scene.DisposeAsync().AsTask();

    [Fact]
    [Trait("Runs", "Audit")]
    public async Task Fifty_nodes_in_a_full_mesh_deliver_every_message_once_and_in_order()
    {
        var count = Burst * _seconds;
        var timeLimit = TimeSpan.FromSeconds(_seconds) + ControlledNode.TimeLimit;
        var started = Stopwatch.GetTimestamp();
        var processes = await Task.WhenAll(Enumerable.Range(0, Processes).Select(StartProcess));
        ControlledNode[] nodes = [.. processes.SelectMany(process => process)];
        var startUp = Stopwatch.GetElapsedTime(started);

        started = Stopwatch.GetTimestamp();
        ControlledNode.Sending[] sendings =
            [.. nodes.Select(n => n.Send(Others(nodes, n), count, Size, burst: Burst, interval: TimeSpan.FromSeconds(1)))];
        await Task.WhenAll(sendings.Select(s => s.End(timeLimit)));
        await Task.WhenAll(nodes.Select(n => n.Flush()));
        var exchange = Stopwatch.GetElapsedTime(started);
        int[] threads = [.. processes.Select(process => process[0].Threads)];
        long[] memory = [.. processes.Select(process => process[0].ResidentBytes)];
        var processor = processes.Sum(process => process[0].ProcessorTime.TotalSeconds);
        var reports = await Task.WhenAll(nodes.Select(n => n.Report()));
        output.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"{Nodes} nodes started in {startUp.TotalSeconds:f1} s, {(long)count * Nodes * (Nodes - 1):n0} messages in "
            + $"{exchange.TotalSeconds:f1} s, {reports.Sum(r => r.DatagramsSent):n0} datagrams; "
            + $"a process had {threads.Min()} to {threads.Max()} threads and {memory.Min() >> 20} to {memory.Max() >> 20} MiB; "
            + $"{processor:f1} s of processor time"));

        for (ushort to = 0; to < Nodes; to++)
        {
            var tallies = nodes[to].Ledger;
            Assert.Equal((Nodes - 1, 0), (tallies.All.Count, tallies.Damaged));
            for (ushort from = 0; from < Nodes; from++)
            {
                if (from != to)
                    tallies.Of(from).AssertIs(1, count);
            }

            Assert.Equal((count * (Nodes - 1L), 0L), (reports[to].Peers("acknowledged"), nodes[to].Undelivered()));
        }
        Assert.All(threads, t => Assert.InRange(t, 1, ThreadLimit));
        Assert.All(memory, m => Assert.InRange(m, 1, MemoryLimit));
        await Task.WhenAll(processes.Select(process => process[0].End()));
    }

    private static string[] Others(ControlledNode[] nodes, ControlledNode node) =>
        [.. nodes.Where(n => n != node).Select(n => n.Address)];

    private Task<ControlledNode[]> StartProcess(int process) =>
        _scene.Start([.. Enumerable.Range(process * NodesPerProcess, NodesPerProcess).Select(
            node => _scene.Plan((ushort)node, listen: AddressOf(node)))]);

    private string? AddressOf(int node) =>
        node % 2 == 0 && OperatingSystem.IsLinux() ? $"unix:{_scene.File($"{node}.sock")}" : null;
}
