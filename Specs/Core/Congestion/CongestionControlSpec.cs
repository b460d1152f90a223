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
}
