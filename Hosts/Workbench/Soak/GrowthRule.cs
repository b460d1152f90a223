namespace ActorUdp.Workbench.Soak;

/// <summary>How much a quantity of a process may grow during a run.</summary>
/// <param name="Name">The quantity.</param>
/// <param name="Absolute">The allowed growth.</param>
/// <param name="Relative">Further allowed growth, as a share of the median.</param>
internal sealed record GrowthBound(string Name, double Absolute, double Relative);

/// <summary>How much a quantity has grown.</summary>
/// <param name="Of">The quantity.</param>
/// <param name="Samples">The number of samples.</param>
/// <param name="Median">Their median.</param>
/// <param name="Change">The slope, multiplied by the time from the first to the last sample.</param>
/// <param name="Allowed">The limit for <paramref name="Change"/>.</param>
internal sealed record Growth(string Of, int Samples, double Median, double Change, double Allowed)
{
    public string Process { get; init; } = "";

    public bool Excessive => Change > Allowed;

    public override string ToString() =>
        $"{Process}: {Of} {Change:+#,0;-#,0;0} over {Samples} samples, allowed {Allowed:#,0}, median {Median:#,0}";
}

/// <summary>
/// Tells growth from noise. The first fifth of a process's samples doesn't count, because it is warm-up. Samples during and
/// shortly after a fault don't count either. The slope is the median of the slopes between all pairs of samples (Theil and Sen).
/// Up to 29 % of outliers don't change it.
/// </summary>
internal static class GrowthRule
{
    /// <summary>The share of the samples that is warm-up.</summary>
    public const double WarmUp = 0.2;

    /// <summary>With fewer samples, growth isn't judged.</summary>
    public const int MinimumSamples = 20;

    /// <summary>
    /// Processes that lived for a shorter time aren't judged if others lived longer. If the machine is busier for a while, a
    /// short life may see queues grow, but not shrink again.
    /// </summary>
    private const double SecondsToJudge = 600;

    /// <summary>Whether a process lived long enough to be judged.</summary>
    /// <param name="lived">The time from its first to its last sample, in seconds.</param>
    /// <param name="run">The same of the process that lived longest.</param>
    public static bool IsLongEnough(double lived, double run) => lived >= Math.Min(SecondsToJudge, run * (1 - WarmUp));

    // The number of pairs grows with the square, so only some samples are compared.
    private const int MaximumSamples = 400;

    /// <param name="bound">The allowed growth.</param>
    /// <param name="samples">
    /// The samples of a process in their order: seconds, the quantity, and whether there was no fault.
    /// </param>
    /// <returns>Null: there are too few samples.</returns>
    public static Growth? Judge(GrowthBound bound, IReadOnlyList<(double Seconds, double Value, bool IsQuiet)> samples)
    {
        var used = samples.Skip((int)Math.Ceiling(samples.Count * WarmUp)).Where(s => s.IsQuiet).ToList();
        if (used.Count < MinimumSamples)
            return null;
        var every = (used.Count + MaximumSamples - 1) / MaximumSamples;
        var some = used.Where((_, i) => i % every == 0).ToList();
        var median = Median.Of(some.Select(s => s.Value));
        var slopes =
            from a in some from b in some where a.Seconds < b.Seconds select (b.Value - a.Value) / (b.Seconds - a.Seconds);
        var growth = Median.Of(slopes.DefaultIfEmpty()) * (some[^1].Seconds - some[0].Seconds);
        return new Growth(bound.Name, used.Count, median, growth, bound.Absolute + (bound.Relative * median));
    }
}
