using System.Diagnostics;
using System.Runtime.InteropServices;
using ActorUdp.Cli.Application;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Deploy;
using ActorUdp.Workbench.Bench.Everyday;
using ActorUdp.Workbench.Bench.Nodes;
using ActorUdp.Workbench.Bench.Rates;
using ActorUdp.Workbench.Bench.Records;
using Perfolizer.Helpers;

namespace ActorUdp.Workbench.Compare;

/// <summary>The result of <c>actorudp compare</c>, with its conditions.</summary>
/// <param name="Settings">Those of .NET, as a measured process has described them.</param>
/// <param name="Records">Messages per second.</param>
/// <param name="Latency">Latency at fixed rates.</param>
/// <param name="Everyday">The cost of a request at a low rate.</param>
/// <param name="Idle">An idle cluster with ActorUdp, and one with DotNetty.</param>
/// <param name="Crashes">The interruption with ActorUdp, and with DotNetty.</param>
/// <param name="Restarts">The same if the process restarts at once.</param>
/// <param name="Replacements">The orderly replacement of a node with ActorUdp, and with DotNetty.</param>
internal sealed record ComparePage(
    string Settings, RecordReport Records, RateReport Latency, EverydayReport Everyday, IdleFigures[] Idle, TimeSpan[] Crashes,
    TimeSpan[] Restarts, TrafficVerdict[] Replacements)
{
    public const int IdleNodes = 3;

    private const string BufferLimit = "/proc/sys/net/core/rmem_max";

    public static IReadOnlyList<int> EverydayRates { get; } = [200, 3_000, 10_000];

    public static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(20);

    /// <summary>Longer than a replacement takes with either transport.</summary>
    public static readonly TimeSpan SendingTime = TimeSpan.FromSeconds(45);

    private IEnumerable<RecordResult[]> Parts => Records.Results.Where(result => !RecordPart.WithEntities.Contains(result.Part))
        .GroupBy(result => result.Part).Select(part => part.ToArray());

    private IEnumerable<string[]> EntityRows =>
        from own in Records.Results
        where RecordPart.WithEntities.Contains(own.Part) && own.Transport == Subject.AkkaUdp
        select RowOf([own, .. Records.Results.Where(other => other.Part == own.Part)], Subject.Orleans, Subject.Orleans);

    public string ToMarkdown() => $"""
        # ActorUdp compared with DotNetty

        `./actorudp compare` measures all figures on this page, and `--plot` draws the chart. Rates vary by a third between runs, so
        compare them only within a row.

        - Machine: {Processor()}, {Environment.ProcessorCount} logical cores for all processes together, {RuntimeInformation.OSDescription}, {RuntimeInformation.OSArchitecture}.{Buffers()}
        - Traffic uses loopback, and is unencrypted unless a row says otherwise. ActorUdp's datagrams have Ethernet's size. TCP keeps
          loopback's larger packets.
        - Versions: {RuntimeInformation.FrameworkDescription}, ActorUdp {VersionOf(typeof(UdpTransport).Assembly.Location)} {(ReleaseProgram.IsPrecompiled ? "with" : "without")} the precompiled code of its packages, Akka.NET {VersionOf(typeof(ActorSystem).Assembly.Location)}, Orleans {VersionOf(RivalProgram.Orleans.FileOf("Orleans.Core"))} and Proto.Actor {VersionOf(RivalProgram.ProtoActor.FileOf("Proto.Remote"))}.
        - All processes have the settings of a new web project: {Settings}. Akka logs less, and its failure detector waits longer.
        - *The record* is a C# record with {MessageFormat.RecordSize} bytes of JSON. Much of ActorUdp's advantage comes from its faster serializer for that
          format. Texts and arrays need no JSON.

        ## Messages per second

        Each transport has two processes, and they take turns. A cell has the median of {Records.Options.Runs} runs of {Records.Options.Time.TotalSeconds} s, their range, and the
        processor time for one message in both processes. In the encrypted row, ActorUdp has a secret, and DotNetty has TLS.

        {Table(["", "ActorUdp", "DotNetty", "Orleans", "ActorUdp : DotNetty"], Parts.Where(part => !IsProtobuf(part)).Select(part => RowOf(part, Subject.Orleans, Subject.Akka)))}

        A proxy asks sharded entities with a small record, and Orleans' client asks grains:

        {Table(["", "ActorUdp", "DotNetty", "Orleans", "ActorUdp : Orleans"], EntityRows)}

        All three send the same small Protobuf messages:

        {Table(["", "ActorUdp", "DotNetty", "Proto.Actor", "ActorUdp : Proto.Actor"], Parts.Where(IsProtobuf).Select(part => RowOf(part, Subject.ProtoActor, Subject.ProtoActor)))}

        ## Latency

        Records are sent one way at fixed rates. Their latency counts from the time when they are due. *p99* is the time within which 99 %
        arrive. DotNetty is only measured at rates that it can carry.

        {Table(RateReport.Columns, Latency.Results.Select(RateReport.RowOf))}

        ## At everyday rates

        A proxy asks sharded entities at fixed rates. The requests of each millisecond start together, as in a web server.
        {EverydayReport.Note}

        {Table(EverydayReport.Columns, Everyday.Results.Select(EverydayReport.RowOf))}

        ## Clusters

        Each test runs once for each transport.

        - **Idle:** {IdleNodes} nodes, {IdleCluster.WarmUp.TotalSeconds} s after they have joined.
        - **A crash:** one of 4 nodes is killed, but not the oldest. ActorUdp has `fast-failover = on`. Without that setting, it waits as long
          as DotNetty.
        - **A replacement:** one of {DeployRun.Workers} nodes leaves, but not the oldest, and a new one joins. Persistent entities get {DeployPlan.DefaultRate:#,0} requests
          per second for {SendingTime.TotalSeconds} s. A request is lost if no entity has stored it. DotNetty's losses vary widely.

        {Table(["", "ActorUdp", "DotNetty"], [
            ["processor time of an idle node", .. Idle.Select(idle => $"{idle.CoreShare:0.0 %} of a core")],
            ["memory of an idle node", .. Idle.Select(idle => Human.Bytes(idle.MemoryBytes))],
            ["until all entities answer again after `kill -9`", .. Crashes.Select(Human.Duration)],
            ["the same if the process restarts at once", .. Restarts.Select(Human.Duration)],
            ["lost requests while a node is replaced", .. Replacements.Select(of => $"{of.Lost.Count:#,0} of {of.Sent:#,0}")]])}

        """;

    private static bool IsProtobuf(RecordResult[] part) => part[0].Part.Format == MessageFormat.Protobuf;

    private static double Ratio(RecordResult[] part, Subject rival) =>
        part[0].Figures.Value / part.First(result => result.Transport == rival).Figures.Value;

    private static string[] RowOf(RecordResult[] part, Subject framework, Subject rival) =>
    [
        part[0].Part.Subject + (part[0].Format == MessageFormat.Fast.Name ? ", ActorUdp with fast messages" : ""),
        .. ((Subject[])[Subject.AkkaUdp, Subject.Akka, framework]).Select(transport =>
            Array.Find(part, result => result.Transport == transport)?.Figures is { } of
                ? $"{Round(of.Value)} ({Round(of.Values.Min())}–{Round(of.Values.Max())}); {Median.Of(of.Processor):0.0} µs"
                : "not measured"),
        $"{Ratio(part, rival).ToString(Ratio(part, rival) < 10 ? "0.0" : "0", provider: null)} ×",
    ];

    internal static string Round(double rate) => $"{(rate < 1_000 ? rate : Math.Round(rate / 100) * 100):#,0}";

    internal static string Buffers() => File.Exists(BufferLimit)
        ? $" Linux limits a socket's receive buffer to {File.ReadAllText(BufferLimit).Trim()} bytes (`net.core.rmem_max`)."
        : "";

    internal static string Table(IEnumerable<string> columns, IEnumerable<string[]> rows) =>
        string.Join(
            '\n',
            rows.Prepend([.. columns.Select(_ => "---")]).Prepend([.. columns]).Select(row => $"| {string.Join(" | ", row)} |"));

    internal static string Processor() =>
        BenchmarkDotNet.Environments.HostEnvironmentInfo.GetCurrent().Cpu.Value.ToShortBrandName();

    internal static string VersionOf(string file) =>
        FileVersionInfo.GetVersionInfo(file).ProductVersion?.Split('+', ' ')[0].TrimEnd('.') ?? "of an unknown version";
}
