using ActorUdp.Protocol;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Endpoints;

public sealed class PeerInterestSpec
{
    private static readonly TimeSpan _idle = TimeSpan.FromMinutes(5);

    private readonly Wired _wired = new();
    private readonly Use _use = new();
    private readonly PeerInterest _interest;

    public PeerInterestSpec() => _interest = new PeerInterest(MonotonicNanos.ToNanos(_idle), _wired.Now);

    [Fact]
    public void An_unused_connection_that_nobody_has_requested_is_closed_in_order()
    {
        _wired.Connected();
        Assert.Equal(Interest.Wanted, Poll());
        _wired.Pass(_idle + TimeSpan.FromSeconds(1));
        Assert.Equal(Interest.Idle, Poll());
    }

    [Fact]
    public void A_requested_peer_that_answers_is_kept()
    {
        _wired.Connected();
        _use.IsRequested = true;
        _wired.Pass(2 * _idle);
        Assert.Equal(Interest.Wanted, Poll());
    }

    [Theory]
    [InlineData(false, false, Interest.Ended)]
    [InlineData(true, false, Interest.Wanted)]
    [InlineData(false, true, Interest.Wanted)]
    public void A_peer_that_does_not_answer_is_forgotten_unless_somebody_waits_for_it(
        bool isKept, bool isExpected, object interest)
    {
        (_use.IsRequested, _use.IsKept, _use.IsExpected) = (true, isKept, isExpected);
        Refuse();
        Assert.Equal(interest, Poll());
    }

    [Fact]
    public void A_channel_keeps_a_peer_for_ten_minutes()
    {
        (_use.IsRequested, _use.IsKept) = (true, true);
        Refuse();
        Poll();
        _wired.Pass(TimeSpan.FromMinutes(9));
        Assert.Equal(Interest.Wanted, Poll());
        _wired.Pass(TimeSpan.FromMinutes(1));
        Assert.Equal(Interest.Ended, Poll());
    }

    private Interest Poll() => _interest.Poll(_wired.Outbound, _use, _wired.Now);

    private void Refuse()
    {
        _wired.Outbound.Open(_wired.Now);
        _wired.Sent();
        _wired.Outbound.OnRefused(_wired.Now);
        Assert.Equal(OutboundState.BackingOff, _wired.Outbound.State);
    }

    private sealed class Use : IPeerUse
    {
        public bool IsRequested { get; set; }

        public bool IsKept { get; set; }

        public bool IsExpected { get; set; }
    }
}
