namespace ActorUdp.TestKit.Search;

/// <summary>The result of one seed. It doesn't keep the network in memory.</summary>
/// <param name="Seed">The seed.</param>
/// <param name="Failure">Null if the seed has passed.</param>
/// <param name="Warnings">Those of the network.</param>
/// <param name="Course">The events until the end of the test.</param>
internal sealed record SeedRun(int Seed, SeedFailure? Failure, string[] Warnings, Course Course)
{
    // Each seed starts many nodes, and other tests may use the same cores.
    private static readonly TimeSpan _realTimeLimit = TimeSpan.FromMinutes(2);

    public static async Task<SeedRun> Of(Func<SimulatedNetwork, Task> test, int seed, SearchMode mode)
    {
        var network = new SimulatedNetwork(seed, SimulatedTime.Virtual, _realTimeLimit)
        {
            IsThorough = mode.IsThorough,
            IsAkkaAlone = mode.IsAkkaAlone,
            IsSearched = true,
        };
        var time = network.Virtual(nameof(FaultSearch));
        var failure = await Try(network, TestAsync).ConfigureAwait(false);
        var course = time.Course.Copy();
        string[] warnings = [.. network.Warnings];

        // A node that doesn't end must not hide the first failure.
        var lateFailure = await Try(network, () => network.DisposeAsync().AsTask()).ConfigureAwait(false);

        // A host leaves work in the thread pool's queue, which keeps its network in memory. The next seed must not overtake that.
        await Task.Factory.StartNew(static () => { }, default, TaskCreationOptions.PreferFairness, TaskScheduler.Default)
            .ConfigureAwait(false);
        return new(seed, failure ?? lateFailure, warnings, course);

        async Task TestAsync()
        {
            await test(network).ConfigureAwait(false);
            network.ThrowIfTestIsMistaken();
        }
    }

    /// <summary>Returns a warning if another run of the seed went differently. Null: it didn't.</summary>
    public string? CompareWith(SeedRun other)
    {
        var cause = Warnings.Concat(other.Warnings).Any()
            ? "The other warnings name what has left the simulation."
            : "No code was seen to leave the simulation. Look for GUIDs, and for static fields or files that a run changes.";
        if (Course.FirstDifference(other.Course) is { } second)
        {
            var when = second == 0 ? "while the nodes start" : $"after {second} s of virtual time";
            return $"Seed {Seed} doesn't repeat: two runs differ {when}. {cause}";
        }
        return Failure is null == other.Failure is null
            ? null
            : $"Seed {Seed} doesn't repeat: only one of two runs fails. {cause}";
    }

    private static async Task<SeedFailure?> Try(SimulatedNetwork network, Func<Task> step)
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
        return problem is null ? null : new(problem, cause, network.Story.ToString());
    }
}

/// <summary>The properties of the networks of a search.</summary>
internal readonly record struct SearchMode(bool IsThorough, bool IsAkkaAlone = false);

/// <summary>Why a seed has failed, and what has happened before.</summary>
internal sealed record SeedFailure(string Problem, Exception? Cause, string Story);
