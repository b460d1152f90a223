using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Endpoints;

/// <summary>An address stops answering at the time 0. Times are milliseconds.</summary>
public sealed class FlowRuleSpec
{
    private const long Ms = MonotonicNanos.PerMillisecond;

    [Theory]
    [InlineData(500, false, 1_000, true, true)]
    [InlineData(500, false, 900, false, true)]
    [InlineData(500, true, 1_000, false, true)]
    [InlineData(999, false, 1_000, false, true)]
    [InlineData(500, true, 2_000, true, true)]
    [InlineData(100, false, 1_000, false, true)]
    [InlineData(100, false, 2_000, false, false)]
    public void Only_a_process_that_is_heard_afterwards_gets_its_messages_over_its_flow(
        int heardAt, bool isPortOpen, int now, bool isDue, bool mayRun)
    {
        var rule = new FlowRule();
        Assert.False(rule.IsDue(heardAt: 0, isPortOpen, now: 0, isConnected: false));

        Assert.Equal(isDue, rule.IsDue(heardAt * Ms, isPortOpen, now * Ms, isConnected: false));

        Assert.Equal(mayRun, rule.MayRun);
    }

    [Theory]
    [InlineData(499, false)]
    [InlineData(500, true)]
    public void A_connection_that_has_worked_waits_half_as_long(int now, bool isDue)
    {
        var rule = new FlowRule();
        rule.IsDue(heardAt: 0, isPortOpen: false, now: 0, isConnected: true);

        Assert.Equal(isDue, rule.IsDue(heardAt: 300 * Ms, isPortOpen: false, now * Ms, isConnected: true));
    }
}
