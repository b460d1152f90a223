using ActorUdp.Timing;

namespace ActorUdp.Specs.Transport.Timing;

public sealed class CoreSharingSpec
{
    private const long Start = 1_000_000_000;

    private CoreSharing _sharing;

    public CoreSharingSpec() => _sharing.ShouldYield(Start);

    [Fact]
    public void A_busy_thread_yields_every_hundred_microseconds()
    {
        Assert.False(_sharing.ShouldYield(Start + CoreSharing.MaximumHold - 1));
        Assert.True(_sharing.ShouldYield(Start + CoreSharing.MaximumHold));
        Assert.False(_sharing.ShouldYield(Start + CoreSharing.MaximumHold + 1));
        Assert.True(_sharing.ShouldYield(Start + (2 * CoreSharing.MaximumHold)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void A_small_delivery_makes_the_next_yield_earlier(int messages)
    {
        _sharing.OnDelivered(messages);

        Assert.False(_sharing.ShouldYield(Start + CoreSharing.HoldAfterDelivery - 1));
        Assert.True(_sharing.ShouldYield(Start + CoreSharing.HoldAfterDelivery));
        Assert.False(_sharing.ShouldYield(Start + (2 * CoreSharing.HoldAfterDelivery)));
        Assert.True(_sharing.ShouldYield(Start + CoreSharing.HoldAfterDelivery + CoreSharing.MaximumHold));
    }

    [Fact]
    public void The_hold_time_restarts_after_a_sleep()
    {
        _sharing.OnDelivered(1);
        _sharing.OnSlept();
        var awake = Start + (10 * CoreSharing.MaximumHold);

        Assert.False(_sharing.ShouldYield(awake));
        Assert.False(_sharing.ShouldYield(awake + CoreSharing.MaximumHold - 1));
        Assert.True(_sharing.ShouldYield(awake + CoreSharing.MaximumHold));
    }

    [Theory]
    [InlineData(1_000_000, 250_000)]
    [InlineData(12_000_000, 3_000_000)]
    [InlineData(1_000_000_000, 4_000_000)]
    public void After_a_long_yield_the_core_is_kept_for_a_quarter_of_that_time_up_to_a_tick(long waited, long hold)
    {
        var due = Start + CoreSharing.MaximumHold;
        Assert.True(_sharing.ShouldYield(due));
        var back = due + waited;
        _sharing.OnYielded(back);
        _sharing.OnDelivered(1);

        Assert.False(_sharing.ShouldYield(back + hold - 1));
        Assert.True(_sharing.ShouldYield(back + hold));

        _sharing.OnYielded(back + hold + 1_000);
        Assert.True(_sharing.ShouldYield(back + hold + 1_000 + CoreSharing.MaximumHold));
    }

    [Fact]
    public void An_idle_thread_yields_at_once_unless_the_last_yield_was_long()
    {
        Assert.True(_sharing.ShouldYield(Start + 1_000, isIdle: true));
        _sharing.OnYielded(Start + 1_000);
        Assert.True(_sharing.ShouldYield(Start + 2_000, isIdle: true));
        _sharing.OnYielded(Start + 2_002_000);

        Assert.False(_sharing.ShouldYield(Start + 2_502_000 - 1, isIdle: true));
        Assert.True(_sharing.ShouldYield(Start + 2_502_000, isIdle: true));
    }

    [Fact]
    public void A_large_batch_does_not_make_the_next_yield_earlier()
    {
        _sharing.OnDelivered(5);
        _sharing.OnDelivered(1_000);

        Assert.False(_sharing.ShouldYield(Start + CoreSharing.MaximumHold - 1));
    }

    [Fact]
    public void A_large_batch_does_not_cancel_the_early_yield_after_a_small_one()
    {
        _sharing.OnDelivered(1);
        _sharing.OnDelivered(1_000);

        Assert.True(_sharing.ShouldYield(Start + CoreSharing.HoldAfterDelivery));
    }
}
