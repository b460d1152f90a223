using ActorUdp.Simulation.Scoring;

namespace ActorUdp.Specs.Simulation.Efficiency;

/// <summary>The scenarios in which a controller can collapse: busy hosts, incast, and a crowded policer.</summary>
[Trait("Category", "Slow")]
public class ScoreboardSpec
{
    [Theory]
    [InlineData("starved")]
    [InlineData("jitter")]
    [InlineData("ack-bunches")]
    [InlineData("incast")]
    [InlineData("pol-senders")]
    public void The_default_controller_meets_its_targets(string scenario) =>
        Assert.All(
            Scoreboard.Named(scenario).Run(ProtocolSettings.Default.CongestionControl, firstSeed: 0, seeds: 12, jobs: 1),
            score => Assert.True(score.Holds, $"{score}"));
}
