using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Lanes;

/// <summary>Memory that a send queue needed for many waiting messages.</summary>
public class BacklogMemorySpec
{
    [Theory]
    [InlineData(100)]
    [InlineData(3_000)]
    public void It_is_released_within_a_minute_while_messages_go_on(int milliseconds)
    {
        var wired = new Wired().Connected();
        while (wired.Send(LaneIds.FirstOrdinary, 500) == SendResult.Accepted)
        {
        }
        while (!wired.Outbound.IsDrained)
            Pass(wired, milliseconds: 5);
        var kept = wired.Outbound.SpareBytes;

        var until = wired.Now + TimeSpan.FromMinutes(1);
        while (wired.Now < until)
        {
            wired.Send(LaneIds.FirstOrdinary, 50);
            Pass(wired, milliseconds);
        }

        Assert.True(kept > 1 << 20, $"{kept} bytes were kept after the backlog.");
        Assert.True(wired.Outbound.SpareBytes < 64 << 10, $"{wired.Outbound.SpareBytes} bytes are still kept.");
    }

    private static void Pass(Wired wired, int milliseconds)
    {
        wired.Exchange();
        wired.Pass(TimeSpan.FromMilliseconds(milliseconds));
        wired.Outbound.OnTimeout(wired.Now);
    }
}
