using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Congestion;

public class CongestionControlSpec
{
    [Theory]
    [InlineData("Bounded")]
    [InlineData("Bbr")]
    public void The_default_and_the_obsolete_value_select_the_same_controller(string name)
    {
        var settings = ProtocolSettings.Default with { CongestionControl = Enum.Parse<CongestionControl>(name) };
        Assert.IsType<BoundedCubic>(ICongestionController.Create(settings, 1_200, isSameMachine: false));
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void A_loss_suggests_a_policer_unless_the_socket_has_overflowed(bool hasOverflowed, bool avoidsBursts)
    {
        var controller = ICongestionController.Create(ProtocolSettings.Default, 1_200, isSameMachine: false);
        var before = controller.Window;
        controller.OnBudget(new Budget(Budget.NoLimit, Overflows: 0), now: 1);
        controller.OnBudget(new Budget(Budget.NoLimit, hasOverflowed ? 1 : 0), now: 3);

        // A new connection allows some losses.
        controller.OnCongestion(now: 3, minimumRtt: 1);
        for (var i = 0; i < 21; i++)
            controller.OnLost(new SentPacket { SentAt = 2, Size = 1_200 }, isIsolated: false);

        Assert.InRange(controller.Window, 1, before - 1);
        Assert.Equal(avoidsBursts, controller.CatchUp is not null);
    }
}
