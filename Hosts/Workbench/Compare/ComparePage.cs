using System.Diagnostics;
using System.Runtime.InteropServices;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Nodes;
using ActorUdp.Workbench.Bench.Rates;
using ActorUdp.Workbench.Bench.Records;
using Perfolizer.Helpers;

namespace ActorUdp.Workbench.Compare;

/// <summary>The result of <c>actorudp compare</c>, with its conditions.</summary>
/// <param name="Settings">Those of .NET, as a measured process has described them.</param>
/// <param name="Records">Messages per second.</param>
/// <param name="Latency">Latency at fixed rates.</param>
/// <param name="Idle">An idle cluster with ActorUdp, and one with DotNetty.</param>
/// <param name="Crashes">The interruption with ActorUdp, and with DotNetty.</param>
internal sealed record ComparePage(string Settings, RecordReport Records, RateReport Latency, IdleFigures[] Idle, TimeSpan[] Crashes)
{
    public const int IdleNodes = 3;

    public static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(20);

    private IEnumerable<RecordResult[]> Parts => Records.Results.GroupBy(result => result.Part).Select(part => part.ToArray());

    public string ToMarkdown() => $"""
        # ActorUdp compared with DotNetty

        **With ActorUdp, there were {Parts.Min(Ratio):0} to {Parts.Max(Ratio):0} times as many messages per second as with DotNetty on {Environment.ProcessorCount} cores.**
        Measured with `./actorudp compare` on {DateTime.UtcNow:yyyy-MM-dd}.

        - Machine: {Processor()}, {Environment.ProcessorCount} logical cores for all processes together, {RuntimeInformation.OSDescription}.
          All traffic uses loopback, without TLS.
        - Versions: {RuntimeInformation.FrameworkDescription}, ActorUdp {VersionOf(typeof(UdpTransport).Assembly.Location)}, Akka.NET {VersionOf(typeof(ActorSystem).Assembly.Location)}, Orleans {VersionOf(OrleansProgram.FileOf("Orleans.Core"))}.
        - All processes have the settings of a new web project: {Settings}.
          Orleans' documentation recommends the concurrent server collector, too.
        - Both Akka transports have their default settings, and send the same {MessageFormat.RecordSize} bytes of JSON for a record: Akka's default format.
          Much of the gain comes from ActorUdp's faster serializer for it. Orleans uses its own binary format, from a client to a silo.

        ## Records per second

        Between two processes. Medians of {Records.Options.Runs} alternating runs of {Records.Options.Time.TotalSeconds} s after .NET has optimized the code, with the lowest and highest run,
        and the processor time of both processes for each record.

        {Table(["", "ActorUdp", "DotNetty", "Orleans", "ActorUdp : DotNetty"], Parts.Select(RowOf))}

        ## Latency

        One way, at fixed rates, from the moment at which a record was due until its actor has it. Medians of {Latency.Options.Runs} alternating runs of {Latency.Options.Time.TotalSeconds} s.
        {Latency.Note}

        {Table(RateReport.Columns, Latency.Results.Select(RateReport.RowOf))}

        ## Clusters

        One run each. The idle clusters have {IdleNodes} nodes, and are measured for {IdleTime.TotalSeconds} s, soon after their start. In the crash, one of 4 nodes
        is killed while 200 sharded entities are asked every 100 ms. There, ActorUdp has `fast-failover = on`, which isn't its default.
        DotNetty waits for Akka's default timeouts, as ActorUdp does without that setting, or if a whole machine falls silent.

        {Table(["", "ActorUdp", "DotNetty"], [
            ["processor time of an idle node", .. Idle.Select(idle => $"{idle.CoreShare:0.0 %} of a core")],
            ["memory of an idle node", .. Idle.Select(idle => Human.Bytes(idle.MemoryBytes))],
            ["until all entities answer again after `kill -9`", .. Crashes.Select(Human.Duration)]])}

        """;

    private static double Ratio(RecordResult[] part) => part[0].Figures.Value / part[1].Figures.Value;

    private static string[] RowOf(RecordResult[] part) =>
    [
        part[0].Part.Title[..part[0].Part.Title.LastIndexOf(',')],
        .. ((Subject[])[Subject.AkkaUdp, Subject.Akka, Subject.Orleans]).Select(transport =>
            Array.Find(part, result => result.Transport == transport)?.Figures is { } of
                ? $"{of.Value:#,0} ({of.Values.Min():#,0}–{of.Values.Max():#,0}); {Median.Of(of.Processor):0.0} µs"
                : "not measured"),
        $"{Ratio(part):0.0} ×",
    ];

    private static string Table(IEnumerable<string> columns, IEnumerable<string[]> rows) =>
        string.Join('\n', rows.Prepend([.. columns.Select(_ => "---")]).Prepend([.. columns]).Select(row => $"| {string.Join(" | ", row)} |"));

    private static string Processor() => BenchmarkDotNet.Environments.HostEnvironmentInfo.GetCurrent().Cpu.Value.ToShortBrandName();

    private static string VersionOf(string file) =>
        FileVersionInfo.GetVersionInfo(file).ProductVersion?.Split('+', ' ')[0].TrimEnd('.') ?? "of an unknown version";
}
