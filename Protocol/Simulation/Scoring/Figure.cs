namespace ActorUdp.Simulation.Scoring;

/// <summary>Something that a <see cref="Trial"/> measures. docs/internals/simulation.md explains the names.</summary>
internal sealed record Figure(string Name, bool IsCost = false)
{
    public static Figure Rate { get; } = new("rate");

    public static Figure Dropped { get; } = new("dropped, %", IsCost: true);

    public static Figure ClientDropped { get; } = new("client's dropped, %", IsCost: true);

    public static Figure Wait { get; } = new("wait, ms", IsCost: true);

    public static Figure Share { get; } = new("share");

    public static Figure TcpShare { get; } = new("TCP's share");

    public static Figure RateAfterwards { get; } = new("rate afterwards");

    public static Figure WaitAfterwards { get; } = new("wait afterwards, ms", IsCost: true);

    public static Figure Slowest { get; } = new("slowest/fastest");

    public static Figure First { get; } = new("first burst");

    public static Figure Later { get; } = new("later bursts");

    public static Figure OfLimit { get; } = new("time/limit", IsCost: true);

    public static Figure Recovery { get; } = new("recovery, s", IsCost: true);

    public Target Worst(double limit) => IsCost ? new(this, false, null, limit) : new(this, false, limit, null);

    public Target Median(double? least = null, double? most = null) => new(this, true, least, most);
}

/// <summary>Limits for the worst or the median value of a figure.</summary>
internal sealed record Target(Figure Figure, bool IsMedian, double? Least, double? Most)
{
    public bool Holds(double worst, double median)
    {
        var value = IsMedian ? median : worst;
        return value >= (Least ?? double.MinValue) && value <= (Most ?? double.MaxValue);
    }

    public override string ToString() =>
        (IsMedian ? "median " : "")
        + (Most is null ? $"at least {Least}" : Least is null ? $"at most {Most}" : $"{Least} to {Most}");
}
