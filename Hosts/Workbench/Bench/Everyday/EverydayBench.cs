using System.Diagnostics;
using System.Text.Json;
using ActorUdp.Cli.Console;
using ActorUdp.Security;
using ActorUdp.Workbench.Bench.Figures;
using ActorUdp.Workbench.Bench.Records;

namespace ActorUdp.Workbench.Bench.Everyday;

/// <summary>Measures what a request to a sharded entity costs at low, fixed rates, beyond what the idle processes use.</summary>
/// <param name="options">The number and length of runs, and the settings. With a release, that is the only rival.</param>
/// <param name="rates">Requests per second.</param>
/// <param name="hasSecret">Whether ActorUdp is also measured with a secret.</param>
internal sealed class EverydayBench(BenchOptions options, IReadOnlyList<int> rates, bool hasSecret)
{
    public const string Part = "everyday";

    public static readonly int[] UsualRates = [20, 200, 3_000, 10_000];

    private const int MaximumWarmUps = 30;

    // Timers of the cluster still cause a few compilations in each second.
    private const int FewMethods = 10;

    private static readonly TimeSpan _warmUp = TimeSpan.FromSeconds(1);

    /// <summary>How many runs there are, for progress.</summary>
    public int Runs => options.Runs * (rates.Count + 1) * Transports(secretFile: "").Count();

    /// <exception cref="CommandException">A transport failed.</exception>
    public async Task<EverydayReport> RunAsync(IWorkProgress progress, CancellationToken cancelled)
    {
        var secretFile = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(secretFile, Secret.Create(), cancelled);
            await using var run = new BenchRun(progress, cancelled) { KeyOf = transport => transport };
            return await MeasureAsync(run, [.. Transports(secretFile)]);
        }
        finally
        {
            File.Delete(secretFile);
        }
    }

    private IEnumerable<(string Name, BenchOptions Options)> Transports(string secretFile)
    {
        var common = RecordPart.WithEntities[0].Options(options) with { Size = MessageFormat.RecordSize, Release = null };
        var own = common with { Main = Subject.AkkaUdp, Format = MessageFormat.Default.Name };
        yield return (RecordReport.NameOf(Subject.AkkaUdp), own);
        if (options.Release is { } release)
        {
            yield return (release.Name, own with { Release = release });
            yield break;
        }
        if (hasSecret && options.TlsFolder is null)
            yield return ("ActorUdp with a secret", own.WithSecret(secretFile));
        yield return (RecordReport.NameOf(Subject.Akka), own with { Main = Subject.Akka });

        // Orleans would be measured without TLS.
        if (options.TlsFolder is null)
            yield return (RecordReport.NameOf(Subject.Orleans), common with { Main = Subject.Orleans });
    }

    private async Task<EverydayReport> MeasureAsync(BenchRun run, (string Name, BenchOptions Options)[] transports)
    {
        var pairs = await run.ConnectAsync([.. transports.Select(transport => transport.Options)]);
        foreach (var pair in pairs)
            await WaitForCompilerAsync(pair, UsualRates[^1]);
        List<(int Rate, List<EverydayRun>[] Runs)> busy = [];
        foreach (var rate in rates.OrderDescending())
        {
            await Task.WhenAll(pairs.Select(pair => WaitForCompilerAsync(pair, rate)));
            busy.Insert(0, (rate, await run.TakeTurnsAsync(pairs, pair => RunAsync(pair, rate, options.Time))));
        }
        var idle = await run.TakeTurnsAsync(pairs, pair => RunAsync(pair, rate: 0, options.Time));
        return new(options, [
            .. from step in busy
               from transport in transports.Index()
               select EverydayResult.Of(step.Rate, transport.Item.Name, step.Runs[transport.Index], idle[transport.Index])]);
    }

    private async Task WaitForCompilerAsync(SubjectPair pair, int rate)
    {
        // Nobody expects exact figures after such a short warm-up.
        var rounds = options.WarmUp < _warmUp / 2 ? 0 : MaximumWarmUps;
        for (var quiet = 0; rounds > 0 && quiet < 2; rounds--)
            quiet = (await RunAsync(pair, rate, _warmUp)).Compiled <= FewMethods ? quiet + 1 : 0;
    }

    private static async Task<EverydayRun> RunAsync(SubjectPair pair, int rate, TimeSpan time)
    {
        int[] processes = [pair.Sender.Id, pair.Receiver.Id];
        var before = SystemCounts.Now(processes);
        await pair.AskBothAsync("begin");
        var latency = rate > 0 ? await AskAsync(pair, rate, time) : null;
        if (latency is null)
            await Task.Delay(time);
        var used = await pair.EndRunAsync();
        var counts = SystemCounts.Now(processes) - before;
        return new(latency, used[0].Processor + used[1].Processor, counts, used.Sum(process => process.Compiled));
    }

    private static async Task<LatencyFigures> AskAsync(SubjectPair pair, int rate, TimeSpan time)
    {
        // The process needs a moment to read the command.
        var start = Stopwatch.GetTimestamp() + (Stopwatch.Frequency / 50);
        var count = Math.Max((long)(rate * time.TotalSeconds), 1);
        var answer = await pair.AskAsync(pair.Sender, "pace-requests", ("start", start), ("rate", rate), ("count", count));
        return answer.Deserialize<LatencyFigures>()!;
    }
}

/// <summary>What both processes of a transport have used in a run.</summary>
/// <param name="Latency">The times of its requests; null: it had none.</param>
/// <param name="Processor">The processor time.</param>
/// <param name="Counts">Packets and wake-ups.</param>
/// <param name="Compiled">The methods that .NET has compiled meanwhile.</param>
internal sealed record EverydayRun(LatencyFigures? Latency, TimeSpan Processor, SystemCounts Counts, long Compiled);
