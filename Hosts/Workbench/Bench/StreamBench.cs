using System.Diagnostics;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench.Figures;
using ActorUdp.Workbench.Bench.Report;
using ActorUdp.Workbench.Bench.Subjects;

namespace ActorUdp.Workbench.Bench;

/// <summary>
/// Copies a file between two processes with a stream, and over TCP (<see cref="Tcp.TcpCopy"/>), in turn. Then it measures round
/// trips of small messages beside a stream.
/// </summary>
internal static class StreamBench
{
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(10);

    /// <param name="options">The number of runs, and how to ping.</param>
    /// <param name="mebibytes">The size of the file.</param>
    /// <param name="rate">A limit for the stream in bytes per second; 0 for none.</param>
    /// <param name="progress">Counts runs.</param>
    /// <param name="cancelled">Ends it.</param>
    public static async Task<IBenchReport> RunAsync(
        BenchOptions options, int mebibytes, long rate, IWorkProgress progress, CancellationToken cancelled)
    {
        var folder = Directory.CreateTempSubdirectory("actorudp-streams-");
        try
        {
            (var source, var target, var bytes) =
                (Path.Combine(folder.FullName, "source"), folder.CreateSubdirectory("target"), (long)mebibytes << 20);
            var block = MessageContent.Create(MessageContent.Random, 1 << 20);
            for (var written = 0; written < mebibytes; written++)
                File.AppendAllBytes(source, block);
            await using SubjectPair udp = new(Subject.ActorUdp, cancelled), tcp = new(Subject.Tcp, cancelled);
            await udp.ConnectAsync(options with { Folder = target.FullName });
            await tcp.ConnectAsync(options with { Folder = target.FullName, Main = Subject.Tcp, Kind = BenchKind.Bulk });

            // The first copies aren't measured: code is being compiled, and the system provides memory for the files.
            Dictionary<SubjectPair, List<double>> rates = new() { [udp] = [], [tcp] = [] };
            for (var run = 0; run <= options.Runs; run++)
            {
                foreach (var pair in run % 2 == 0 ? rates.Keys : rates.Keys.Reverse())
                    rates[pair].Add(await CopyAsync(pair));
                progress.Report(run);
            }
            object[] subjects = [await SummaryAsync(udp, rates[udp][1..]), await SummaryAsync(tcp, rates[tcp][1..])];
            var pingAlone = (await udp.AskAsync<PingResult>(udp.Sender, "ping")).Corrected;
            var pinging = udp.AskAsync<PingResult>(udp.Sender, "ping");
            while (!pinging.IsCompleted)
                await CopyAsync(udp);
            (var pingBesideStream, var betweenReplicas) = ((await pinging).Corrected, options.Kind == BenchKind.Replicas);
            return new ColumnsReport(
                $"a file of {Human.Bytes(bytes)}, hashed at both ends and flushed to the disk; medians; peaks of memory in bytes",
                new { bytes, subjects, betweenReplicas, pingAlone, pingBesideStream },
                ("actorudp", subjects[0]), ("tcp", subjects[1]))
            {
                Note = $"round trips of 100 B{(betweenReplicas ? " between replicas" : "")}: {Text(pingAlone)}; "
                    + $"beside a stream {Text(pingBesideStream)}",
            };

            // Returns megabytes per second.
            async Task<double> CopyAsync(SubjectPair pair)
            {
                var started = Stopwatch.GetTimestamp();
                await pair.Sender.AskAsync("copy", _limit, cancelled, ("file", source), ("rate", rate));
                var seconds = Stopwatch.GetElapsedTime(started).TotalSeconds;
                Array.ForEach(target.GetFiles(), file => file.Delete());
                return bytes / 1e6 / seconds;
            }
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static string Text(LatencyFigures pings) => $"p50 {pings.P50:0} µs, p99 {pings.P99:0} µs";

    private static async Task<object> SummaryAsync(SubjectPair pair, List<double> rates) => new
    {
        Subject = SubjectNames.NameOf(pair.Subject),
        MegabytesPerSecond = Median.Of(rates),
        Lowest = rates.Min(),
        Highest = rates.Max(),
        SenderPeak = await pair.AskAsync<long>(pair.Sender, "peak"),
        ReceiverPeak = await pair.AskAsync<long>(pair.Receiver, "peak"),
    };
}
