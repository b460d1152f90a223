using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Endpoints;

/// <summary>An address stops answering at the time 0. Times are milliseconds.</summary>
public sealed class FlowRuleSpec
{
    [Theory]
    [InlineData(500, false, 1_000, true, true)]
    [InlineData(500, false, 900, false, true)]
    [InlineData(500, true, 1_000, false, true)]
    [InlineData(500, true, 2_000, true, true)]
    [InlineData(100, false, 1_000, false, true)]
    [InlineData(100, false, 2_000, false, false)]
    public void Only_a_process_that_is_heard_afterwards_gets_its_messages_over_its_flow(
        int heardAt, bool isPortOpen, int now, bool isDue, bool mayRun)
    {
        const long Ms = MonotonicNanos.PerMillisecond;
        var rule = new FlowRule();
        Assert.False(rule.IsDue(heardAt: 0, isPortOpen, now: 0));

        Assert.Equal(isDue, rule.IsDue(heardAt * Ms, isPortOpen, now * Ms));

        Assert.Equal(mayRun, rule.MayRun);
    }
}
