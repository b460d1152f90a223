using System.Diagnostics;
using System.Text.Json.Nodes;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Lab.Topology;

namespace ActorUdp.Workbench.Lab.Messages;

/// <summary>All counters at the start or the end of a measured period.</summary>
/// <param name="Began">When reading them began, on the clock of <see cref="Stopwatch"/>.</param>
/// <param name="Nodes">The receiver, and then the senders.</param>
/// <param name="Flows">The competing TCP flows.</param>
/// <param name="Packets">The kernel's counters.</param>
/// <param name="Ended">When reading them ended.</param>
internal sealed record Look(long Began, NodeLook[] Nodes, FlowsLook Flows, PacketCounts Packets, long Ended)
{
    public MachineTime Machine { get; init; }
}

/// <summary>The figures of a measured period, or the medians of several. The properties are keys of <c>--json</c>.</summary>
/// <param name="GoodputBytesPerSecond">The payload of large messages and questions that the receiving actors got.</param>
/// <param name="ShareOfRate">Goodput divided by the rate of the policer or link. Null: there is no limit.</param>
/// <param name="RatioToFairShare">Goodput divided by what TCP would get with equal shares. Null: no limit, or no flows.</param>
/// <param name="DroppedShare">The share of dropped packets, including those of competing flows.</param>
/// <param name="SendersBytesPerSecond">The large messages of each sender, from the slowest to the fastest.</param>
/// <param name="SlowestToFastest">The ratio of the first and the last of them.</param>
/// <param name="FlowsBytesPerSecond">What each competing flow got, from the slowest to the fastest.</param>
/// <param name="Asks">The round trips of questions.</param>
internal sealed record PeriodFigures(
    double GoodputBytesPerSecond, double? ShareOfRate, double? RatioToFairShare, double DroppedShare,
    double[] SendersBytesPerSecond, double SlowestToFastest, double[] FlowsBytesPerSecond, PingFigures Asks)
{
    // The payload in a full packet of TCP with timestamps.
    private const double TcpPayloadShare = 1_448.0 / LabPath.PacketSize;

    private const double MostBusyShare = 0.9;

    /// <summary>Why the figures are not valid, for example because messages of ActorUdp took TCP.</summary>
    public string[] Problems { get; init; } = [];

    /// <summary>The share of the time in which the machine's processors had work.</summary>
    public double BusyShare { get; init; }

    /// <summary>Whether the figures may show the limit of the machine instead of that of the path.</summary>
    public bool LackedProcessorTime => BusyShare > MostBusyShare;

    /// <summary>Each run. Empty in a run.</summary>
    public IReadOnlyList<PeriodFigures> Runs { get; private init; } = [];

    /// <summary>Null in medians.</summary>
    public RunDetails? Details { get; private init; }

    public static PeriodFigures Between(Look from, Look to, PingLog log, AkkaScenario scenario)
    {
        (var first, var last) = (from.Nodes[0], to.Nodes[0]);
        var seconds = Stopwatch.GetElapsedTime(first.At, last.At).TotalSeconds;
        double[] senders = [.. last.Arrived.Zip(first.Arrived, (a, b) => (a - b) * scenario.Size / seconds)
            .Take(scenario.Senders).Order()];
        double[] flows = [.. to.Flows.Bytes.Select((bytes, i) => (bytes - from.Flows.Bytes.ElementAtOrDefault(i))
            / Stopwatch.GetElapsedTime(from.Flows.At, to.Flows.At).TotalSeconds).Order()];
        var answered = log.Answered.Count(at => at >= first.At && at < last.At);
        var goodput = senders.Sum() + (scenario.Sharded is null ? answered * MessageFormat.RecordSize / seconds : 0);
        var share = goodput / scenario.BytesPerSecond;
        var fair = TcpPayloadShare * senders.Length / (senders.Length + flows.Length);
        var packets = to.Packets.Since(from.Packets);
        return new PeriodFigures(
            goodput, share, flows.Length == 0 ? null : share / fair, packets.DroppedShare,
            senders, senders[0] / Math.Max(senders[^1], 1), flows, log.Between(from.Ended, to.Began))
        {
            Problems = [.. to.Nodes.Select(node => node.Problem).OfType<string>()],
            BusyShare = to.Machine.BusyShareSince(from.Machine),
            Details = new RunDetails(
                packets, to.Nodes.Sum(node => node.CompilingMs) - from.Nodes.Sum(node => node.CompilingMs),
                [.. from.Nodes.Skip(1).Select(node => node.Statistics)], [.. to.Nodes.Skip(1).Select(node => node.Statistics)]),
        };
    }

    /// <summary>Returns the medians of at least one run.</summary>
    public static PeriodFigures Of(IReadOnlyList<PeriodFigures> runs)
    {
        return new PeriodFigures(
            One(run => run.GoodputBytesPerSecond), Optional(run => run.ShareOfRate), Optional(run => run.RatioToFairShare),
            One(run => run.DroppedShare), Each(run => run.SendersBytesPerSecond), One(run => run.SlowestToFastest),
            Each(run => run.FlowsBytesPerSecond), PingFigures.Of(runs.Select(run => run.Asks)))
        {
            Problems = [.. runs.SelectMany(run => run.Problems).Distinct()],
            BusyShare = One(run => run.BusyShare),
            Runs = runs,
        };

        double One(Func<PeriodFigures, double> figure) => Median.Of(runs.Select(figure));

        double? Optional(Func<PeriodFigures, double?> figure) => figure(runs[0]) is null ? null : One(run => figure(run) ?? 0);

        double[] Each(Func<PeriodFigures, double[]> figures) =>
            [.. figures(runs[0]).Select((_, i) => One(run => figures(run).ElementAtOrDefault(i)))];
    }
}

/// <summary>What explains the figures of a run. The properties are keys of <c>--json</c>.</summary>
/// <param name="Packets">The kernel's counts.</param>
/// <param name="CompilingMs">How long all nodes compiled code. If it is long, so is the 99th percentile.</param>
/// <param name="StatisticsAtStart">ActorUdp's figures of each sender's connection.</param>
/// <param name="StatisticsAtEnd">The same at the end.</param>
internal sealed record RunDetails(
    PacketCounts Packets, double CompilingMs, JsonObject?[] StatisticsAtStart, JsonObject?[] StatisticsAtEnd);
