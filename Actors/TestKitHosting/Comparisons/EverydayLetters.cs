namespace ActorUdp.TestKit.Comparisons;

/// <summary>
/// The dead letters that an application also has without a fault, such as those of a topic without subscribers.
/// </summary>
/// <param name="calm">What has happened before the fault.</param>
/// <param name="nodes">The number of nodes.</param>
internal sealed class EverydayLetters(Tally calm, int nodes)
{
    // In standard deviations of a count of random events.
    private const double Chance = 3;

    /// <summary>
    /// Returns how many messages a fault has discarded: all that are beyond what the calm time lets one expect.
    /// </summary>
    /// <param name="trouble">What has happened since the fault.</param>
    public int DiscardedIn(Tally trouble)
    {
        // Dead letters may come from timers, or from requests, whose rate changes.
        var scale = Math.Max(trouble.Time / calm.Time, (double)trouble.Requests / Math.Max(1, calm.Requests));
        return trouble.Hopeless + trouble.DeadLetters.Sum(kind => Math.Max(0, kind.Value - Expected(kind.Key)));

        // The calm time may have just missed one more of each node.
        int Expected(string kind) => calm.DeadLetters.GetValueOrDefault(kind) is > 0 and var usual
            ? (int)Math.Ceiling(scale * (usual + nodes + (Chance * Math.Sqrt(usual))))
            : 0;
    }
}

/// <summary>What has happened in a period of a run.</summary>
/// <param name="Time">Its length.</param>
/// <param name="Requests">How many requests were sent.</param>
/// <param name="Hopeless">How many messages were sent to a node that had ended, or across a long partition.</param>
/// <param name="DeadLetters">The number of other dead letters of each kind.</param>
internal sealed record Tally(TimeSpan Time, int Requests, int Hopeless, Dictionary<string, int> DeadLetters);
