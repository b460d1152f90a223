namespace ActorUdp.Remote.Statistics;

/// <summary>How many of some independent trials were hits, and what that proves about the chance of a hit.</summary>
internal readonly record struct Share(double Hits, double Trials)
{
    // Each bound is wrong with at most this probability.
    private const double Risk = 0.0001;

    private const int Halvings = 16;

    /// <summary>From 0 to 1; 0 without trials.</summary>
    public double Value => Trials > 0 ? Hits / Trials : 0;

    /// <summary>The lowest chance that could have given so many hits.</summary>
    public double AtLeast => BoundTowards(0);

    /// <summary>The highest chance that could have given so few hits.</summary>
    public double AtMost => BoundTowards(1);

    public static Share operator +(Share one, Share other) => new(one.Hits + other.Hits, one.Trials + other.Trials);

    /// <summary>The same value, from no more than so many trials.</summary>
    public Share Limit(double trials) => Trials <= trials ? this : new(Value * trials, trials);

    private static double Surprise(double observed, double chance) => observed > 0 ? observed * Math.Log(observed / chance) : 0;

    // Chernoff's bound. Unlike the normal distribution, it also holds for few trials and rare hits.
    private double BoundTowards(double excluded)
    {
        var possible = Value;
        for (var step = 0; step < Halvings; step++)
        {
            var chance = (possible + excluded) / 2;
            var divergence = Surprise(Value, chance) + Surprise(1 - Value, 1 - chance);
            if (Trials * divergence < -Math.Log(Risk))
                possible = chance;
            else
                excluded = chance;
        }
        return excluded;
    }
}
