using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Congestion;

public class LossAllowanceSpec
{
    private const double Window = 100;

    private LossAllowance _allowance = new();

    // A long time without loss uses up the allowance of a new connection.
    public LossAllowanceSpec() => _allowance.OnDelivered(1e6, followers: 0, isDelayed: false);

    [Theory]
    [InlineData(50, false)]
    [InlineData(50, true)]
    [InlineData(3, true)]
    public void Loss_that_reductions_do_not_end_is_allowed_and_the_window_is_restored(int deliveredPerLoss, bool isIsolated)
    {
        Assert.Equal(Window, Collapse(deliveredPerLoss, isIsolated, isQueued: false));
        Assert.True(Lose(1_000, deliveredPerLoss, isIsolated));
    }

    [Fact]
    public void Heavy_loss_is_not_allowed_if_followers_are_lost_too() =>
        Assert.Null(Collapse(deliveredPerLoss: 3, isIsolated: false, isQueued: false));

    [Fact]
    public void Loss_is_not_allowed_if_a_queue_explains_it() =>
        Assert.Null(Collapse(deliveredPerLoss: 50, isIsolated: false, isQueued: true));

    [Fact]
    public void Loss_far_above_the_measured_share_is_not_allowed()
    {
        Collapse(deliveredPerLoss: 50, isIsolated: true, isQueued: false);
        Assert.True(Lose(100, deliveredPerLoss: 50, isIsolated: true));
        Assert.False(Lose(100, deliveredPerLoss: 5, isIsolated: true));
    }

    [Theory]
    [InlineData(50, false)]
    [InlineData(3, true)]
    public void Only_a_heavy_allowance_outlasts_other_flows_in_the_queue(int deliveredPerLoss, bool lasts)
    {
        Collapse(deliveredPerLoss, isIsolated: true, isQueued: false);
        _allowance.OnSharedQueue();
        Assert.Equal(lasts, _allowance.Covers(isIsolated: true));
    }

    private double? Collapse(int deliveredPerLoss, bool isIsolated, bool isQueued)
    {
        for (var window = Window; window > Window / 4; window *= 0.85)
        {
            Lose(10, deliveredPerLoss, isIsolated);
            if (_allowance.TryGrant(window, isQueued) is { } before)
                return before;
        }
        return null;
    }

    /// <returns>Whether all losses were allowed.</returns>
    private bool Lose(int losses, int deliveredPerLoss, bool isIsolated)
    {
        var isAllowed = true;
        for (var i = 0; i < losses; i++)
        {
            isAllowed &= _allowance.Covers(isIsolated);
            _allowance.OnDelivered(deliveredPerLoss, followers: deliveredPerLoss, isDelayed: false);
        }
        return isAllowed;
    }
}
