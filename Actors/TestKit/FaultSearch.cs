using System.Runtime.CompilerServices;

namespace ActorUdp.TestKit;

/// <summary>Runs a test with many seeds, and reports the first one that fails.</summary>
public static class FaultSearch
{
    // Each seed starts many nodes, and other tests may use the same cores.
    private static readonly TimeSpan _patience = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Runs a test once for each seed, on a new network with virtual time. A seed fails if the test or a host throws. It also
    /// fails if an entity or a singleton runs on two nodes at once. So does any use of what can't be simulated. Other logged
    /// errors don't fail it, because faults cause them. Neither do the actors of a node that was paused until its cluster gave
    /// it up.
    /// </summary>
    /// <param name="test">
    /// Creates nodes, starts work, awaits <see cref="SimulatedNetwork.CauseRandomFaults"/>, and checks the result. It must keep
    /// no state between calls. The search disposes the network.
    /// </param>
    /// <param name="seeds">The number of runs.</param>
    /// <param name="firstSeed">The seed of the first run. Each further run adds 1.</param>
    /// <param name="testName">For the report. The compiler provides it.</param>
    /// <exception cref="FaultSearchException">A seed has failed (from the task).</exception>
    /// <exception cref="ArgumentOutOfRangeException">The number of runs is not positive (from the task).</exception>
    public static async Task Run(
        Func<SimulatedNetwork, Task> test, int seeds, int firstSeed = 1,
        [CallerArgumentExpression(nameof(test))] string? testName = null)
    {
        ArgumentNullException.ThrowIfNull(test);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(seeds);
        var name = testName is null || testName.Contains('\n', StringComparison.Ordinal) ? nameof(test) : testName;
        foreach (var seed in Enumerable.Range(firstSeed, seeds))
        {
            var network = new SimulatedNetwork(seed, SimulatedTime.Virtual, _patience);
            var failure = await Try(() => test(network)).ConfigureAwait(false);

            // A node that doesn't end must not hide the first failure.
            var lateFailure = await Try(() => network.DisposeAsync().AsTask()).ConfigureAwait(false);
            if ((failure ?? lateFailure) is { } first)
                throw first;

            async Task<FaultSearchException?> Try(Func<Task> step)
            {
                Exception? cause = null;
                try
                {
                    await step().ConfigureAwait(false);
                    network.ThrowIfFailed();
                }
                catch (Exception e)
                {
                    cause = e;
                }
                var problem = network.Lives.Duplicates.FirstOrDefault(twice => !twice.IsDueToPause)?.ToString() ?? cause?.Message;
                return problem is null ? null : new(seed, cause, $"""
                    Seed {seed} fails: {problem}
                    {network.Story}
                    Repeat it with: await FaultSearch.Run({name}, seeds: 1, firstSeed: {seed});
                    """);
            }
        }
    }
}
