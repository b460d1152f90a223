using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench.Figures;
using ActorUdp.Workbench.Bench.Records;

namespace ActorUdp.Workbench.Bench.Rates;

/// <summary>Measures the latency of records at fixed rates, one way, over ActorUdp, DotNetty and Orleans in turn.</summary>
internal static class RateBench
{
    public static readonly int[] UsualRates = [1_000, 3_000, 10_000, 30_000, 100_000, 300_000];

    // With a longer median, in microseconds, a transport hasn't kept up. At higher rates, its queue would only grow faster.
    private const double Behind = 100_000;

    /// <summary>How many runs there are at most, for progress.</summary>
    public static int RunsOf(BenchOptions options, IReadOnlyList<int> rates) => options.Runs * (1 + (3 * (rates.Count + 2)));

    /// <param name="run">Has the processes.</param>
    /// <param name="options">The number and length of runs, and the settings.</param>
    /// <param name="rates">Messages per second. Half of DotNetty's highest rate is added, and five times that.</param>
    /// <param name="highest">DotNetty's highest rate; null: it is measured.</param>
    /// <exception cref="CommandException">A transport failed.</exception>
    public static async Task<RateReport> RunAsync(
        BenchRun run, BenchOptions options, IReadOnlyList<int> rates, double? highest = null)
    {
        options =
            RecordPart.OneWay.Options(options) with { Size = MessageFormat.RecordSize, Format = MessageFormat.Default.Name };
        highest ??= (await run.MeasureAsync([options with { Main = Subject.Akka }], waitsForCompiler: true))[0].Value;
        var half = (int)Math.Max(highest.Value / 2, 1);

        // Orleans would be measured without TLS.
        Subject[] subjects = options.TlsFolder is null
            ? [Subject.AkkaUdp, Subject.Akka, Subject.Orleans]
            : [Subject.AkkaUdp, Subject.Akka];
        List<SubjectPair> pairs = [.. await run.ConnectAsync(
            [.. subjects.Select(
                subject => options with { Main = subject, Format = subject == Subject.Orleans ? null : options.Format })])];
        await Compilation.CompleteAsync(pairs, (pair, time) => pair.PaceAsync(half, time)).ConfigureAwait(false);
        foreach (var pair in pairs)
            await pair.PaceAsync(half, options.WarmUp).ConfigureAwait(false);

        List<RateResult> results = [];
        foreach (var rate in rates.Append(half).Append(5 * half).Distinct().Order())
        {
            // A transport that can't keep up would need minutes to deliver the rest.
            SubjectPair[] able = [.. pairs.Where(pair => pair.Subject != Subject.Akka || rate <= 2 * half)];
            if (able is [])
                break;
            var runs = await run.TakeTurnsAsync(able, pair => pair.PaceAsync(rate, options.Time), IsHopeless)
                .ConfigureAwait(false);
            results.AddRange(able.Zip(runs, (pair, figures) => new RateResult(rate, pair.Subject, figures)));
            pairs.RemoveAll(pair =>
                results.Exists(result => result.Transport == pair.Subject && result.Rate > half && result.Medians.P50 > Behind));
        }
        return new RateReport(options, half, results);
    }

    private static bool IsHopeless(LatencyFigures run) => run.P50 > 20 * Behind;
}
