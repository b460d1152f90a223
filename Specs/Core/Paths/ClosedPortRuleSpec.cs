using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Paths;

public sealed class ClosedPortRuleSpec
{
    private readonly ClosedPortRule _rule = new();

    [Theory]
    [InlineData(99, null)]
    [InlineData(102, 97L)]
    [InlineData(110, 100L)]
    public void A_refusal_only_counts_for_earlier_messages(long refusedAt, long? until)
    {
        _rule.OnAsked(rtt: 10, now: 100);

        Assert.Equal(until, _rule.Poll(refusedAt, now: 120));
    }

    [Fact]
    public void Memory_stays_limited_if_the_host_stops_refusing()
    {
        _rule.OnAsked(rtt: 0, now: 100);

        Assert.Equal(100, _rule.Poll(refusedAt: 0, now: 100 + MonotonicNanos.PerSecond));
        Assert.False(_rule.IsAsking);
    }
}
