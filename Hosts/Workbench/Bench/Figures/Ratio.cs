namespace ActorUdp.Workbench.Bench.Figures;

/// <summary>The mean of one transport's runs, divided by the mean of another one's.</summary>
/// <param name="Value">The ratio.</param>
/// <param name="Error">Its standard error. Null: there was only one run.</param>
internal readonly record struct Ratio(double Value, double? Error)
{
    // Neighbouring runs resemble each other, so the error comes from the differences between groups of them.
    private const int MaximumGroups = 20;

    /// <param name="own">The figure of each run.</param>
    /// <param name="other">The other transport's figures from the same rounds. What slows both down causes no error.</param>
    public static Ratio Of(IReadOnlyList<double> own, IReadOnlyList<double> other)
    {
        var total = Math.Max(other.Sum(), 1e-9);
        var value = own.Sum() / total;
        var groups = Math.Min(own.Count, MaximumGroups);
        var squares = Enumerable.Range(0, own.Count)
            .GroupBy(round => round * groups / own.Count, round => own[round] - (value * other[round]))
            .Sum(group => Math.Pow(group.Sum(), 2));
        return new(value, groups > 1 ? Math.Sqrt(squares * groups / (groups - 1)) / total : null);
    }

    public override string ToString() => Error is { } error ? $"{Value:0.00} ± {error:0.00}" : $"{Value:0.00}";
}
