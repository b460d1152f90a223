using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench.Figures;
using ActorUdp.Workbench.Bench.Report;

namespace ActorUdp.Workbench.Bench;

/// <summary>
/// Measures transports in turn, so that other load on the machine affects all of them. Their processes stay for further
/// measurements, because their start takes longer than a run.
/// </summary>
/// <param name="progress">Gets the number of finished runs.</param>
/// <param name="cancelled">Ends the measurement early.</param>
internal sealed class BenchRun(IWorkProgress progress, CancellationToken cancelled) : IAsyncDisposable
{
    private readonly Dictionary<object, SubjectPair> _pairs = [];
    private int _finished;

    /// <summary>Transports with equal keys have the same processes, so they can't be part of the same measurement.</summary>
    public Func<BenchOptions, object> KeyOf { get; init; } = options => (options.Main, options.Format);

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
    /// <exception cref="CommandException">A transport failed.</exception>
    public async Task<IReadOnlyList<SubjectFigures>> MeasureAsync(IReadOnlyList<BenchOptions> transports)
    {
        var measured = new List<(BenchOptions Options, SubjectPair Pair, List<RunFigures> Runs)>();
        foreach (var options in transports)
        {
            var pair = await ConnectAsync(options);
            if (measured.Exists(other => other.Pair == pair && other.Options.Main != options.Main))
                throw new ArgumentException($"{options.Main} has the same processes as another transport.", nameof(transports));
            await (options.Entities > 0 ? pair.SettleAsync() : pair.WarmUpAsync());
            measured.Add((options, pair, []));
        }
        for (var run = 0; run < transports[0].Runs; run++)
        {
            foreach ((_, var pair, var runs) in measured)
            {
                runs.Add(await pair.RunAsync());
                EndRun();
            }
        }
        return [.. measured.Select(m => new SubjectFigures(m.Options, m.Runs))];
    }

    /// <summary>Connects a transport in its own processes, or in those of another one.</summary>
    public async Task<SubjectPair> ConnectAsync(BenchOptions options, Subject? processesOf = null)
    {
        var key = KeyOf(options with { Main = processesOf ?? options.Main });
        if (!_pairs.TryGetValue(key, out var pair))
            _pairs[key] = pair = new SubjectPair(options.Main, cancelled);
        await pair.ConnectAsync(options);
        return pair;
    }

    /// <summary>Sends a command of <see cref="BenchNode"/> to a process of the first transport.</summary>
    public Task<JsonObject> AskAnyAsync(string command) => _pairs.Values.Select(pair => pair.AskAsync(pair.Sender, command)).First();

    /// <summary>Counts a run for the progress.</summary>
    public void EndRun() => progress.Report(++_finished);

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_pairs.Values.Select(pair => pair.DisposeAsync().AsTask()));
}
