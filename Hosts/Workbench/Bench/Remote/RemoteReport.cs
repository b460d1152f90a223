using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench.Figures;
using ActorUdp.Workbench.Bench.Report;

namespace ActorUdp.Workbench.Bench.Remote;

/// <summary>The result of the comparison.</summary>
internal sealed record RemoteReport : IBenchReport
{
    public required BenchOptions Options { get; init; }

    /// <summary>These count requests. Each is two messages, with its answer.</summary>
    public required BenchReport[] PingPong { get; init; }

    public required BenchReport OneWay { get; init; }

    public required BenchReport Region { get; init; }

    public required BenchReport Questions { get; init; }

    public required BenchReport BesideLarge { get; init; }

    private IEnumerable<Line> Lines
    {
        get
        {
            yield return Line.Of(
                $"one way, {Options.Size} B, msg/s", OneWay, f => f.Values, "≥ 8 ×, TCP ≥ 4 ×",
                (udp, tcp, rival) => udp >= 8 * rival && tcp >= 4 * rival);
            foreach (var report in PingPong)
            {
                yield return Line.Of(
                    $"ping-pong, {report.Options.Clients} {(report.Options.Clients == 1 ? "client" : "clients")}, msg/s",
                    report, f => f.Values.Select(requests => 2 * requests), "≥ 3 ×", (udp, _, rival) => udp >= 3 * rival);
            }
            yield return Line.Of(
                $"shard region, one way, {Options.Size} B, msg/s", Region, f => f.Values,
                "≥ 4 ×", (udp, _, rival) => udp >= 4 * rival);
            yield return Line.Of("Ask p50, µs", Questions, f => f.Values, "≤ 1 ×", (udp, _, rival) => udp <= rival);
            yield return Line.Of("Ask p99, µs", Questions, P99, "≤ 1 ×", (udp, _, rival) => udp <= rival);
            var size = Human.Bytes(BesideLarge.Options.Size);
            yield return Line.Of(
                $"Ask p99 beside messages of {size}, µs", BesideLarge, P99, "≤ 15,000", (udp, _, _) => udp <= 15_000);
            yield return Line.Of("those meanwhile, MB/s", BesideLarge, f => f.Rates, "≥ 500", (udp, _, _) => udp >= 500);
            yield return Line.Of("allocated for a message one way, B", OneWay, Allocated, "≤ 400", (udp, _, _) => udp <= 400);

            static IEnumerable<double> P99(SubjectFigures figures) => figures.Runs.Select(run => run.Pings!.Corrected.P99);

            static IEnumerable<double> Allocated(SubjectFigures figures) =>
                figures.Runs.Select(run => (run.Sender.Allocated + run.Receiver.Allocated) / run.Messages);
        }
    }

    public JsonObject ToJson() => new()
    {
        ["bench"] = "remote",
        ["seconds"] = Options.Time.TotalSeconds,
        ["results"] = new JsonArray([.. Lines.Select(l => l.ToJson())]),
        ["pingPong"] = new JsonObject(PingPong.SelectMany(report => report.Subjects, (report, f) => KeyValuePair.Create(
            $"{f.Name}/{report.Options.Clients}", JsonSerializer.SerializeToNode(f.Values.Select(v => Math.Round(2 * v)))))),
        ["oneWay"] = OneWay.ToJson(),
        ["region"] = Region.ToJson(),
        ["questions"] = Questions.ToJson(),
        ["besideLarge"] = BesideLarge.ToJson(),
    };

    public void Print()
    {
        Output.Line(
            $"Akka references between two processes{(Options.TlsFolder is null ? "" : ", with TLS")}, in turn; "
                + $"medians of {Options.Runs} runs of {Options.Time.TotalSeconds:0.##} s");
        Output.Line(
            $"Ask has {Questions.Options.Runs} runs of {Questions.Options.Time.TotalSeconds:0.##} s. "
                + "Ratios are those of the means, ± their standard error");
        ResultTable.Print(
            ["", "ActorUdp, UDP", "ActorUdp, TCP", "DotNetty, TCP", "UDP : DotNetty", "wanted", "held"],
            Lines.Select(l => l.ToRow()));
    }

    /// <param name="What">What was measured.</param>
    /// <param name="Udp">The figure of ActorUdp with UDP.</param>
    /// <param name="Tcp">The figure of ActorUdp with TCP.</param>
    /// <param name="Rival">The figure of DotNetty.</param>
    /// <param name="Ratio">The ratio of ActorUdp with UDP to DotNetty.</param>
    /// <param name="Wanted">The required result.</param>
    /// <param name="Holds">Whether the result is as required.</param>
    private sealed record Line(
        string What, double Udp, double Tcp, double Rival, Ratio Ratio, string Wanted, Func<double, double, double, bool> Holds)
    {
        private bool IsHeld => Holds(Udp, Tcp, Rival);

        public static Line Of(
            string what, BenchReport report, Func<SubjectFigures, IEnumerable<double>> figures, string wanted,
            Func<double, double, double, bool> holds)
        {
            double[][] runs = [.. report.Subjects.Select(subject => figures(subject).ToArray())];
            return new(
                what, Median.Of(runs[0]), Median.Of(runs[1]), Median.Of(runs[2]), Ratio.Of(runs[0], runs[2]), wanted, holds);
        }

        public string[] ToRow() =>
            [What, $"{Udp:#,0}", $"{Tcp:#,0}", $"{Rival:#,0}", $"{Ratio}", Wanted, IsHeld ? "yes" : "NO"];

        public JsonObject ToJson() => new()
        {
            ["what"] = What,
            ["udp"] = Math.Round(Udp, 1),
            ["tcp"] = Math.Round(Tcp, 1),
            ["dotNetty"] = Math.Round(Rival, 1),
            ["ratio"] = Math.Round(Ratio.Value, 3),
            ["standardError"] = Ratio.Error is { } error ? Math.Round(error, 3) : null,
            ["wanted"] = Wanted,
            ["held"] = IsHeld,
        };
    }
}
