using ActorUdp.Workbench.Lab.Messages;

namespace ActorUdp.Workbench.Lab.Acceptance;

/// <summary>A figure beside its limit. The properties are keys of <c>--json</c>.</summary>
/// <param name="Figure">What was measured.</param>
/// <param name="Value">The median of the runs.</param>
/// <param name="Limit">What must hold.</param>
/// <param name="Holds">Null: the limit isn't a number, so the reader compares the value with that of an earlier version.</param>
internal sealed record Check(string Figure, double Value, string Limit, bool? Holds = null)
{
    public static Check AtLeast(string figure, double? value, double limit) =>
        new(figure, value ?? 0, $"at least {limit:0.##}", value >= limit);

    public static Check AtMost(string figure, double value, double limit) =>
        new(figure, value, $"at most {limit:0.##}", value <= limit);
}

/// <summary>A scenario, and the limits for its figures.</summary>
internal sealed record Cell(AkkaScenario Scenario, Func<AkkaReport, Check[]> Judge, int Runs = 3, bool NeedsDotNetty = false);

/// <summary>A row of the table.</summary>
/// <param name="Name">The name on the command line and in results.</param>
/// <param name="CellsOf">Returns its cells for a round-trip time in milliseconds.</param>
internal sealed record Row(string Name, Func<double, IEnumerable<Cell>> CellsOf);

/// <summary>What ActorUdp must achieve on shared and policed networks, with default settings.</summary>
internal static class AcceptanceTable
{
    private const double ShortRttMs = 0.1;
    private const long LinkRate = 200_000_000;

    private static readonly int[] _queueBytes = [64_000, 1_000_000];

    private static readonly Policer[] _policers =
    [
        .. from policer in (Policer[])[new(5_000_000), new(25_000_000), new(20_000, CountsPackets: true)]
           from bucket in (BucketSize[])[BucketSize.Deep, BucketSize.Shallow]
           select policer with { Bucket = bucket },
    ];

    public static IReadOnlyList<double> RttsMs { get; } = [ShortRttMs, 2, 20];

    public static IReadOnlyList<Row> Rows { get; } =
    [
        new("policer", Policed), new("policer-tcp", PolicedBesideTcp), new("flows", BesideFlows), new("senders", ManySenders),
        new("policer-senders", PolicedSenders), new("loss", Lossy),
    ];

    /// <summary>Compares the large messages' rates. If processor time was lacking, the ratio gets no verdict.</summary>
    public static IEnumerable<Check> AgainstDotNetty(AkkaReport report)
    {
        if (report is not { Scenario.OnlyAsks: false, DotNetty.Measured.GoodputBytesPerSecond: > 0 and var rival })
            return [];
        var check = Check.AtLeast("rate divided by DotNetty's", Of(report).GoodputBytesPerSecond / rival, 0.9);
        return [report.IsValid ? check : check with { Holds = null }];
    }

    private static IEnumerable<Cell> Policed(double rtt) => _policers.Select(policer => new Cell(
        new(new(RttMs: rtt)) { Policer = policer },
        report => [.. AgainstDotNetty(report), AskP99(report, 30 + (3 * rtt))],
        NeedsDotNetty: true));

    // Half of an equal share.
    private static IEnumerable<Cell> PolicedBesideTcp(double rtt) =>
        from policer in _policers
        where policer.Bucket == BucketSize.Deep
        select new Cell(new(new(RttMs: rtt)) { Policer = policer, Flows = 1 }, report =>
        [
            Share(report, 0.25),
            Check.AtLeast("TCP's share of the rate", Of(report).FlowsBytesPerSecond.Sum() / policer.BytesPerSecond, 0.25),
        ]);

    private static IEnumerable<Cell> BesideFlows(double rtt) =>
        from link in Links(rtt)
        from flows in (int[])[1, 4]
        select new Cell(new(link) { Flows = flows, AfterFlowsSeconds = 5 }, report =>
        [
            new("ratio to the fair share", Of(report).RatioToFairShare ?? 0, "0.6 to 1.6",
                Of(report).RatioToFairShare is >= 0.6 and <= 1.6),
            Check.AtLeast(
                "TCP's part of an equal share",
                Of(report).FlowsBytesPerSecond.Average() * (flows + 1) / (LinkRate / 8), 0.4),
            Check.AtLeast("afterwards: share of the rate", report.ActorUdp.AfterFlows!.ShareOfRate, 0.85),
            new("afterwards: Ask p50, ms", report.ActorUdp.AfterFlows.Asks.P50Ms, "as in earlier versions"),
            new("afterwards: Ask p99, ms", report.ActorUdp.AfterFlows.Asks.P99Ms, "as in earlier versions"),
        ]);

    private static IEnumerable<Cell> ManySenders(double rtt) =>
        from link in Links(rtt)
        from senders in (int[])[2, 8]
        select new Cell(
            new(link) { Senders = senders, ReceiveBufferBytes = 208 * 1024 },
            report =>
                [Share(report, 0.85), Check.AtLeast("slowest/fastest", Of(report).SlowestToFastest, 0.5), Dropped(report, 5)]);

    private static IEnumerable<Cell> PolicedSenders(double rtt) =>
        from policer in _policers
        from senders in (int[])[2, 8]
        select new Cell(
            new(new(RttMs: rtt)) { Policer = policer, Senders = senders },
            report => [AskP99(report, 100)]);

    private static IEnumerable<Cell> Lossy(double rtt) =>
    [
        new(new(new(LossPercent: 1, rtt)) { OnlyAsks = true },
            report =>
            [
                AskP99(report, 4 + (3 * rtt)),
                .. report.DotNetty is { Measured.Asks.P99Ms: var rival }
                    ? [Check.AtMost("Ask p99 divided by DotNetty's", Of(report).Asks.P99Ms / rival, 0.5)]
                    : (Check[])[],
            ],
            Runs: 7, NeedsDotNetty: rtt <= ShortRttMs),
        new(new(Links(rtt)[^1] with { LossPercent = 1 }),
            report => [.. AgainstDotNetty(report)], NeedsDotNetty: true),
    ];

    private static LabPath[] Links(double rtt) =>
        [.. _queueBytes.Select(bytes => new LabPath(RttMs: rtt, BitsPerSecond: LinkRate) { Queue = new(bytes) })];

    private static PeriodFigures Of(AkkaReport report) => report.ActorUdp.Measured;

    private static Check Share(AkkaReport report, double limit) =>
        Check.AtLeast("share of the rate", Of(report).ShareOfRate, limit);

    private static Check Dropped(AkkaReport report, double percent) =>
        Check.AtMost("dropped, %", 100 * Of(report).DroppedShare, percent);

    // Percentiles don't include questions without an answer.
    private static Check AskP99(AkkaReport report, double limit) => Of(report).Asks is { Unanswered: > 0 and var unanswered }
        ? Check.AtMost("Asks without an answer", unanswered, 0)
        : Check.AtMost("Ask p99, ms", Of(report).Asks.P99Ms, limit);
}
