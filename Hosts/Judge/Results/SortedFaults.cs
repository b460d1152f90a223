namespace ActorUdp.Judge.Results;

/// <summary>The faults of a cell or a column, sorted by whether they have an excuse.</summary>
/// <param name="Faults">Those without an excuse.</param>
/// <param name="Excuses">The lines of <c>known.txt</c> that cover the others.</param>
internal sealed record SortedFaults(Fault[] Faults, KnownCell[] Excuses)
{
    /// <param name="faults">All faults.</param>
    /// <param name="comparison">The figures, which must stay within the limits of an excuse.</param>
    /// <param name="known">The lines that name the cell or the column.</param>
    public static SortedFaults Of(IReadOnlyList<Fault> faults, Comparison comparison, IEnumerable<KnownCell> known)
    {
        KnownCell[] excuses = [.. known.Where(line => faults.Any(fault => line.Covers(fault, comparison)))];
        var remaining = faults.Where(fault => !excuses.Any(line => line.Covers(fault, comparison)));
        return new([.. remaining.Distinct()], excuses);
    }
}
