using System.Diagnostics;
using ActorUdp.Cli.Console;
using ActorUdp.Streams;
using ActorUdp.Workbench.Bench.Figures;
using ActorUdp.Workbench.Bench.Report;
using ActorUdp.Workbench.Bench.Subjects;

namespace ActorUdp.Workbench.Bench;

/// <summary>
/// Copies a file between two processes with a stream, and over TCP (<see cref="Tcp.TcpCopy"/>), in turn. Then it does the same
/// with a snapshot of many files, and measures round trips of small messages beside a stream.
/// </summary>
internal static class StreamBench
{
    private const int SmallFile = 100_000;

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(10);

    /// <param name="options">The number of runs, and how to ping.</param>
    /// <param name="mebibytes">The size of the file.</param>
    /// <param name="files">The number of files in the snapshot.</param>
    /// <param name="rate">A limit for the stream in bytes per second; 0 for none.</param>
    /// <param name="progress">Counts runs.</param>
    /// <param name="cancelled">Ends it.</param>
    public static async Task<IBenchReport> RunAsync(
        BenchOptions options, int mebibytes, int files, long rate, IWorkProgress progress, CancellationToken cancelled)
    {
        var folder = Directory.CreateTempSubdirectory("actorudp-streams-");
        try
        {
            (var source, var target, var bytes) =
                (Path.Combine(folder.FullName, "source"), folder.CreateSubdirectory("target"), (long)mebibytes << 20);
            var block = MessageContent.Create(MessageContent.Random, 1 << 20);
            for (var written = 0; written < mebibytes; written++)
                File.AppendAllBytes(source, block);
            var checkpoint = folder.CreateSubdirectory("checkpoint").FullName;
            for (var file = 0; file < files; file++)
                File.WriteAllBytes(Path.Combine(checkpoint, $"{file:000000}.sst"), block.AsSpan(0, SmallFile));
            await using SubjectPair udp = new(Subject.ActorUdp, cancelled), tcp = new(Subject.Tcp, cancelled);
            await udp.ConnectAsync(options with { Folder = target.FullName });
            await tcp.ConnectAsync(options with { Folder = target.FullName, Main = Subject.Tcp, Kind = BenchKind.Bulk });

            var large = await InTurnAsync(source, bytes, done: 0);
            var many = await InTurnAsync(checkpoint, (long)files * SmallFile, done: options.Runs / 2.0);
            object[] subjects = [await SummaryAsync(udp, large[udp], many[udp]), await SummaryAsync(tcp, large[tcp], many[tcp])];
            var pingAlone = (await udp.AskAsync<PingResult>(udp.Sender, "ping")).Corrected;
            var pinging = udp.AskAsync<PingResult>(udp.Sender, "ping");
            while (!pinging.IsCompleted)
                await CopyAsync(udp, source, bytes);
            (var pingBesideStream, var betweenReplicas) = ((await pinging).Corrected, options.Kind == BenchKind.Replicas);
            return new ColumnsReport(
                $"a file of {Human.Bytes(bytes)}, and {Human.Count(files)} files of 100 KB; "
                    + "hashed at both ends and flushed to the disk; medians; peaks of memory in bytes",
                new { bytes, files, subjects, betweenReplicas, pingAlone, pingBesideStream },
                ("actorudp", subjects[0]), ("tcp", subjects[1]))
            {
                Note = $"round trips of 100 B{(betweenReplicas ? " between replicas" : "")}: {Text(pingAlone)}; "
                    + $"beside a stream {Text(pingBesideStream)}",
            };

            // The first copies aren't measured: code is being compiled, and the system provides memory for the files.
            async Task<Dictionary<SubjectPair, List<double>>> InTurnAsync(string path, long length, double done)
            {
                Dictionary<SubjectPair, List<double>> rates = new() { [udp] = [], [tcp] = [] };
                for (var run = 0; run <= options.Runs; run++)
                {
                    foreach (var pair in run % 2 == 0 ? rates.Keys : rates.Keys.Reverse())
                        rates[pair].Add(await CopyAsync(pair, path, length));
                    progress.Report(done + (run / 2.0));
                }
                return rates.ToDictionary(pair => pair.Key, pair => pair.Value[1..]);
            }

            // Returns megabytes per second.
            async Task<double> CopyAsync(SubjectPair pair, string path, long length)
            {
                var started = Stopwatch.GetTimestamp();
                await pair.Sender.AskAsync("copy", _limit, cancelled, ("file", path), ("rate", rate));
                var seconds = Stopwatch.GetElapsedTime(started).TotalSeconds;
                Array.ForEach(target.GetFiles(), file => file.Delete());
                Array.ForEach(target.GetDirectories(), snapshot => snapshot.Delete(recursive: true));

                // Otherwise the next copy would wait for the removal.
                WholeDisk.TryFlush(target.FullName);
                return length / 1e6 / seconds;
            }
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static string Text(LatencyFigures pings) => $"p50 {pings.P50:0} µs, p99 {pings.P99:0} µs";

    private static async Task<object> SummaryAsync(SubjectPair pair, List<double> rates, List<double> ofManyFiles) => new
    {
        Subject = SubjectNames.NameOf(pair.Subject),
        MegabytesPerSecond = Median.Of(rates),
        Lowest = rates.Min(),
        Highest = rates.Max(),
        MegabytesPerSecondOfManyFiles = Median.Of(ofManyFiles),
        SenderPeak = await pair.AskAsync<long>(pair.Sender, "peak"),
        ReceiverPeak = await pair.AskAsync<long>(pair.Receiver, "peak"),
    };
}
