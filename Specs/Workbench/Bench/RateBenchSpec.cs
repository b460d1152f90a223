using System.Diagnostics;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Application;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Everyday;
using ActorUdp.Workbench.Bench.Nodes;
using ActorUdp.Workbench.Bench.Rates;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Compare;

namespace ActorUdp.Specs.Workbench.Bench;

/// <summary>Latency at fixed rates, and the page of <c>compare</c>.</summary>
[Collection(BenchProcesses.Collection)]
public class RateBenchSpec(BenchProcesses processes)
{
    [Fact]
    public async Task A_late_sender_counts_as_latency()
    {
        // All were due between 2 and 1 s ago.
        var timetable = new JsonObject
        {
            ["start"] = Stopwatch.GetTimestamp() - (2 * Stopwatch.Frequency),
            ["rate"] = 100L,
            ["count"] = 100L,
        };
        var arrived = Timetable.ExpectAsync(timetable);
        await Timetable.SendAsync(timetable, Timetable.Arrive);
        var figures = await arrived;

        Assert.Equal(100, (long)figures["Count"]!);
        Assert.True((double)figures["P50"]! >= 1_490_000 && (double)figures["max"]! >= 1_990_000, figures.ToString());
    }

    [Fact]
    public async Task The_page_has_all_transports_and_its_conditions()
    {
        var tiny = BenchProcesses.TinyRemote;
        RecordPart[] parts = [BenchProcesses.Tiny(RecordPart.AskRecord), RecordPart.WithEntities[^1]];
        var records = await new RecordBench(tiny, [MessageFormat.Default], parts).RunAsync(processes.Run);
        var latency = await RateBench.RunAsync(processes.Run, tiny, rates: []);
        var idle = new IdleFigures(TimeSpan.Zero, CoreShare: 0.01, MemoryBytes: 80 << 20);
        TimeSpan[] crashes = [TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(48)];
        TimeSpan[] restarts = [TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(24)];
        TrafficVerdict[] replacements = [new(2_000), new(3_000) { Lost = { new(Step.Sent, 0, "a") } }];

        var everyday = new EverydayReport(tiny, [new(200, "ActorUdp", 900, 2.6, 9, 2.3, 600, 500, 1_500)]);

        var page = new ComparePage(
            WebSettings.Describe(), records, latency, everyday, [idle, idle], crashes, restarts, replacements)
            .ToMarkdown();

        Assert.Matches(@"\| Sharding: 20 callers get lists of 200 records( \|[^|]+ µs){3} \| [\d.]+ × \|", page);
        Assert.Equal(
            [Subject.AkkaUdp, Subject.Akka, Subject.Orleans],
            latency.Results.Where(r => r.Rate == latency.Half).Select(r => r.Transport));
        Assert.DoesNotContain(latency.Results, r => r.Transport == Subject.Akka && r.Rate > 2 * latency.Half);
        Assert.All(latency.Results, r => Assert.Equal(Math.Max((long)(r.Rate * tiny.Time.TotalSeconds), 1), r.Medians.Count));
        Assert.Contains("<svg", latency.Draw().ToSvg(), StringComparison.Ordinal);
        Assert.Contains("Orleans: ", CompareChart.ToSvg(records), StringComparison.Ordinal);
        Assert.Matches(@"Akka\.NET 1\.5\.\d+, Orleans [\d.]+\s", page);
        Assert.Contains($"{Environment.ProcessorCount} logical cores", page, StringComparison.Ordinal);
        Assert.Contains("garbage collector", page, StringComparison.Ordinal);
        Assert.Contains("| 200 | ActorUdp | 900 | 2.6 / 9.0 | 2.30 | 600 | 0.50 | 1.50 |", page, StringComparison.Ordinal);
        Assert.Contains("| 1.00 s | 48.0 s |", page, StringComparison.Ordinal);
        Assert.Contains("restarts at once | 2.00 s | 24.0 s |", page, StringComparison.Ordinal);
        Assert.Contains("| 0 of 2,000 | 1 of 3,000 |", page, StringComparison.Ordinal);
    }
}
