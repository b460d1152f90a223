using System.Runtime.CompilerServices;
using ActorUdp.TestKit.Search;

namespace ActorUdp.TestKit;

/// <summary>Runs a test with many seeds, and reports the first one that fails.</summary>
/// <example>
/// <code>
/// await FaultSearch.RunThorough(seeds: 20, test: async network =>
/// {
///     foreach (var name in new[] { "a", "b", "c" })
///         network.CreateNode(name, hocon, Start);
///     await network.CauseRandomFaults();
/// });
/// </code>
/// </example>
public static class FaultSearch
{
    /// <summary>
    /// Runs a test once for each seed, on a new network with virtual time. A seed fails if the test or a host throws. It also
    /// fails if an entity or a singleton runs on two nodes at once. So does any use of what can't be simulated. Other logged
    /// errors don't fail it, because faults cause them. Neither do the actors of a node that was paused until its cluster gave
    /// it up.
    /// </summary>
    /// <remarks>
    /// If the project sets <c>ActorUdpVirtualClock</c>, the first seed and a failing one run twice, to check that they repeat.
    /// Warnings are in the report of a failure, and otherwise on the console. <see cref="RunThorough"/> finds more mistakes.
    /// </remarks>
    /// <param name="test">
    /// Creates nodes, starts work, awaits <see cref="SimulatedNetwork.CauseRandomFaults"/>, and checks the result. It must keep
    /// no state between calls. The search disposes the network.
    /// </param>
    /// <param name="seeds">The number of runs.</param>
    /// <param name="firstSeed">The seed of the first run. Each further run adds 1.</param>
    /// <param name="testName">For the report. The compiler provides it.</param>
    /// <exception cref="FaultSearchException">A seed has failed (from the task).</exception>
    /// <exception cref="ArgumentOutOfRangeException">The number of runs is not positive (from the task).</exception>
    public static Task Run(
        Func<SimulatedNetwork, Task> test, int seeds, int firstSeed = 1,
        [CallerArgumentExpression(nameof(test))] string? testName = null) =>
        Search(test, seeds, firstSeed, testName, new(IsThorough: false));

    /// <summary>
    /// Like <see cref="Run"/>, but each network is <see cref="SimulatedNetwork.IsThorough"/>. The first seed and a failing one
    /// run twice, to check that they repeat.
    /// </summary>
    /// <param name="test">As for <see cref="Run"/>.</param>
    /// <param name="seeds">The number of runs.</param>
    /// <param name="firstSeed">The seed of the first run. Each further run adds 1.</param>
    /// <param name="akkaAlone">Runs the test without ActorUdp: see <see cref="SimulatedNetwork.IsAkkaAlone"/>.</param>
    /// <param name="testName">For the report. The compiler provides it.</param>
    /// <returns>The <see cref="SimulatedNetwork.Warnings"/> of all seeds, and one if two runs of a seed differ.</returns>
    /// <inheritdoc cref="Run" path="/exception"/>
    public static Task<IReadOnlyList<string>> RunThorough(
        Func<SimulatedNetwork, Task> test, int seeds, int firstSeed = 1, bool akkaAlone = false,
        [CallerArgumentExpression(nameof(test))] string? testName = null) =>
        Search(test, seeds, firstSeed, testName, new(IsThorough: true, akkaAlone));

    /// <summary>Runs one seed, without checking that it repeats.</summary>
    internal static async Task RunOnce(Func<SimulatedNetwork, Task> test, int seed, bool isThorough)
    {
        var mode = new SearchMode(isThorough);
        var run = await SeedRun.Of(test, seed, mode).ConfigureAwait(false);
        if (run.Failure is { } failure)
            throw Report(run, failure, nameof(test), mode);
    }

    private static async Task<IReadOnlyList<string>> Search(
        Func<SimulatedNetwork, Task> test, int seeds, int firstSeed, string? testName, SearchMode mode)
    {
        ArgumentNullException.ThrowIfNull(test);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(seeds);
        var name = testName is null || testName.Contains('\n', StringComparison.Ordinal) ? nameof(test) : testName;
        SortedSet<string> all = new(StringComparer.Ordinal);
        foreach (var seed in Enumerable.Range(firstSeed, seeds))
        {
            var run = await SeedRun.Of(test, seed, mode).ConfigureAwait(false);
            if (seed == firstSeed || run.Failure is not null)
                run = Merge(run, await SeedRun.Of(test, seed, mode).ConfigureAwait(false));
            if (run.Failure is { } failure)
                throw Report(run, failure, name, mode);
            all.UnionWith(run.Warnings);
        }
        foreach (var warning in all)
            await Console.Error.WriteLineAsync($"Warning of the search in {name}: {warning}").ConfigureAwait(false);
        return [.. all];
    }

    private static SeedRun Merge(SeedRun first, SeedRun second)
    {
        var warnings = first.Warnings.Union(second.Warnings);
        if (first.CompareWith(second) is { } difference)
            warnings = warnings.Append(difference);
        return first with { Failure = first.Failure ?? second.Failure, Warnings = [.. warnings] };
    }

    private static FaultSearchException Report(SeedRun run, SeedFailure failure, string name, SearchMode mode)
    {
        // The message of a timeout has the warnings already.
        var warnings = run.Warnings.Where(warning => !failure.Problem.Contains(warning, StringComparison.Ordinal));
        var method = mode.IsThorough ? nameof(RunThorough) : nameof(Run);
        var further = mode.IsAkkaAlone ? ", akkaAlone: true" : "";
        string[] lines =
        [
            $"Seed {run.Seed} fails: {failure.Problem}",
            failure.Story,
            .. warnings.Select(warning => $"Warning: {warning}"),
            $"Repeat it with: await FaultSearch.{method}({name}, seeds: 1, firstSeed: {run.Seed}{further});",
        ];
        return new(run.Seed, failure.Cause, string.Join('\n', lines));
    }
}
