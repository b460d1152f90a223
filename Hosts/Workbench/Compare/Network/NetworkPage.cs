using System.Net;
using System.Runtime.InteropServices;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench;

namespace ActorUdp.Workbench.Compare.Network;

/// <summary>The result of <c>compare --peer</c>, with its conditions.</summary>
/// <param name="From">The address of the measuring machine.</param>
/// <param name="To">That of the listener.</param>
/// <param name="Settings">Those of .NET, as a measured process has described them.</param>
/// <param name="Plan">The number and length of runs.</param>
/// <param name="Runs">All runs of both transports.</param>
internal sealed record NetworkPage(
    IPAddress From, IPAddress To, string Settings, NetworkPlan Plan, IReadOnlyList<NetworkRun> Runs)
{
    private static readonly string _largeSize = $"{CompareSystem.Large.Size / 1_000} KB";

    public string ToMarkdown() => $"""
        # ActorUdp compared with DotNetty between two machines

        Measured from {From} to {To} with `./actorudp compare --peer` on {DateTime.UtcNow:yyyy-MM-dd}.
        {DescribePath()}

        {ComparePage.Table(["", "ActorUdp", "DotNetty", "ActorUdp : DotNetty"], Rows())}

        Each figure is the median of {Plan.Runs} alternating runs of {Plan.Time.TotalSeconds} s, with the lowest and highest run.
        For rates, a ratio above 1 means that ActorUdp is faster. For times, a ratio below 1 does.

        ## Conditions

        - Measuring machine: {ComparePage.Processor()}, {Environment.ProcessorCount} logical cores,
          {RuntimeInformation.OSDescription}, {RuntimeInformation.OSArchitecture}.{ComparePage.Buffers()}
        - Versions: {RuntimeInformation.FrameworkDescription}, ActorUdp {ControlConnection.Version},
          Akka.NET {ComparePage.VersionOf(typeof(ActorSystem).Assembly.Location)}.
        - The processes have the settings of a new web project: {Settings}.
        - Both transports have their default settings, without TLS and logging, and with `untrusted-mode = on`. The listener has
          `actor-udp.send-socket = shared`.
        - A record has {CompareSystem.Records.Size} bytes in Akka's default JSON format.
          ActorUdp has a faster serializer for it. Large messages are arrays of random bytes, so they show the transports alone.
        - One way, the receiver allows {CompareSystem.Records.MaximumUncounted:#,0} records
          or {CompareSystem.Large.MaximumUncounted} large messages to be under way.
          A run ends when it has confirmed the last one. All times come from the clock of the measuring machine.
        - `Ask` sends {CompareSystem.Questions.PingSize} bytes, and gets them back.
          Alone, each request follows the previous answer.
          Beside large messages, a request is due every {CompareSystem.Questions.Interval.TotalMilliseconds} ms.
          Its time counts from then. This includes the sender's timer, which is coarse on Windows.

        """;

    private static string Count(double value) => $"{value:#,0}";

    private static string Time(double microseconds) => Human.Duration(TimeSpan.FromMicroseconds(microseconds));

    private static string Digits(double value) =>
        value.ToString(value < 1 ? "0.00#" : value < 100 ? "0.0" : "#,0", provider: null);

    private static double Megabytes(PartFigures figures) => figures.PerSecond * CompareSystem.Large.Size / 1e6;

    private string DescribePath()
    {
        NetworkRun[] runs = [.. Runs.Where(run => run.Transport == Subject.AkkaUdp)];
        var overTcp = runs.Count(run => run.HasUsedTcp);
        return overTcp == 0
            ? "ActorUdp used UDP in both directions."
            : $"**ActorUdp fell back to TCP in {overTcp} of its {runs.Length} runs, so those runs don't measure UDP.**\n"
                + "UDP was blocked or didn't answer in at least one direction. Open ActorUdp's UDP port on both machines.";
    }

    private string[][] Rows() =>
    [
        Row("records one way, per second", NetworkPart.Records, figures => figures.PerSecond, Count),
        Row("`Ask` alone, p50", NetworkPart.Ask, figures => figures.Latency!.P50, Time),
        Row("`Ask` alone, p99", NetworkPart.Ask, figures => figures.Latency!.P99, Time),
        Row($"messages of {_largeSize} one way, MB/s", NetworkPart.Large, Megabytes, Digits),
        Row($"`Ask` beside messages of {_largeSize}, p50", NetworkPart.AskBesideLarge, figures => figures.Latency!.P50, Time),
        Row($"`Ask` beside messages of {_largeSize}, p99", NetworkPart.AskBesideLarge, figures => figures.Latency!.P99, Time),
        Row("those messages meanwhile, MB/s", NetworkPart.AskBesideLarge, Megabytes, Digits),
    ];

    private string[] Row(string title, NetworkPart part, Func<PartFigures, double> figure, Func<double, string> format)
    {
        double[][] values = [.. NodeProcesses.Transports.Select(transport =>
            Runs.Where(run => run.Transport == transport && run.Part == part).Select(run => figure(run.Figures)).ToArray())];
        return
        [
            title,
            .. values.Select(runs => $"{format(Median.Of(runs))} ({format(runs.Min())}–{format(runs.Max())})"),
            $"{Digits(Median.Of(values[0]) / Median.Of(values[1]))} ×",
        ];
    }
}
