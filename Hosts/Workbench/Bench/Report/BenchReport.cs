using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Bench.Report;

/// <summary>The result of a comparison.</summary>
/// <param name="Options">What was measured.</param>
/// <param name="Subjects">The transports. <see cref="BenchOptions.Main"/> is the first.</param>
internal sealed record BenchReport(BenchOptions Options, IReadOnlyList<SubjectFigures> Subjects) : IBenchReport
{
    public void Print() => BenchTable.Print(this);

    public JsonObject ToJson() => JsonResult.Of(new
    {
        Bench = Options.Kind.ToString().ToLowerInvariant(),
        Options.Size,
        Path = Options.Tells ? "tell" : Options.InBatches ? "batches" : "bytes",
        Tls = Options.TlsFolder is not null,
        Seconds = Options.Time.TotalSeconds,
        Subjects = Subjects.ToDictionary(s => s.Name, s => s.ToJson()),
        Ratios = Ratios(s => s.Value),
        RatiosP99 = Subjects[0].IsTime ? Ratios(s => s.Latency!.P99) : null,
        RatiosBulk = Options.Kind == BenchKind.Hol ? Ratios(s => Median.Of(s.Rates)) : null,
    });

    private Dictionary<string, double> Ratios(Func<SubjectFigures, double> figure) =>
        Subjects.Skip(1).ToDictionary(rival => $"{Subjects[0].Name}/{rival.Name}", rival => figure(Subjects[0]) / figure(rival));
}

/// <summary>Prints a <see cref="BenchReport"/>.</summary>
internal static class BenchTable
{
    public static void Print(BenchReport report)
    {
        var options = report.Options;
        Output.Line(Title(options));
        var own = report.Subjects[0];
        if (own.IsTime)
            ResultTable.Print(RoundTripColumns(own), report.Subjects.Select(s => RoundTrips(s, own)));
        else
            ResultTable.Print(RateColumns(own), report.Subjects.Select(s => Rates(s, own)));
        if (report.Subjects.Any(s => s.Subject == Subject.Raw) && !own.IsTime)
            Output.Line("raw: plain datagrams without retransmission; only those that arrived are counted");
    }

    private static string[] RateColumns(SubjectFigures own) =>
        [
            "subject", "messages/s", "MB/s", "lowest", "highest", $"{own.Name} : it",
            "CPU µs/message", "B allocated/message, send + receive", "B beyond payload",
        ];

    /// <summary>What was measured.</summary>
    public static string Title(BenchOptions options) => options.Kind switch
    {
        BenchKind.Throughput =>
            $"{options.Size} B one way, "
            + $"{(options.Tells ? "to an actor" : options.InBatches ? "to a handler, in batches" : "to a handler")}, "
            + $"{Runs(options)}",
        BenchKind.Replicas =>
            $"{options.Size} B one way between replicas, {(options.InBatches ? "in batches, " : "")}{Runs(options)}",
        BenchKind.Bulk => $"{Human.Bytes(options.Size)} one way on the bulk channel, {Runs(options)}",
        BenchKind.Hol =>
            $"{options.PingSize} B there and back every {Human.Duration(options.Interval)} beside messages of "
            + $"{Human.Bytes(options.Size)}, {Runs(options)}",
        _ =>
            $"{options.Size} B there and back, "
            + $"{(options.Interval > TimeSpan.Zero ? "every " + Human.Duration(options.Interval) : "one after the other")}, "
            + $"{Runs(options)}",
    };

    private static string Runs(BenchOptions options) =>
        $"{(options.TlsFolder is null ? "" : "with TLS, ")}medians of {options.Runs} {(options.Runs == 1 ? "run" : "runs")} of "
        + $"{options.Time.TotalSeconds:0.##} s";

    private static IEnumerable<string> RoundTripColumns(SubjectFigures own)
    {
        string[] columns =
            ["subject", "p50 µs", "p90 µs", "p99 µs", "p99.9 µs", "max µs", $"p50 {own.Name} : it", $"p99 {own.Name} : it"];
        return own.Rates.Count > 0 ? [.. columns, "bulk MB/s"] : [.. columns, "CPU µs/ping"];
    }

    private static string[] RoundTrips(SubjectFigures s, SubjectFigures own)
    {
        var l = s.Latency!;
        return
        [
            s.Name, Micros(l.P50), Micros(l.P90), Micros(l.P99), Micros(l.P999), Micros(l.Maximum),
            Times(own.Value / s.Value), Times(own.Latency!.P99 / l.P99),
            s.Rates.Count > 0 ? $"{Median.Of(s.Rates):#,0}" : $"{Median.Of(s.Processor):0.0}",
        ];
    }

    private static string[] Rates(SubjectFigures s, SubjectFigures own)
    {
        var bytes = s.Unit == "MB/s";
        var messages = Median.Of(s.Runs.Select(r => r.Traffic!.MessagesPerSecond));
        var megabytes = Median.Of(s.Runs.Select(r => r.Traffic!.MegabytesPerSecond));
        return
        [
            s.Name, $"{messages:#,0}", $"{megabytes:#,0}",
            $"{s.Values.Min():#,0}", $"{s.Values.Max():#,0}", Times(own.Value / s.Value),
            $"{Median.Of(s.Processor):0.000}",
            bytes ? "" : $"{s.SenderAllocated:0} + {s.ReceiverAllocated:0}",
            s.WireOverhead is { } wire ? $"{wire:0.0}" : "",
        ];
    }

    private static string Micros(double value) => $"{value:#,0.0}";

    private static string Times(double ratio) => $"{ratio:0.00} ×";
}
