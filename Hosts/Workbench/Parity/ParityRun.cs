using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Parity.Scenarios;

namespace ActorUdp.Workbench.Parity;

/// <summary>Runs scenarios, several at the same time, and reports differences.</summary>
/// <param name="jobs">How many run at the same time.</param>
/// <param name="prints">Whether to print each scenario with its outcomes.</param>
/// <param name="interrupted">Ends all scenarios.</param>
/// <param name="hasSecret">See <see cref="Scenario.HasSecret"/>.</param>
internal sealed class ParityRun(int jobs, bool prints, CancellationToken interrupted, bool hasSecret = false)
{
    private const int MaximumListed = 100;

    private readonly List<int> _drawn = [];
    private readonly List<int> _passed = [];
    private readonly List<(int Seed, IReadOnlyList<Difference> Differences)> _failed = [];

    /// <summary>Makes the scenario of a seed.</summary>
    public Func<int, Scenario> ScenarioOf { get; init; } = ScenarioDraw.Draw;

    /// <param name="seeds">Null: random ones.</param>
    /// <param name="duration">
    /// The time after which seeds that haven't finished are given up. With random seeds, no further one begins instead.
    /// Null: never.
    /// </param>
    /// <param name="json">Prints the result as JSON.</param>
    /// <returns>The exit code.</returns>
    public async Task<int> RunAsync(int[]? seeds, TimeSpan? duration, bool json)
    {
        var started = Stopwatch.GetTimestamp();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(interrupted);
        if (seeds is not null && duration is { } some)
            limit.CancelAfter(some);
        using var trials = new Trials(jobs, limit.Token);
        var options = new ParallelOptions { MaxDegreeOfParallelism = jobs, CancellationToken = limit.Token };
        try
        {
            await Parallel.ForEachAsync(seeds ?? Draw(duration), options, (seed, _) => RunAsync(trials, seed, json))
                .ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            // The result so far is printed.
        }
        var taken = Stopwatch.GetElapsedTime(started);
        var finished = _passed.Count + _failed.Count;
        int[] unfinished = [.. (seeds ?? [.. _drawn]).Except(_passed).Except(_failed.Select(trial => trial.Seed))];
        (var status, var exitCode) = interrupted.IsCancellationRequested && _failed.Count == 0
            ? ("Interrupted", ExitCode.Interrupted)
            : _failed.Count > 0 || unfinished.Length > 0 ? ("Failed", ExitCode.Failure)
            : ("Ok", ExitCode.Success);
        if (json)
        {
            Output.Json(ToJson(status, taken, unfinished));
        }
        else
        {
            var all = seeds is null ? "" : $" of {seeds.Length}";
            Output.Line(string.Create(
                CultureInfo.InvariantCulture,
                $"{finished}{all} scenarios in {Human.Duration(taken)}, {_failed.Count} with differences"));
            if (unfinished.Length > 0)
            {
                var more = unfinished.Length > MaximumListed ? ", …" : "";
                var verdict = exitCode == ExitCode.Failure ? "FAILED: " : "";
                Output.Line($"{verdict}not finished: {string.Join(", ", unfinished.Take(MaximumListed))}{more}");
            }
        }
        return exitCode;
    }

    private JsonObject ToJson(string status, TimeSpan taken, int[] unfinished) => new()
    {
        ["status"] = status,
        ["seconds"] = taken.TotalSeconds,
        ["unfinished"] = new JsonArray([.. unfinished.Select(seed => (JsonNode)seed)]),
        ["passed"] = new JsonArray([.. _passed.Select(seed => (JsonNode)seed)]),
        ["failed"] = new JsonArray([.. _failed.Select(trial => new JsonObject
        {
            ["seed"] = trial.Seed,
            ["differences"] = new JsonArray([.. trial.Differences.Select(difference => (JsonNode)difference.ToString())]),
        })]),
    };

    private IEnumerable<int> Draw(TimeSpan? duration)
    {
        var started = Stopwatch.GetTimestamp();
        do
        {
            _drawn.Add(Random.Shared.Next());
            yield return _drawn[^1];
        }
        while (duration is null || Stopwatch.GetElapsedTime(started) < duration);
    }

    private async ValueTask RunAsync(Trials trials, int seed, bool json)
    {
        var scenario = ScenarioOf(seed) with { HasSecret = hasSecret };
        var printsAll = prints && !json;
        if (printsAll)
            Output.Line($"{scenario}");
        var differences = await trials.RunAsync(
            scenario, printsAll ? (remoting, outcomes) => Print(scenario, remoting, outcomes) : null).ConfigureAwait(false);
        if (differences is null)
        {
            Output.Note($"seed {seed}: no run over DotNetty has finished, so the transports weren't compared");
            return;
        }
        lock (_passed)
        {
            if (differences.Count == 0)
            {
                _passed.Add(seed);
                Output.Note($"seed {seed}: no difference");
                return;
            }
            _failed.Add((seed, differences));
            if (!json)
            {
                Output.Line(string.Join(
                    '\n',
                    [
                        printsAll ? "" : $"{scenario}",
                        "differences:",
                        .. differences.Select(difference => $"  {difference}"),
                        "",
                    ]));
            }
        }
    }

    private static void Print(Scenario scenario, Remoting remoting, IReadOnlyList<Outcome> outcomes) =>
        Output.Line(string.Join('\n',
        [
            $"over {remoting}:",
            .. scenario.Steps.Zip(outcomes, (step, outcome) => string.Create(
                CultureInfo.InvariantCulture,
                $"{outcome.Seconds,6:0.0} s  {step}: {outcome.Text}{(outcome.Note.Length > 0 ? $" [{outcome.Note}]" : "")}")),
            "",
        ]));
}
