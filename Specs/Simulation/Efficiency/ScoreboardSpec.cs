using ActorUdp.Simulation.Scoring;

namespace ActorUdp.Specs.Simulation.Efficiency;

/// <summary>The scenarios in which a controller can collapse: busy hosts, incast, policers, and paths that change.</summary>
[Trait("Category", "Slow")]
public class ScoreboardSpec
{
    [Theory]
    [InlineData("starved")]
    [InlineData("jitter")]
    [InlineData("ack-bunches")]
    [InlineData("incast")]
    [InlineData("gather")]
    [InlineData("pol-crowd-24")]
    [InlineData("pol-senders")]
    [InlineData("pol-lan-senders")]
    [InlineData("pol-deep-tcp")]
    [InlineData("pol-lan-tcp")]
    [InlineData("pol-fast-tcp")]
    [InlineData("pol-near-tcp")]
    [InlineData("pol-trickle")]
    [InlineData("pol-jitter")]
    public void The_default_controller_meets_its_targets(string scenario) =>
        Assert.All(
            Scoreboard.Named(scenario).Run(ProtocolSettings.Default.CongestionControl, firstSeed: 0, seeds: 12, jobs: 1),
            score => Assert.True(score.Holds, $"{score}"));

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData("crowd-24")]
    [InlineData("crowd-100")]
    [InlineData("pol-crowd-100")]
    public void Many_flows_leave_room_for_TCP(string scenario) => The_default_controller_meets_its_targets(scenario);

    [Theory]
    [InlineData("wakes", 100)]
    [InlineData("recovers", 160)]
    public void A_quiet_connection_is_fast_when_it_wakes_up(string scenario, int firstSeed) =>
        Assert.All(
            Scoreboard.Named(scenario).Run(ProtocolSettings.Default.CongestionControl, firstSeed, seeds: 40, jobs: 1),
            score => Assert.True(score.Holds, $"{score}"));
}
