using System.Diagnostics;
using System.Security.Cryptography;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Fuzz.Engine;

namespace ActorUdp.Workbench.Fuzz;

/// <summary>
/// A run of the fuzzer. Each worker has a thread, and runs the targets in turn. A watcher notices if one hangs.
/// </summary>
/// <param name="Seed">Determines all inputs.</param>
/// <param name="Duration">How long to run.</param>
/// <param name="Targets">What to fuzz.</param>
/// <param name="FailureFolder">The folder for inputs that cause a failure.</param>
internal sealed record FuzzRun(ulong Seed, TimeSpan Duration, IReadOnlyList<FuzzTarget> Targets, string FailureFolder)
{
    // An input takes microseconds. The watcher counts its checks instead of time, because the process may have been stopped.
    private const int LooksUntilHang = 150;

    private static readonly TimeSpan _look = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan _slice = TimeSpan.FromMilliseconds(25);

    /// <summary>The maximum number of cases that a worker runs for each target.</summary>
    public long CasesEach { get; init; } = long.MaxValue;

    public int Workers { get; init; } = Environment.ProcessorCount;

    /// <summary>A file with the first inputs. Inputs that show new behaviour are added. It may be missing.</summary>
    public string? CorpusFile { get; init; }

    /// <summary>Runs until the time is over, until a failure, or until interrupted.</summary>
    /// <param name="progress">Gets the time since the start in seconds.</param>
    /// <param name="interrupted">Ends it early.</param>
    public async Task<FuzzResult> RunAsync(IWorkProgress progress, CancellationToken interrupted)
    {
        var corpus = (File.Exists(CorpusFile) ? Corpus.Read(CorpusFile) : []).ToLookup(i => i.Target, i => i.Bytes);
        FuzzStream[][] workers = [.. Enumerable.Range(0, Workers).Select(worker => Targets.Select(
            t => new FuzzStream(t, new Random(Seed.GetHashCode() ^ (worker << 24)), [.. corpus[t.Name]])).ToArray())];
        FuzzStream[] streams = [.. workers.SelectMany(worker => worker)];
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(interrupted);
        var clock = Stopwatch.StartNew();
        var running = Task.WhenAll(workers.Select(worker => Task.Factory.StartNew(
            () => Work(worker, clock, stop), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
        FuzzStream? hanging = null;
        while (hanging is null && await Task.WhenAny(running, Task.Delay(_look, CancellationToken.None)) != running)
        {
            progress.Report(clock.Elapsed.TotalSeconds);
            hanging = streams.FirstOrDefault(stream => stream.Look() >= LooksUntilHang);
        }
        await stop.CancelAsync();
        await (hanging is null ? running : Task.Delay(_look, CancellationToken.None));
        var seconds = clock.Elapsed.TotalSeconds;
        var failed = hanging ?? streams.FirstOrDefault(stream => stream.Finding is not null);
        var failure = failed is null ? null : Report(failed, Array.IndexOf(streams, failed) / Targets.Count);
        TargetResult[] targets =
            [.. streams.GroupBy(stream => stream.Target).Select(same => Sum([.. same], corpus[same.Key.Name]))];
        return new FuzzResult(Seed, Workers, seconds, interrupted.IsCancellationRequested, targets, failure);
    }

    private void Work(FuzzStream[] streams, Stopwatch clock, CancellationTokenSource stop)
    {
        // However short the time is, a run only counts if each target has had the corpus and a new input.
        bool IsOver() => streams.All(stream => stream.Cases >= CasesEach || (stream.HasInvented && clock.Elapsed >= Duration));
        for (var turn = 0; !stop.IsCancellationRequested && !IsOver(); turn++)
        {
            var stream = streams[turn % streams.Length];
            stream.Run(_slice, CasesEach);
            if (stream.Finding is not null)
                stop.Cancel();
        }
    }

    private FuzzFailure Report(FuzzStream stream, int worker)
    {
        (var target, var input) = (stream.Target, stream.Current ?? []);
        var finding = new Finding(
            "every input comes to an end", $"nothing happened for {Human.Duration(LooksUntilHang * _look)}");
        if (stream.Finding is { } found)
        {
            input = Minimiser.Minimise(target, input, found.Invariant);
            finding = target.Check(input, new FuzzTrail()) ?? found;
        }
        var file = Path.Combine(FailureFolder, $"{target.Name}-{Convert.ToHexStringLower(SHA256.HashData(input), 0, 8)}.txt");
        Corpus.Write(file, FileMode.Create, [new CorpusInput(target.Name, input)]);
        return new FuzzFailure(target.Name, finding.Invariant, finding.Detail, worker, stream.Cases, input.Length, file);
    }

    private TargetResult Sum(FuzzStream[] streams, IEnumerable<byte[]> known)
    {
        byte[][] discovered = [.. streams.SelectMany(stream => stream.Discovered)];
        var added = CorpusFile is null ? [] : Corpus.ChooseNew(streams[0].Target, known, discovered);
        if (CorpusFile is not null)
            Corpus.Write(CorpusFile, FileMode.Append, added);
        var outcomes = streams.SelectMany(stream => stream.Trail.Outcomes)
            .GroupBy(outcome => outcome.Key, outcome => outcome.Value);
        return new TargetResult(
            streams[0].Target.Name, streams.Sum(stream => stream.Cases), streams.Max(stream => stream.Trail.Behaviours),
            discovered.Length, added.Count, outcomes.ToDictionary(counts => counts.Key, counts => counts.Sum()));
    }
}
