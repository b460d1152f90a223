namespace ActorUdp.TestKit;

/// <summary>
/// A seed of a <see cref="FaultSearch"/> has failed. The message tells what happened and when, and how to repeat it. The inner
/// exception is that of the test, if it has thrown one.
/// </summary>
public sealed class FaultSearchException : Exception
{
    internal FaultSearchException(int seed, Exception? cause, string message)
        : base(message, cause) => Seed = seed;

    /// <summary>The seed that has failed.</summary>
    public int Seed { get; }
}
