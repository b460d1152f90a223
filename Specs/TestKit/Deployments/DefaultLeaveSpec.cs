namespace ActorUdp.Specs.TestKit.Deployments;

/// <summary>What a leaving node does without the long waits. The node with index 0 is the oldest one.</summary>
[Trait("Category", "Slow")]
public sealed class DefaultLeaveSpec
{
    private static readonly Stage _stored = new("x") { IsPersistent = true };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_steady_stream_loses_nothing(bool isSingleton)
    {
        var application = new Application(["x", "x", "x"], [0], _stored with { IsSingleton = isSingleton })
        {
            Orders = 4,
            Write = 40,
            IsSteady = true,
        };

        var run = await ApplicationRun.Of(application, settings: "");

        Assert.Equal((0, false), (run.Unfinished, run.HasRepeated));
        Assert.Empty(run.Warnings);
        Assert.InRange(run.Waited(phases: 2), 0, 0.5);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_backlog_is_not_waited_for_and_the_warning_names_the_setting(bool isSingleton)
    {
        var run = await ApplicationRun.Of(
            new(["x", "x"], [0], _stored with { IsSingleton = isSingleton }) { Orders = 80 }, settings: "");

        Assert.InRange(run.Waited(phases: 2), 0, 0.6);
        Assert.Contains("actor-udp.lossless-hand-off = on", Assert.Single(run.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("lossless-hand-off = on")]
    [InlineData("grace-period = 30 s")]
    public async Task Either_setting_turns_the_long_waits_on(string settings) =>
        Assert.Equal(0, (await ApplicationRun.Of(new(["x", "x"], [0], _stored) { Orders = 80 }, settings)).Unfinished);
}
