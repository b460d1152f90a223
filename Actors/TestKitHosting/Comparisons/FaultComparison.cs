using ActorUdp.TestKit.Comparisons;
using ActorUdp.TestKit.Rewritten;

namespace ActorUdp.TestKit;

/// <summary>Shows what the users of an application notice of faults, with Akka alone and with ActorUdp.</summary>
public static class FaultComparison
{
    /// <summary>
    /// Runs the programs under a deployment, crashes, a silent machine and partitions. It does so for each column and each seed,
    /// on a new network with virtual time. It counts the HTTP requests and the calls of <c>Ask</c> of the client and of the
    /// nodes. The test project must set <c>ActorUdpVirtualClock</c>.
    /// </summary>
    /// <param name="programs">
    /// Starts the nodes with <c>CreateProgram</c>, <c>CreateHost</c>, or <c>CreateNode</c> and a start function. Start at least
    /// three, so that a majority survives a crash. It must keep no state between calls.
    /// </param>
    /// <param name="client">
    /// Makes a request, or a few. It is called at each <see cref="ComparisonOptions.Interval"/>, also while earlier calls still
    /// wait. Null: the nodes make requests by themselves.
    /// </param>
    /// <param name="configure">Changes the columns, the faults, or the number of seeds.</param>
    /// <exception cref="BrokenSetUpException">A column fails without any fault (from the task).</exception>
    /// <exception cref="ArgumentException">An option is invalid (from the task).</exception>
    /// <exception cref="InvalidOperationException">The virtual clock is off (from the task).</exception>
    public static async Task<ComparisonResult> Run(
        Action<SimulatedNetwork> programs, Func<ComparisonClient, Task>? client, Action<ComparisonOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(programs);
        if (!Rewriting.IsOn)
            throw new InvalidOperationException($"A comparison needs the virtual clock. {Rewriting.Advice}");
        var options = new ComparisonOptions();
        configure?.Invoke(options);
        options.Validate();

        // All runs hit the nodes that the first one has chosen. Each column has a run early, so that a broken one shows soon.
        var plan = new Plan(programs, client, options, [.. options.Victims]);
        var progress = new Progress(options);
        List<RunResult> runs = [];
        foreach (var seed in Enumerable.Range(options.FirstSeed, options.Seeds))
        {
            foreach (var fault in options.Faults)
            {
                foreach (var column in options.Columns)
                {
                    runs.Add(await ComparisonRun.PerformAsync(plan, fault, column, seed).ConfigureAwait(false));
                    plan = plan with { Victims = runs[^1].Victims };
                    progress.OnEnded(runs[^1]);
                }
            }
        }
        return new(runs);
    }
}
