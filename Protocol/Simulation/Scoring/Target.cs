namespace ActorUdp.Simulation.Scoring;

internal enum Statistic
{
    Worst,
    Median,
    Mean,

    /// <summary>The median, divided by that with TCP in place of the senders.</summary>
    MedianOverTcp,
}

/// <summary>Limits for the values that a figure has over all seeds.</summary>
internal sealed record Target(Figure Figure, Statistic Statistic, double? Least, double? Most)
{
    public bool Holds(Score score)
    {
        var value = Statistic switch
        {
            Statistic.Worst => score.Worst,
            Statistic.Median => score.Median,
            Statistic.Mean => score.Mean,
            _ => score.Median / score.Tcp,
        };
        return value >= (Least ?? double.MinValue) && value <= (Most ?? double.MaxValue);
    }

    public override string ToString()
    {
        var range = (Least, Most) switch
        {
            (_, null) => $"at least {Least}",
            (null, _) => $"at most {Most}",
            _ => $"{Least} to {Most}",
        };
        return Statistic switch
        {
            Statistic.Worst => range,
            Statistic.Median => $"median {range}",
            Statistic.Mean => $"mean {range}",
            _ => $"median {range} × TCP's",
        };
    }
}
