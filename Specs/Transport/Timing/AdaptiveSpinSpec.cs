using ActorUdp.Timing;

namespace ActorUdp.Specs.Transport.Timing;

public sealed class AdaptiveSpinSpec
{
    private AdaptiveSpin _spin;

    [Fact]
    public void Enough_short_waits_in_a_row_start_spinning()
    {
        Work(AdaptiveSpin.RequiredShortWaits - 1, AdaptiveSpin.ShortWait);
        Assert.False(_spin.ShouldSpin);

        Work(1, 0);
        Assert.True(_spin.ShouldSpin);
    }

    [Fact]
    public void One_long_wait_stops_spinning()
    {
        Work(10 * AdaptiveSpin.RequiredShortWaits, 1);

        Work(1, AdaptiveSpin.ShortWait + 1);
        Assert.False(_spin.ShouldSpin);

        Work(AdaptiveSpin.RequiredShortWaits - 1, 1);
        Assert.False(_spin.ShouldSpin);
    }

    [Fact]
    public void An_idle_period_stops_spinning()
    {
        Work(AdaptiveSpin.RequiredShortWaits, 1);

        _spin.OnIdle();

        Assert.False(_spin.ShouldSpin);
    }

    [Fact]
    public void Work_every_millisecond_never_starts_spinning()
    {
        Work(1_000, 1_000_000);

        Assert.False(_spin.ShouldSpin);
    }

    private void Work(int times, long waited)
    {
        for (var i = 0; i < times; i++)
            _spin.OnWork(waited);
    }
}
