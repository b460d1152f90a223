using ActorUdp.Workbench.Parity.Scenarios;

namespace ActorUdp.Workbench.Parity;

/// <summary>Finds out whether programs see a difference in a scenario. Disposing ends the processes.</summary>
/// <param name="jobs">How many scenarios run at the same time.</param>
/// <param name="cancelled">Ends all scenarios.</param>
internal sealed class Trials(int jobs, CancellationToken cancelled) : IDisposable
{
    // Scenarios mostly wait, so a single one is repeated side by side.
    private readonly SemaphoreSlim _free = new(Math.Max(jobs, Comparison.Failures));
    private readonly ProcessPool _pool = new();

    /// <summary>Runs a scenario over both transports. If they differ, repeats it to find out whether that is chance.</summary>
    /// <param name="scenario">The scenario.</param>
    /// <param name="onRun">Gets the outcomes of each run.</param>
    /// <returns>The differences. Null: the scenario doesn't finish over DotNetty.</returns>
    public async Task<IReadOnlyList<Difference>?> RunAsync(
        Scenario scenario, Action<Remoting, IReadOnlyList<Outcome>>? onRun = null)
    {
        var first = await RunBothAsync().ConfigureAwait(false);
        for (var attempts = 1; !Comparison.IsFinished(first.DotNetty); attempts++)
        {
            if (attempts == Comparison.Repeats)
                return null;
            first = await RunBothAsync().ConfigureAwait(false);
        }
        List<Pair> repeats = [];
        while (Comparison.IsSuspicious(scenario, first.ActorUdp, DotNetty())
            && Comparison.CountMissing(scenario, ActorUdp(), DotNetty()) is > 0 and int missing)
        {
            repeats.AddRange(await Task.WhenAll(Enumerable.Range(0, missing).Select(_ => RunBothAsync())).ConfigureAwait(false));
        }
        return Comparison.Find(scenario, ActorUdp(), DotNetty());

        IReadOnlyList<Outcome>[] ActorUdp() => [.. repeats.Select(pair => pair.ActorUdp)];

        IReadOnlyList<Outcome>[] DotNetty() => [first.DotNetty, .. repeats.Select(pair => pair.DotNetty)];

        async Task<Pair> RunBothAsync()
        {
            await _free.WaitAsync(cancelled).ConfigureAwait(false);
            try
            {
                var outcomes = await Task.WhenAll(
                    ScenarioRun.RunAsync(scenario, Remoting.ActorUdp, _pool, cancelled),
                    ScenarioRun.RunAsync(scenario, Remoting.DotNetty, _pool, cancelled)).ConfigureAwait(false);
                onRun?.Invoke(Remoting.ActorUdp, outcomes[0]);
                onRun?.Invoke(Remoting.DotNetty, outcomes[1]);
                return new Pair(outcomes[0], outcomes[1]);
            }
            finally
            {
                _free.Release();
            }
        }
    }

    public void Dispose()
    {
        _pool.Dispose();
        _free.Dispose();
    }

    private sealed record Pair(IReadOnlyList<Outcome> ActorUdp, IReadOnlyList<Outcome> DotNetty);
}
