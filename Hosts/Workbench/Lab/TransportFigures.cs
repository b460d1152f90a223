using System.Text.Json.Nodes;

namespace ActorUdp.Workbench.Lab;

/// <summary>The figures of a transport on a path, of one run or of several. The properties are keys of <c>--json</c>.</summary>
/// <param name="GoodputOfRuns">The payload that the receiving application got, in bits per second.</param>
/// <param name="ThirdHostGoodputBitsPerSecond">The same for the third host. Null: there is none.</param>
/// <param name="Pings">One for each channel or connection.</param>
/// <param name="FirstPingAfterCutMs">From the end of the cut to the first answer. Null: there was no cut, or no answer.</param>
/// <param name="RecoveryAfterCutMs">From the end of the cut until goodput had recovered. Null: no cut, or not in time.</param>
/// <param name="Delivery">The numbers of messages.</param>
/// <param name="Statistics">Figures of the transport itself, for each run.</param>
internal sealed record TransportFigures(
    double[] GoodputOfRuns, double? ThirdHostGoodputBitsPerSecond, PingPair[] Pings, double? FirstPingAfterCutMs,
    double? RecoveryAfterCutMs, Delivery Delivery, JsonNode?[] Statistics)
{
    public double GoodputBitsPerSecond => Median.Of(GoodputOfRuns);

    /// <summary>Returns the medians of at least one run, and the sums of their counts.</summary>
    public static TransportFigures Of(IReadOnlyList<TransportFigures> runs)
    {
        Delivery[] counts = [.. runs.Select(run => run.Delivery)];
        return new TransportFigures(
            [.. runs.SelectMany(run => run.GoodputOfRuns)],
            MedianOf(run => run.ThirdHostGoodputBitsPerSecond),
            [.. runs.SelectMany(run => run.Pings).GroupBy(pings => pings.On).Select(
                same => new PingPair(
                    same.Key, PingFigures.Of(same.Select(p => p.Idle)), PingFigures.Of(same.Select(p => p.BesideBulk))))],
            MedianOf(run => run.FirstPingAfterCutMs),
            MedianOf(run => run.RecoveryAfterCutMs),
            new Delivery(
                counts.Sum(c => c.Accepted), counts.Sum(c => c.Received), counts.All(c => c.Drained),
                counts.Sum(c => c.Doubled), counts.Sum(c => c.Disordered), counts.Sum(c => c.Damaged)),
            [.. runs.SelectMany(run => run.Statistics)]);

        // Null: a run has none.
        double? MedianOf(Func<TransportFigures, double?> figure) =>
            runs.Any(run => figure(run) is null) ? null : Median.Of(runs.Select(run => figure(run)!.Value));
    }
}

/// <summary>Pings without and beside a bulk transfer.</summary>
internal sealed record PingPair(string On, PingFigures Idle, PingFigures BesideBulk);

/// <summary>The round trips of some pings.</summary>
internal sealed record PingFigures(long Answered, int Unanswered, double P50Ms, double P99Ms, double MaxMs)
{
    public static PingFigures Of(IEnumerable<PingFigures> runs) => new(
        runs.Sum(r => r.Answered), runs.Sum(r => r.Unanswered),
        Median.Of(runs.Select(r => r.P50Ms)), Median.Of(runs.Select(r => r.P99Ms)), Median.Of(runs.Select(r => r.MaxMs)));
}

/// <summary>The numbers of bulk messages. <c>Drained</c> says whether there was enough time for all to arrive.</summary>
internal sealed record Delivery(long Accepted, long Received, bool Drained, long Doubled, long Disordered, long Damaged)
{
    /// <summary>Whether no message was lost, duplicated, disordered or damaged. Some may still be on their way.</summary>
    public bool IsRight => Doubled + Disordered + Damaged == 0 && (Drained ? Received == Accepted : Received <= Accepted);

    public override string ToString() =>
        !IsRight ? $"WRONG: {Received} of {Accepted}, {Doubled} doubled, {Disordered} out of order, {Damaged} damaged"
        : Drained ? "all, once"
        : "all so far, once";
}
