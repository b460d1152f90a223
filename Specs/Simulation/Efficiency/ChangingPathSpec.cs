using ActorUdp.Simulation.Network;

namespace ActorUdp.Specs.Simulation.Efficiency;

/// <summary>A transfer alone on a path that changes or isn't perfect.</summary>
public class ChangingPathSpec
{
    private const double Rate = 10e6;

    private static readonly LinkConditions _link = new() { Bandwidth = (long)Rate, Queue = 1 << 20 };

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public void Measuring_the_minimum_round_trip_time_costs_little_on_a_path_with_jitter() =>
        AssertShare(0.935, seed =>
            Start(_link with { Jitter = TimeSpan.FromMilliseconds(0.5), KeepsOrder = true }, 20, seed, seconds: 4).Run(8));

    [Fact]
    [Trait("Category", "Slow")]
    public void Requests_meet_a_short_queue_although_pauses_of_the_hosts_make_the_bandwidth_look_higher() =>
        Assert.InRange(Median(seed => Start(_link, 1, seed, seconds: 1, isBusy: true).Run(4).RequestP99), 0, 8.5);

    private static SharedRun Start(LinkConditions link, double rtt, int seed, double seconds, bool isBusy = false)
    {
        var run = new SharedRun(link, rtt, seed) { IsBusy = isBusy }.AddSender();
        run.Run(seconds);
        return run;
    }

    private static void AssertShare(double least, Func<int, SharedFigures> run) =>
        Assert.InRange(Median(seed => run(seed).Goodput / Rate), least, 1);

    private static double Median(Func<int, double> run) => Enumerable.Range(1, 3).Select(run).Order().ElementAt(1);
}
