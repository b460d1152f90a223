using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench.Figures;
using ActorUdp.Workbench.Bench.Report;

namespace ActorUdp.Workbench.Bench;

/// <summary>
/// Measures what connected but idle peers cost. The dialer has a socket and a sender for each peer. The listener has one socket,
/// and a receiver for each peer.
/// </summary>
internal static class PeersBench
{
    // By then, retransmissions and delayed acknowledgements have ended.
    private static readonly TimeSpan _settle = TimeSpan.FromSeconds(2);

    /// <exception cref="CommandException">A peer can't be connected, or a process failed.</exception>
    public static async Task<IBenchReport> RunAsync(BenchOptions options, int count, int messages, CancellationToken cancelled)
    {
        await using var pair = new SubjectPair(Subject.ActorUdp, cancelled);
        await pair.ConnectAsync(options);
        await pair.AskAsync(pair.Sender, "dial", ("count", 1), ("messages", messages));
        var one = await pair.AskBothAsync<MemoryUse>("memory");
        await pair.AskAsync(pair.Sender, "dial", ("count", count), ("messages", messages));
        var many = await pair.AskBothAsync<MemoryUse>("memory");
        await Task.Delay(options.Time < _settle ? options.Time : _settle, cancelled);
        await pair.AskBothAsync("begin");
        await Task.Delay(options.Time, cancelled);
        var used = await pair.EndRunAsync();
        var idle = await pair.AskBothAsync<MemoryUse>("memory");
        (var dialer, var listener) = (Side(0), Side(1));
        return new ColumnsReport(
            $"{count} peers, idle for {Human.Duration(options.Time)}; memory in bytes, after that and at once; CPU of a core",
            new { Bench = "peers", count, messages, Subjects = new { Actorudp = new { dialer, listener } } },
            ("dialer", dialer), ("listener", listener));

        object Side(int side) => new
        {
            HeapPerPeer = PerPeer(idle[side].Heap - one[side].Heap),
            ResidentPerPeer = PerPeer(idle[side].Resident - one[side].Resident),
            HeapPerPeerAtOnce = PerPeer(many[side].Heap - one[side].Heap),
            ResidentPerPeerAtOnce = PerPeer(many[side].Resident - one[side].Resident),
            CpuPercent = 100 * used[side].Processor / options.Time,
            ThreadsWithOne = one[side].Threads,
            idle[side].Threads,
            DatagramBytesPerSecond = used[side].Wire / options.Time.TotalSeconds,
        };

        long PerPeer(long bytes) => Math.Max(0, bytes / (count - 1));
    }
}
