namespace ActorUdp.Workbench.Parity;

/// <summary>
/// Seeds that pass, for continuous integration. Each takes less than a minute, and finds an earlier fault of ActorUdp. If the
/// generator changes, they have other scenarios.
/// </summary>
internal static class FixedSeeds
{
    public static readonly int[] All =
    [
        // A second actor system gets the configuration of the first.
        93,

        // Identify to a node that has shut down.
        102319,

        // A node gets its first message, answers and terminates.
        5925,

        // Nodes without a host name restart.
        82020,

        // A member leaves a cluster.
        81565,

        // A client is killed and restarts at the same address. Its first question must be answered.
        155854,

        // A caller restarts with open questions.
        272,

        // A long job on the channel-executor.
        508,

        // Actors block all threads of the default dispatcher while they ask.
        944,
    ];
}
