namespace ActorUdp.Samples.Raft.Histories;

/// <summary>Finds confirmed writes that the store has lost.</summary>
internal static class LostWrites
{
    /// <summary>Compares the writes with the last completed read of each key, which must have started after them.</summary>
    /// <returns>The confirmed writes that are later than the value that was read.</returns>
    public static IReadOnlyList<Operation> Find(IEnumerable<Operation> history) =>
        [.. history.GroupBy(operation => operation.Key).SelectMany(FindInKey)];

    private static IEnumerable<Operation> FindInKey(IEnumerable<Operation> operations)
    {
        Operation[] ofKey = [.. operations];
        var last = ofKey.Where(operation => !operation.IsWrite && operation.EndedAt is not null).MaxBy(operation =>
            operation.StartedAt);
        if (last is null)
            return [];
        var source = ofKey.FirstOrDefault(operation => operation.IsWrite && operation.Value == last.Value);
        // The value that was read may be that of a write without an answer, which may have happened at any time since it started.
        var since = last.Value is null ? long.MinValue : source?.EndedAt ?? long.MaxValue;
        return ofKey.Where(operation => operation.IsWrite && operation.EndedAt < last.StartedAt && operation.StartedAt > since);
    }
}
