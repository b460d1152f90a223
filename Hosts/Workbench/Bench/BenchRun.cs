using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Report;

namespace ActorUdp.Workbench.Bench;

/// <summary>
/// Measures transports in turn, so that other load on the machine affects all of them.
/// </summary>
/// <param name="progress">Gets the number of finished runs.</param>
/// <param name="cancelled">Ends the measurement early.</param>
internal sealed class BenchRun(IWorkProgress progress, CancellationToken cancelled) : IAsyncDisposable
{
    // After a longer pause, nodes would begin to suspect each other. Beside such long runs, idle processes hardly matter.
    private static readonly TimeSpan _longestPause = TimeSpan.FromSeconds(2);

    private readonly Dictionary<object, SubjectPair> _pairs = [];
    private int _finished;

    /// <summary>Transports with equal keys have the same processes, so they can't be part of the same measurement.</summary>
    public Func<BenchOptions, object> KeyOf { get; init; } = options => (options.Main, options.Format, options.Release);

    /// <summary>Whether <see cref="RenewAsync"/> keeps the processes. That saves time where a few percent don't matter.</summary>
    public bool KeepsProcesses { get; init; }

    /// <summary>Measures with new processes, and ends them.</summary>
    public static async Task<T> RunAsync<T>(Func<BenchRun, Task<T>> measure, IWorkProgress progress, CancellationToken cancelled)
    {
        await using var run = new BenchRun(progress, cancelled);
        return await measure(run);
    }

    /// <summary>Measures all transports of the options.</summary>
    /// <exception cref="CommandException">A transport failed.</exception>
    public async Task<BenchReport> MeasureAsync(BenchOptions options) =>
        new(options, await MeasureAsync([.. options.Subjects.Select(subject => options with { Main = subject })]));

    /// <summary>Measures transports, each with its own options.</summary>
    /// <param name="transports">The transports. All have the same number and length of runs.</param>
    /// <param name="waitsForCompiler">Whether the warm-up begins with <see cref="Compilation"/>.</param>
    /// <exception cref="CommandException">A transport failed.</exception>
    public async Task<IReadOnlyList<SubjectFigures>> MeasureAsync(
        IReadOnlyList<BenchOptions> transports, bool waitsForCompiler = false)
    {
        var pairs = await ConnectAsync(transports);
        if (waitsForCompiler)
            await Compilation.CompleteAsync(pairs, (pair, time) => pair.WarmUpAsync(time));
        foreach (var pair in pairs)
            await (pair.Options.Entities > 0 ? pair.SettleAsync() : pair.WarmUpAsync());
        var runs = await TakeTurnsAsync(pairs, pair => pair.RunAsync());
        return [.. transports.Zip(runs, (options, figures) => new SubjectFigures(options, figures))];
    }

    /// <summary>Gives each pair one run after the other, round after round. Meanwhile, all other processes are paused.</summary>
    /// <param name="pairs">The pairs. Their options have the number and length of runs.</param>
    /// <param name="run">Measures once.</param>
    /// <param name="isLast">Whether a pair gets no further runs after this result.</param>
    /// <returns>The results of each pair.</returns>
    public async Task<List<T>[]> TakeTurnsAsync<T>(
        IReadOnlyList<SubjectPair> pairs, Func<SubjectPair, Task<T>> run, Predicate<T>? isLast = null)
    {
        List<T>[] results = [.. pairs.Select(_ => new List<T>())];
        var options = pairs[0].Options;
        var pauses = options.RunTime * (pairs.Count - 1) <= _longestPause;
        try
        {
            for (var round = 0; round < options.Runs; round++)
            {
                foreach ((var pair, var own) in pairs.Zip(results).Where(each => isLast is null || !each.Second.Exists(isLast)))
                {
                    // A connected pair without turns would be paused for too long.
                    foreach (var other in _pairs.Values.Where(other => other != pair))
                        other.SetPaused(pauses && (pairs.Contains(other) || !other.IsConnected));
                    pair.SetPaused(false);
                    own.Add(await run(pair));
                    EndRun();
                }
            }
        }
        finally
        {
            foreach (var pair in _pairs.Values)
                pair.SetPaused(false);
        }
        return results;
    }

    /// <summary>Connects transports, and disconnects all others.</summary>
    public async Task<SubjectPair[]> ConnectAsync(IReadOnlyList<BenchOptions> transports)
    {
        SubjectPair[] pairs = [.. transports.Select(options => PairOf(options, options.Main))];
        if (pairs.Distinct().Count() < pairs.Length)
            throw new ArgumentException("Two transports have the same processes.", nameof(transports));
        await Task.WhenAll(_pairs.Values.Select(pair =>
            Array.IndexOf(pairs, pair) is >= 0 and var index ? pair.ConnectAsync(transports[index]) : pair.DisconnectAsync()));
        return pairs;
    }

    /// <summary>Connects a transport in its own processes, or in those of another one.</summary>
    public async Task<SubjectPair> ConnectAsync(BenchOptions options, Subject? processesOf = null)
    {
        var pair = PairOf(options, processesOf ?? options.Main);
        await pair.ConnectAsync(options);
        return pair;
    }

    /// <summary>Sends a command of <see cref="BenchNode"/> to a process of the first transport.</summary>
    public Task<JsonObject> AskAnyAsync(string command) =>
        _pairs.Values.Select(pair => pair.AskAsync(pair.Sender, command)).First();

    /// <summary>Counts a run for the progress.</summary>
    public void EndRun() => progress.Report(++_finished);

    /// <summary>
    /// Gives the next measurement new processes. What a process has done before changes its speed by several percent for good,
    /// and taking turns doesn't even that out.
    /// </summary>
    public ValueTask RenewAsync() => KeepsProcesses ? default : DisposeAsync();

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_pairs.Values.Select(pair => pair.DisposeAsync().AsTask()));
        _pairs.Clear();
    }

    private SubjectPair PairOf(BenchOptions options, Subject processesOf)
    {
        var key = KeyOf(options with { Main = processesOf });
        if (!_pairs.TryGetValue(key, out var pair))
            _pairs[key] = pair = new SubjectPair(options.Main, cancelled, release: options.Release);
        return pair;
    }
}
