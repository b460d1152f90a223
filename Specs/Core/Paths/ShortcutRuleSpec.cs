using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Paths;

public sealed class ShortcutRuleSpec
{
    private const long Step = MonotonicNanos.PerMillisecond;

    // Bytes per nanosecond.
    private const double Udp = 0.15;
    private const double FastTcp = 0.5;
    private const double SlowTcp = 0.05;

    private readonly ShortcutRule _rule = new();
    private long _now;
    private long _delivered;
    private int _dials;

    [Fact]
    public void A_transfer_keeps_a_faster_shortcut_and_leaves_it_after_its_end()
    {
        Assert.InRange(Run(60, FastTcp), 0.99, 1);
        Assert.Equal(1, _dials);

        Run(6, tcp: 0, udp: 0, hasBacklog: false);

        Assert.False(_rule.IsUsed);
    }

    [Fact]
    public void A_slower_shortcut_is_tried_less_and_less_often()
    {
        Run(300, SlowTcp);

        Assert.InRange(Run(1_200, SlowTcp), 0.001, 0.002);
    }

    [Fact]
    public void A_shortcut_that_becomes_slow_is_left_soon()
    {
        Run(10, FastTcp);

        Assert.InRange(Run(1, tcp: 0.006), 0.2, 0.35);
    }

    [Fact]
    public void A_closed_port_is_tried_less_and_less_often()
    {
        Run(600, FastTcp, opens: false);

        Assert.InRange(_dials, 5, 8);
    }

    [Fact]
    public void Short_transfers_do_not_delay_the_shortcut_of_a_long_one()
    {
        for (var i = 0; i < 20; i++)
        {
            Run(0.12, SlowTcp);
            Run(6, tcp: 0, udp: 0, hasBacklog: false);
        }

        Assert.Equal(20, _dials);
        Assert.InRange(Run(2, FastTcp), 0.9, 1);
    }

    [Fact]
    public void A_shortcut_that_breaks_after_it_was_faster_is_opened_again_at_once()
    {
        Run(1, FastTcp);

        _rule.OnFailed(_now);

        Assert.InRange(Run(1, FastTcp), 0.9, 0.96);
    }

    [Theory]
    [InlineData(Udp, false, true)]
    [InlineData(Udp, true, false)]
    [InlineData(0.0125, true, true)]
    public void UDP_stays_if_the_application_or_the_network_is_the_limit(double udp, bool hasBacklog, bool isOnEthernet)
    {
        Run(10, FastTcp, udp, hasBacklog, isOnEthernet);

        Assert.Equal(0, _dials);
    }

    [Fact]
    public void The_path_only_changes_with_nothing_in_flight()
    {
        var busy = new Transfer(0, HasBacklog: true, IsInFlight: true, IsOnEthernet: true);
        _rule.OnOpened();

        Assert.Equal(ShortcutStep.None, _rule.Poll(busy, 0));
        Assert.Equal(ShortcutStep.Enter, _rule.Poll(busy with { IsInFlight = false }, 0));
        Assert.Equal(ShortcutStep.None, _rule.Poll(busy, ShortcutRule.Hold));
        Assert.True(_rule.IsChanging);
        Assert.Equal(ShortcutStep.Leave, _rule.Poll(busy with { IsInFlight = false }, ShortcutRule.Hold));
    }

    /// <returns>The share of the time in which the shortcut was used.</returns>
    private double Run(double seconds, double tcp, double udp = Udp, bool hasBacklog = true, bool isOnEthernet = true, bool opens = true)
    {
        var steps = (int)(seconds * 1_000);
        var used = 0;
        for (var i = 0; i < steps; i++)
        {
            _now += Step;
            _delivered += (long)((_rule.IsUsed ? tcp : udp) * Step);
            used += _rule.IsUsed ? 1 : 0;
            var transfer = new Transfer(_delivered, hasBacklog, hasBacklog && !_rule.IsChanging, isOnEthernet);
            if (_rule.Poll(transfer, _now) != ShortcutStep.Dial)
                continue;
            _dials++;
            if (opens)
                _rule.OnOpened();
            else
                _rule.OnFailed(_now);
        }
        return (double)used / steps;
    }
}
