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

    public static Figure Harm { get; } = new("harm, %", IsCost: true);

    public static Figure Starved { get; } = new("starved, %", IsCost: true);

    public static Figure Uneven { get; } = new("uneven, %", IsCost: true);

    public static Figure Failed { get; } = new("failed, %", IsCost: true);

    public Target Worst(double limit) => Limit(Statistic.Worst, limit);

    public Target Median(double? least = null, double? most = null) => new(this, Statistic.Median, least, most);

    public Target Mean(double most) => new(this, Statistic.Mean, null, most);

    /// <summary>No worse than with TCP in place of the senders. Medians of a few seeds vary by a twentieth.</summary>
    public Target AsTcp() => Limit(Statistic.MedianOverTcp, IsCost ? 1.05 : 0.95);

    private Target Limit(Statistic statistic, double limit) =>
        IsCost ? new(this, statistic, null, limit) : new(this, statistic, limit, null);
}
