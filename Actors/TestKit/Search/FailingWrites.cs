namespace ActorUdp.TestKit.Search;

/// <summary>
/// On a thorough network, lets single writes of the database fail beside the other faults, until it is disposed.
/// </summary>
internal sealed class FailingWrites : IDisposable
{
    // Rare failures leave the application time to reach unusual states. Frequent ones also hit one that writes little.
    private static readonly double[] _shares = [0, 0.01, 0.05, 0.15];

    private readonly SimulatedDatabase? _database;
    private readonly double _usualBefore;
    private readonly double _usualAfter;

    public FailingWrites(SimulatedNetwork network, FaultKinds[] kinds)
    {
        if (!network.IsThorough || !kinds.Contains(FaultKinds.Database))
            return;
        _database = network.Database!;
        _usualBefore = _database.FailuresBeforeCommit;
        _usualAfter = _database.FailuresAfterCommit;
    }

    /// <summary>Chooses how many writes fail from now on.</summary>
    public void Draw(Random random)
    {
        _database?.FailuresBeforeCommit = Math.Max(_usualBefore, _shares[random.Next(_shares.Length)]);
        _database?.FailuresAfterCommit = Math.Max(_usualAfter, _shares[random.Next(_shares.Length)]);
    }

    public void Dispose()
    {
        _database?.FailuresBeforeCommit = _usualBefore;
        _database?.FailuresAfterCommit = _usualAfter;
    }
}
