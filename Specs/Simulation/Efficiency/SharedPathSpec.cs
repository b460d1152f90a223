using System.Globalization;
using ActorUdp.Simulation.Network;

namespace ActorUdp.Specs.Simulation.Efficiency;

/// <summary>
/// Paths that are policed, or that nodes share. Each seed draws a rate, a queue and a bucket, and the median of three runs
/// counts. The variable ACTORUDP_PATH_SEEDS sets the number of seeds; the default is 1.
/// </summary>
public class SharedPathSpec
{
    public static TheoryData<double, int> Paths { get; } = DrawPaths();

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(Paths))]
    public void Behind_a_policer_requests_do_not_wait_for_the_timeouts_of_a_transfer(double rtt, int seed)
    {
        var path = DrawPolicer(Draw(rtt, seed), leastBucketSeconds: 0.005);
        var runs = new Runs(path, seed, run => Measure(new SharedRun(path, rtt, run).AddSender(), 5));

        runs.AssertMedian(figures => figures.RequestP99, 0, 30 + 3 * rtt);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(Paths))]
    public void Nodes_that_send_to_one_fill_the_link_and_lose_little(double rtt, int seed)
    {
        var random = Draw(rtt, seed);
        var (path, senders) = (DrawLink(random), random.Next(2) == 0 ? 2 : 8);
        var runs = new Runs(path, seed, run =>
        {
            var shared = new SharedRun(path, rtt, run);
            for (var i = 0; i < senders; i++)
                shared.AddSender().Run(0.01);
            return Measure(shared, 10);
        });

        runs.AssertMedian(figures => figures.Goodput / path.Bandwidth, 0.85, 1);
        runs.AssertMedian(figures => figures.Dropped, 0, 0.05);
    }

    /// <summary>Only the way there is measured, so it loses what both ways would lose.</summary>
    [Theory]
    [Trait("Category", "Slow")]
    [MemberData(nameof(Paths))]
    public void A_lost_request_is_repeated_before_the_next_one_reveals_the_loss(double rtt, int seed)
    {
        var path = new LinkConditions { Loss = LossModel.Random(0.02) };
        var runs = new Runs(path, seed, run => Measure(new SharedRun(path, rtt, run), 5));

        runs.AssertMedian(figures => figures.RequestP99, 0, rtt < 1 ? 1 : 4 + 3 * rtt);
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public void Pauses_of_the_hosts_are_not_taken_for_other_users_of_a_policer()
    {
        var path = new LinkConditions { Policer = new Policer(25e6, 25e6), Bandwidth = 250_000_000, Queue = 4 << 20 };
        var runs = new Runs(path, 1, run => Measure(new SharedRun(path, 2, run) { IsBusy = true }.AddSender(), 5));

        runs.AssertMedian(figures => figures.Goodput / 25e6, 0.9, 1.1);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void With_the_timers_of_Windows_a_node_still_gets_the_rate_of_a_policer()
    {
        var path = new LinkConditions { Policer = new Policer(2e6, 1e6), Bandwidth = 25_000_000, Queue = 1 << 20 };
        var runs = new Runs(
            path, 1, run => Measure(new SharedRun(path, 2, run, TimeSpan.FromMilliseconds(15.6)).AddSender(), 10));

        runs.AssertMedian(figures => figures.Goodput / 2e6, 0.85, 1.1);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void A_node_does_not_compete_with_its_own_queue_for_ever_after_the_bandwidth_has_fallen()
    {
        var path = new LinkConditions { Bandwidth = 2_500_000, Queue = 512 << 10 };
        var runs = new Runs(path, 1, run =>
        {
            var shared = new SharedRun(path, 20, run).AddSender();
            shared.Run(5);
            shared.Change(link => link with { Bandwidth = 500_000 });
            shared.Run(30);
            return shared.Run(5);
        });

        runs.AssertMedian(figures => figures.RequestP99, 0, 100);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void A_node_uses_the_link_again_when_the_policer_is_removed()
    {
        var path = new LinkConditions { Policer = new Policer(2e6, 100e3), Bandwidth = 25_000_000, Queue = 256 << 10 };
        var shared = new SharedRun(path, 2, seed: 1).AddSender();
        shared.Run(3);
        shared.Change(link => link with { Policer = null });
        shared.Run(12);

        Assert.InRange(shared.Run(1).Goodput / path.Bandwidth, 0.9, 1);
    }

    private static TheoryData<double, int> DrawPaths()
    {
        var paths = new TheoryData<double, int>();
        var seeds = int.Parse(Environment.GetEnvironmentVariable("ACTORUDP_PATH_SEEDS") ?? "1", CultureInfo.InvariantCulture);
        for (var seed = 1; seed <= seeds; seed++)
        {
            foreach (var rtt in (double[])[0.1, 2, 20])
                paths.Add(rtt, seed);
        }
        return paths;
    }

    private static Random Draw(double rtt, int seed) => new(1_000 * seed + (int)(10 * rtt));

    private static double Between(Random random, double least, double most) =>
        least * Math.Pow(most / least, random.NextDouble());

    private static LinkConditions DrawLink(Random random) =>
        new() { Bandwidth = (long)Between(random, 15e6, 35e6), Queue = (long)Between(random, 64e3, 1e6) };

    private static LinkConditions DrawPolicer(Random random, double leastBucketSeconds)
    {
        var (rate, countsPackets) = (Between(random, 5e6, 30e6), random.Next(3) == 0);
        // Requests are small packets, but count like full ones.
        var tokens = countsPackets ? rate / SharedRun.Packet + SharedRun.RequestsPerSecond : rate;
        var policer = new Policer(tokens, tokens * Between(random, leastBucketSeconds, 1), countsPackets);
        return new LinkConditions { Policer = policer, Bandwidth = 250_000_000, Queue = 4 << 20 };
    }

    private static SharedFigures Measure(SharedRun shared, double seconds)
    {
        shared.Run(3);
        return shared.Run(seconds);
    }

    private sealed class Runs(LinkConditions path, int seed, Func<int, SharedFigures> run)
    {
        private readonly SharedFigures[] _figures = [.. Enumerable.Range(3 * seed, 3).Select(run)];

        public void AssertMedian(Func<SharedFigures, double> figure, double least, double most)
        {
            var median = _figures.Select(figure).Order().ElementAt(1);
            Assert.True(
                median >= least && median <= most,
                $"{median:f3} is not {least} to {most}; {path.Bandwidth} B/s, queue {path.Queue} B, {path.Policer}\n"
                + string.Join<SharedFigures>("\n", _figures));
        }
    }
}
