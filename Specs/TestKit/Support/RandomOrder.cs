namespace ActorUdp.Specs.TestKit.Support;

/// <summary>Random specs run odd seeds with a random order of actors, and even ones in the order of arrival.</summary>
internal static class RandomOrder
{
    public static bool Applies(int seed) => seed % 2 != 0;

    /// <summary>Runs one seed with the checks of a search.</summary>
    public static Task Search(Func<SimulatedNetwork, Task> test, int seed) =>
        FaultSearch.RunOnce(test, seed, isThorough: Applies(seed));
}
