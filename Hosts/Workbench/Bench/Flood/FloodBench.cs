using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench.Figures;
using ActorUdp.Workbench.Bench.Report;

namespace ActorUdp.Workbench.Bench.Flood;

/// <summary>Measures what a flood of TLS handshakes that fail costs the connected peers of a node.</summary>
internal static class FloodBench
{
    // The flood must not end before the pings.
    private static readonly TimeSpan _margin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan _sampleInterval = TimeSpan.FromMilliseconds(200);

    /// <exception cref="CommandException">A process failed.</exception>
    public static async Task<IBenchReport> RunAsync(BenchRun bench, BenchOptions options, int rate)
    {
        List<(RunFigures Figures, long Resident)> without = [], with = [];
        var time = options.WarmUp + options.Time + _margin;
        (var handshakes, var attackerCpuPercent) = (0L, 0.0);
        var pair = await bench.ConnectAsync(options);
        var attacker = await pair.AddSenderAsync("attacker", options with { Kind = BenchKind.Flood });
        var heapBefore = (await pair.AskAsync<MemoryUse>(pair.Receiver, "memory")).Heap;
        for (var run = 1; run <= options.Runs; run++)
        {
            without.Add(await MeasureAsync(pair));
            var before = attacker.ProcessorTime;
            var flood = pair.AskAsync<long>(attacker, "flood", ("seconds", time.TotalSeconds), ("rate", rate));
            with.Add(await MeasureAsync(pair));
            handshakes += await flood;
            attackerCpuPercent += 100 * (attacker.ProcessorTime - before) / time / options.Runs;
            bench.EndRun();
        }
        var failures = await pair.AskAsync<Dictionary<string, long>>(pair.Receiver, "tls-failures");
        var heapAfter = (await pair.AskAsync<MemoryUse>(pair.Receiver, "memory")).Heap;
        (var calm, var flooded) = (Summary(without), Summary(with));
        (var handshakesPerSecond, var ratioP99) =
            (handshakes / time.TotalSeconds / options.Runs, (double)flooded["p99"]! / (double)calm["p99"]!);
        return new ColumnsReport(
            $"{BenchTable.Title(options)}; round trips in µs; CPU and highest RSS of the attacked node",
            new { handshakes, handshakesPerSecond, attackerCpuPercent, failures, heapBefore, heapAfter, calm, flooded, ratioP99 },
            ("no handshakes", calm), ($"{handshakesPerSecond:0}/s that fail", flooded))
        {
            Note = $"""
                p99 with the flood : without = {ratioP99:0.00} ×
                heap of the attacked node before and after: {Human.Bytes(heapBefore)}, {Human.Bytes(heapAfter)}
                {handshakes:#,0} handshakes, of which 30 % stop before TLS
                failed: {string.Join(", ", failures.Select(f => $"{f.Key} {f.Value:#,0}"))}
                the attacker used {attackerCpuPercent:0} % of one of {Environment.ProcessorCount} processors
                """,
        };

        JsonObject Summary(List<(RunFigures Figures, long Resident)> runs)
        {
            var json = LatencyFigures.MedianOf([.. runs.Select(run => run.Figures.Pings!.Corrected)]).ToJson();
            json["cpuPercent"] = 100 * Median.Of(
                runs.Select(run => run.Figures.Receiver.Processor / (options.Time + options.WarmUp)));
            json["resident"] = runs.Max(run => run.Resident);
            return json;
        }
    }

    private static async Task<(RunFigures, long Resident)> MeasureAsync(SubjectPair pair)
    {
        (var run, var resident) = (pair.RunAsync(), pair.Receiver.ResidentBytes);
        while (await Task.WhenAny(run, Task.Delay(_sampleInterval)) != run)
            resident = Math.Max(resident, pair.Receiver.ResidentBytes);
        return (await run, resident);
    }
}
