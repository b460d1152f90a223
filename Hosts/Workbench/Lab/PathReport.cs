using System.Globalization;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Tcp;

namespace ActorUdp.Workbench.Lab;

/// <summary>Round trips of the path without traffic, and how exact the delays of its forwarder were.</summary>
internal sealed record PathProbe(long Answered, double P50Ms, double P99Ms, double MaxMs, JsonObject? Forwarder);

/// <summary>
/// The conditions of a measurement. If the load is above the number of processors, the figures are not reliable.
/// </summary>
internal sealed record LabConditions(
    int Processors, double LoadAverage, int Runs, double WarmUpSeconds, double Seconds, double CutSeconds)
{
    public static LabConditions Now(int runs, TimeSpan warmUp, TimeSpan time, TimeSpan cut) => new(
        Environment.ProcessorCount, double.Parse(File.ReadAllText("/proc/loadavg").Split(' ')[0], CultureInfo.InvariantCulture),
        runs, warmUp.TotalSeconds, time.TotalSeconds, cut.TotalSeconds);
}

/// <summary>The results for a path. The properties are the keys of <c>--json</c>.</summary>
internal sealed record PathReport(
    LabPath Path, PathProbe Probe, LabConditions Measured, TransportFigures ActorUdp, TransportFigures? Tcp)
{
    // The allowed ratio of pings beside a bulk transfer to idle ones (99th percentiles). A packet that is already being sent adds
    // its time.
    private const double PingBound = 1.5;
    private const string TcpName = $"TCP ({TcpStreams.Congestion})";

    private static readonly string[] _columns =
    [
        "loss", "RTT", "transport", "goodput", "pings on", "idle p50", "idle p99", "idle max",
        "bulk p50", "bulk p99", "bulk max", "first ping", "goodput back", "delivered",
    ];

    public string Status => ActorUdp.Delivery.IsRight ? "Ok" : "Failed";

    public double? GoodputRatio => Tcp is { GoodputBitsPerSecond: > 0 and var tcp } ? ActorUdp.GoodputBitsPerSecond / tcp : null;

    public double PingBesideBulkBoundMs => (PingBound * ActorUdp.Pings[0].Idle.P99Ms) + Path.SerialisationMs;

    public bool PingBesideBulkHolds => ActorUdp.Pings[0].BesideBulk.P99Ms <= PingBesideBulkBoundMs;

    /// <summary>Prints a row for each path, transport and kind of pings.</summary>
    public static void Print(IReadOnlyList<PathReport> reports, bool isMarkdown)
    {
        var rows = reports.SelectMany(r => r.Rows("ActorUdp", r.ActorUdp).Concat(r.Rows(TcpName, r.Tcp)));
        ResultTable.Print(_columns, rows, isMarkdown);
        foreach (var report in reports)
            Output.Line((isMarkdown ? "- " : "") + report.Note());
    }

    private static string Time(double milliseconds) => Human.Duration(TimeSpan.FromMilliseconds(milliseconds));

    private static string Rate(double bitsPerSecond) => $"{bitsPerSecond / 1e6:0.00} Mbit/s";

    private static string Goodput(TransportFigures of) =>
        Rate(of.GoodputBitsPerSecond) + (of.ThirdHostGoodputBitsPerSecond is { } third ? $" (third host {Rate(third)})" : "");

    private IEnumerable<string[]> Rows(string name, TransportFigures? of) => (of?.Pings ?? []).Select((pings, i) => (string[])
    [
        $"{Path.LossPercent:0.##} %", Time(Path.RttMs), name, i > 0 ? "" : Goodput(of!),
        pings.On, Time(pings.Idle.P50Ms), Time(pings.Idle.P99Ms), Time(pings.Idle.MaxMs),
        Time(pings.BesideBulk.P50Ms), Time(pings.BesideBulk.P99Ms), Time(pings.BesideBulk.MaxMs),
        i > 0 ? "" : AfterCut(of!.FirstPingAfterCutMs), i > 0 ? "" : AfterCut(of!.RecoveryAfterCutMs),
        i > 0 ? "" : $"{of!.Delivery}",
    ]);

    private string AfterCut(double? milliseconds) =>
        Measured.CutSeconds == 0 ? "not cut" : milliseconds is { } time ? Time(time) : "not in time";

    private string Note() => $"{Path.LossPercent:0.##} % and {Time(Path.RttMs)}, "
        + (Path.BitsPerSecond == 0 ? "no rate limit" : $"{Rate(Path.BitsPerSecond)}, queue {Human.Bytes(Path.QueueBytes)}")
        + $": the idle path itself {(Probe.Answered == 0 ? "no answer" : $"p50 {Time(Probe.P50Ms)}, p99 {Time(Probe.P99Ms)}")}"
        + (GoodputRatio is { } ratio ? $"; goodput {ratio:0.0} × TCP" : "")
        + $"; ActorUdp's ping p99 beside bulk {Time(ActorUdp.Pings[0].BesideBulk.P99Ms)}, bound {Time(PingBesideBulkBoundMs)}"
        + (PingBesideBulkHolds ? "" : " (NOT held)");
}
