using ActorUdp.Simulation.Network;
using ActorUdp.Simulation.Scoring;

namespace ActorUdp.Specs.Simulation.Efficiency;

/// <summary>Paths that limit the packets or the rate of UDP.</summary>
public class LimitedPathSpec
{
    private readonly Trial _trial = new(CongestionControl.Bounded, seed: 0);

    [Theory]
    [InlineData(30, 400, 0.3)]
    [InlineData(100, 100, 0.3)]
    public void Requests_on_a_long_path_share_acknowledgements(int rtt, int perSecond, double most)
    {
        var flow = (ConnectionFlow)_trial.Link(1e6, rtt).AddOwn();
        (flow.Wanted, flow.AskInterval) = (0, SharedPath.Ms(1000.0 / perSecond));

        _trial.Path.Run(5);

        Assert.InRange(flow.Answers, 1, most * 5 * perSecond);
        Assert.InRange(flow.Offered, 5 * perSecond, (5 * perSecond) + 10);
        Assert.InRange(flow.Latencies.Max(), 0, SharedPath.Ms((rtt / 2.0) + 1));
    }

    [Theory]
    [InlineData(25, 1_600)]
    [InlineData(50, 800)]
    public void Requests_alone_build_no_backlog_on_a_long_path_that_loses_one_percent(int rtt, int perSecond)
    {
        var flow = _trial.Link(1e6, rtt).With(path => path.Loss = LossModel.Random(0.01)).AddOwn();
        flow.Wanted = 0;
        flow.AskInterval = SharedPath.Ms(1000.0 / perSecond);

        _trial.Path.Run(20);

        var p99 = flow.Latencies.Order().ElementAt(flow.Latencies.Count * 99 / 100);
        Assert.InRange(p99, 0, SharedPath.Ms(4 + (3 * rtt)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Requests_catch_up_with_what_has_waited_for_the_dial(int seed)
    {
        var trial = new Trial(CongestionControl.Bounded, seed);
        var flow = trial.Link(1e6, 50).With(path => path.Loss = LossModel.Random(0.01)).AddOwn();
        flow.Wanted = 3;
        flow.AskInterval = SharedPath.Ms(0.6);
        trial.Path.Run(3);
        flow.ResetCounters();

        trial.Path.Run(10);

        var p99 = flow.Latencies.Order().ElementAt(flow.Latencies.Count * 99 / 100);
        Assert.InRange(p99, 0, SharedPath.Ms(4 + (3 * 50)));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void A_slow_policer_is_reported_until_it_has_gone()
    {
        var flow = (ConnectionFlow)_trial.Link(1e6, 2, 2e6).With(path => path.Policer = new Policer(125e3, 30e3)).AddOwn();
        flow.AskInterval = SharedPath.Ms(100);

        _trial.Path.Run(11);
        Assert.InRange(flow.Throttle?.Rate ?? 0, 100e3, 135e3);

        _trial.Path.Policer = null;
        _trial.Path.Run(21);
        Assert.Null(flow.Throttle);
    }

    // The kernel's TCP loses 28 % there.
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(5)]
    public void A_transfer_that_begins_behind_a_slow_policer_loses_at_most_half_as_much_again_as_TCP(double rtt)
    {
        var flow = _trial.Link(1e6, rtt, 25e6).AddOwn();
        flow.Wanted = 0;
        flow.AskInterval = SharedPath.Ms(1_000);
        _trial.Path.Policer = new Policer(62_500, 15_000);
        _trial.Path.Run(2);
        flow.ResetCounters();

        flow.Wanted = 8;
        _trial.Path.Run(8);

        Assert.InRange((double)flow.Dropped / flow.Offered, 0.01, 0.42);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(5)]
    public void The_timeouts_behind_a_policer_do_not_lower_the_size_of_datagrams(double rtt)
    {
        var flow = (ConnectionFlow)_trial.Link(1e6, rtt, 2e6).AddOwn();
        flow.AskInterval = SharedPath.Ms(500);
        _trial.Path.Run(1);
        _trial.Path.Policer = new Policer(62_500, 15_000);

        for (var second = 0; second < 20; second++)
        {
            _trial.Path.Run(1);
            Assert.Equal(Packet.Largest, flow.DatagramSize);
        }
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(125e3, 6e3, 0)]
    [InlineData(125e3, 100e3, 0)]
    [InlineData(500e3, 100e3, 0.01)]
    [InlineData(2e6, 100e3, 0.03)]
    public void A_path_that_is_full_or_carries_much_is_not_reported(double rate, double queue, double loss)
    {
        var flow = (ConnectionFlow)_trial.Link(queue, 2, rate).With(path => path.Loss = LossModel.Random(loss)).AddOwn();
        flow.AskInterval = SharedPath.Ms(100);

        _trial.Path.Run(16);

        Assert.Null(flow.Throttle);
    }
}
