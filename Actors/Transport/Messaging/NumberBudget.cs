namespace ActorUdp.Messaging;

/// <summary>Limits how many paths have a number, on all lanes to all peers of a node together. Thread-safe.</summary>
/// <param name="tables">Returns the tables of the node's connections.</param>
internal sealed class NumberBudget(Func<IEnumerable<NumberTable>> tables)
{
    /// <summary>The limit. Threads that assign numbers at the same time can exceed it slightly.</summary>
    public const int MaximumPaths = 16_384;

    // Rare enough that each of so many busy paths is used between two sweeps.
    private const int RefusalsPerSweep = MaximumPaths / 8;

    private int _paths;
    private long _refusals;

    public bool IsUsedUp => Volatile.Read(ref _paths) >= MaximumPaths;

    public void Add(int paths) => Interlocked.Add(ref _paths, paths);

    /// <summary>Whether another path may get a number. Call it without the lock of a table.</summary>
    public bool HasRoom()
    {
        if (!IsUsedUp)
            return true;

        // Lanes that have become idle, and connections that have ended, return nothing by themselves.
        if (Interlocked.Increment(ref _refusals) % RefusalsPerSweep == 1)
            Volatile.Write(ref _paths, tables().Sum(table => table.Sweep()));
        return false;
    }
}
