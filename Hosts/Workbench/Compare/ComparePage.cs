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
using ActorUdp.Workbench.Bench.Remote;
using Perfolizer.Helpers;

namespace ActorUdp.Workbench.Compare;

/// <summary>The result of <c>actorudp compare</c>, with its conditions.</summary>
/// <param name="Settings">Those of .NET, as a measured process has described them.</param>
/// <param name="Records">Messages per second.</param>
/// <param name="Latency">Latency at fixed rates.</param>
/// <param name="Everyday">The cost of a request at a low rate.</param>
/// <param name="Idle">An idle cluster with ActorUdp, and one with DotNetty.</param>
/// <param name="Crashes">The interruption with ActorUdp, and with DotNetty.</param>
/// <param name="Replacements">The orderly replacement of a node with ActorUdp, and with DotNetty.</param>
internal sealed record ComparePage(
    string Settings, RecordReport Records, RateReport Latency, EverydayReport Everyday, IdleFigures[] Idle, TimeSpan[] Crashes,
    TrafficVerdict[] Replacements)
{
    public const int IdleNodes = 3;
    public const int EverydayRate = 200;

    private const string BufferLimit = "/proc/sys/net/core/rmem_max";

    public static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(20);

    private IEnumerable<RecordResult[]> Parts => Records.Results.Where(result => !RecordPart.WithEntities.Contains(result.Part))
        .GroupBy(result => result.Part).Select(part => part.ToArray());

    private IEnumerable<string[]> EntityRows =>
        from own in Records.Results
        where RecordPart.WithEntities.Contains(own.Part) && own.Transport == Subject.AkkaUdp
        select RowOf([own, .. Records.Results.Where(other => other.Part == own.Part)], Subject.Orleans, Subject.Orleans);

    private IEnumerable<double> RecordRatios => Parts.Where(part => part[0].Part.Format is null).Select(part => Ratio(part, Subject.Akka));

    public string ToMarkdown() => $"""
        # ActorUdp compared with DotNetty

        **ActorUdp carried {RecordRatios.Min():0} to {RecordRatios.Max():0} times as many records per second as DotNetty on {Environment.ProcessorCount} cores.**
        A *record* is a C# record that is sent as one message. DotNetty is Akka's default transport, over TCP.
        Measured with `./actorudp compare`; the option `--plot` draws the chart in README.

        - Machine: {Processor()}, {Environment.ProcessorCount} logical cores for all processes together, {RuntimeInformation.OSDescription}, {RuntimeInformation.OSArchitecture}.
          All traffic uses loopback, without TLS. Loopback allows larger datagrams than Ethernet.{Buffers()}
        - Versions: {RuntimeInformation.FrameworkDescription}, ActorUdp {VersionOf(typeof(UdpTransport).Assembly.Location)} {(ReleaseProgram.IsPrecompiled ? "with" : "without")} the precompiled code (ReadyToRun) of its packages, Akka.NET {VersionOf(typeof(ActorSystem).Assembly.Location)}, Orleans {VersionOf(RivalProgram.Orleans.FileOf("Orleans.Core"))} and Proto.Actor {VersionOf(RivalProgram.ProtoActor.FileOf("Proto.Remote"))}.
        - All processes have the settings of a new web project: {Settings}.
          Orleans' documentation recommends the concurrent server garbage collector, too.
        - ActorUdp and DotNetty have their default settings, with two exceptions. They log less, and Akka's failure detector waits longer, so that
          it doesn't give up a node under full load.
        - Both send the same {MessageFormat.RecordSize} bytes of JSON for a record: Akka's default format. Much of ActorUdp's advantage comes from its faster
          serializer for that format. The row "Ask with a text" sends strings, which need no JSON, so it compares only the transports.
        - Orleans and Proto.Actor are other actor frameworks for .NET. Orleans sends from a client to a server, in its own binary format.

        ## Messages per second

        The rates are measured between two processes, after .NET has optimized the code. The transports take turns, and each gets {Records.Options.Runs} runs of {Records.Options.Time.TotalSeconds} s.
        Each cell starts with the median rate. The rates of the slowest and the fastest run follow in brackets. The last figure is the processor
        time for one message, in both processes together. The last column divides ActorUdp's median by the median of the transport
        named in that column's heading.
        The rows "one way" use `Tell`, without an answer. There, the sender pauses while too many of its messages haven't arrived yet.
        In the rows "Ask", each client has 50 requests open at a time.

        {Table(["", "ActorUdp", "DotNetty", "Orleans", "ActorUdp : DotNetty"], Parts.Where(part => !IsProtobuf(part)).Select(part => RowOf(part, Subject.Orleans, Subject.Akka)))}

        In the next table, a proxy asks sharded entities in {AnsweringEntity.Shards} shards with a small record, and Orleans' client asks grains.
        Each request has a timeout. The runs begin when the rate has stopped rising.

        {Table(["", "ActorUdp", "DotNetty", "Orleans", "ActorUdp : Orleans"], EntityRows)}

        Proto.Actor needs Protobuf. For the next table, all three transports therefore send the same small Protobuf messages.
        A request contains a number, and has a timeout. A one-way message contains {ProtobufMessages.Length} characters.
        Proto.Actor has its default settings, with which it sends batches of messages over gRPC.

        {Table(["", "ActorUdp", "DotNetty", "Proto.Actor", "ActorUdp : Proto.Actor"], Parts.Where(IsProtobuf).Select(part => RowOf(part, Subject.ProtoActor, Subject.ProtoActor)))}

        ## Latency

        Records are sent one way at fixed rates. A record's latency starts when it is due to be sent, and ends when the actor receives it.
        If the sender's timer is late, that delay counts too. This matters on Windows, whose timer is less exact.
        *p50* is the time within which half of the records arrive. *p99* is the time for 99 % of them, and *p99.9* for 99.9 %.
        Each figure is the median of {Latency.Options.Runs} runs of {Latency.Options.Time.TotalSeconds} s, and the transports take turns. p99.9 is less exact, because it depends on few records.

        {Latency.Note}

        {Table(RateReport.Columns, Latency.Results.Select(RateReport.RowOf))}

        ## At an everyday rate

        A proxy asks sharded entities {EverydayRate} times a second, with datagrams of Ethernet's size.
        {EverydayReport.Note}

        {Table(EverydayReport.Columns, Everyday.Results.Select(EverydayReport.RowOf))}

        ## Clusters

        There are three tests, and each runs once for each transport.

        **Idle nodes.** Each transport has an idle cluster of {IdleNodes} nodes. Both clusters are measured at the same time, for {IdleTime.TotalSeconds} s. The measurement begins
        {IdleCluster.WarmUp.TotalSeconds} s after the nodes have joined. Until then, .NET still compiles code.

        **A crash.** One of 4 nodes is killed, but not the oldest. A client asks each of 200 sharded entities every 100 ms. The table shows how
        long it takes until all of them answer again. Requests may be lost until then.
        ActorUdp runs with `fast-failover = on`, which isn't its default. With DotNetty, the cluster waits for Akka's default timeouts.
        With ActorUdp, it waits for the same timeouts if that setting is off, or if a whole machine stops answering.

        **A node is replaced.** One of {DeployRun.Workers} nodes leaves in an orderly way, but not the oldest. A new node joins.
        Meanwhile, persistent entities get {DeployPlan.DefaultRate:#,0} requests per second. A request counts as lost if no entity has stored it in the journal.

        {Table(["", "ActorUdp", "DotNetty"], [
            ["processor time of an idle node", .. Idle.Select(idle => $"{idle.CoreShare:0.0 %} of a core")],
            ["memory of an idle node", .. Idle.Select(idle => Human.Bytes(idle.MemoryBytes))],
            ["until all entities answer again after `kill -9`", .. Crashes.Select(Human.Duration)],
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

    internal static string Round(double rate) => $"{Math.Round(rate / 100) * 100:#,0}";

    internal static string Buffers() => File.Exists(BufferLimit)
        ? $" Linux limits a socket's receive buffer to {File.ReadAllText(BufferLimit).Trim()} bytes (`net.core.rmem_max`)."
        : "";

    internal static string Table(IEnumerable<string> columns, IEnumerable<string[]> rows) =>
        string.Join('\n', rows.Prepend([.. columns.Select(_ => "---")]).Prepend([.. columns]).Select(row => $"| {string.Join(" | ", row)} |"));

    internal static string Processor() => BenchmarkDotNet.Environments.HostEnvironmentInfo.GetCurrent().Cpu.Value.ToShortBrandName();

    internal static string VersionOf(string file) =>
        FileVersionInfo.GetVersionInfo(file).ProductVersion?.Split('+', ' ')[0].TrimEnd('.') ?? "of an unknown version";
}
