using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Endpoints;

public sealed class PeerSilenceSpec
{
    private readonly PeerSilence _silence = new(new(0));

    [Fact]
    public void A_pause_of_this_node_does_not_make_an_answer_overdue()
    {
        _silence.Observe(unansweredSince: 100, overdueAt: 350);

        _silence.Exclude(from: 120, now: new(620));
        _silence.Observe(unansweredSince: 100, overdueAt: 350);

        Assert.Equal(850, _silence.OverdueAt);
    }

    [Fact]
    public void A_pause_that_the_connection_has_noticed_is_only_excluded_once()
    {
        _silence.Observe(unansweredSince: 100, overdueAt: 350);

        _silence.Exclude(from: 120, now: new(5_120));
        _silence.Observe(unansweredSince: 5_100, overdueAt: 5_350);

        Assert.Equal(5_350, _silence.OverdueAt);
    }

    [Fact]
    public void Nothing_is_overdue_after_an_answer()
    {
        _silence.Observe(unansweredSince: 100, overdueAt: 350);
        _silence.Observe(Deadline.Never, Deadline.Never);

        _silence.Exclude(from: 120, now: new(620));

        Assert.Equal(Deadline.Never, _silence.OverdueAt);
    }
}
