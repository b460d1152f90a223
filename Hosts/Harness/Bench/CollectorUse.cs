namespace ActorUdp.Workbench.Bench.Figures;

/// <summary>The work of a process's garbage collector since its start, or during a measurement.</summary>
/// <param name="Gen0">Collections of generation 0. As everywhere in .NET, this includes those of older generations.</param>
/// <param name="Gen1">Collections of generation 1 and 2.</param>
/// <param name="Gen2">Collections of generation 2.</param>
/// <param name="Pause">How long they have stopped all threads.</param>
public readonly record struct CollectorUse(double Gen0, double Gen1, double Gen2, TimeSpan Pause)
{
    public double PauseMs => Pause.TotalMilliseconds;

    /// <summary>Returns the values of this process.</summary>
    public static CollectorUse Now() =>
        new(GC.CollectionCount(0), GC.CollectionCount(1), GC.CollectionCount(2), GC.GetTotalPauseDuration());

    /// <summary>The median of each figure.</summary>
    public static CollectorUse MedianOf(IReadOnlyList<CollectorUse> runs) => new(
        Median.Of(runs.Select(r => r.Gen0)), Median.Of(runs.Select(r => r.Gen1)), Median.Of(runs.Select(r => r.Gen2)),
        Median.Of(runs.Select(r => r.Pause)));

    public static CollectorUse operator -(CollectorUse after, CollectorUse before) =>
        new(after.Gen0 - before.Gen0, after.Gen1 - before.Gen1, after.Gen2 - before.Gen2, after.Pause - before.Pause);
}
