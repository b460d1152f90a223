using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Lanes;

/// <summary>Memory that a send queue needed for many waiting messages, or for a large one.</summary>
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

    [Fact]
    public void A_resting_lane_releases_all_of_it_while_another_lane_carries_heartbeats()
    {
        const int Document = 50_000;
        var wired = new Wired().Connected();
        wired.Send(LaneIds.FirstOrdinary, Document);
        while (!wired.Outbound.IsDrained)
            Pass(wired, milliseconds: 5);
        var kept = wired.Outbound.SpareBytes;

        SendHeartbeats(wired, seconds: 21);

        Assert.InRange(kept, Document, 2 * Document);
        Assert.InRange(wired.Outbound.SpareBytes, 0, 4 << 10);
    }

    [Fact]
    public void A_lane_with_thin_traffic_keeps_its_last_segment()
    {
        var log = new ByteLog(capacity: 1 << 20, highWatermark: 0.5);

        for (var i = 0; i < 5; i++)
        {
            log.Append(new byte[50], default, default, epoch: 0, out _);
            log.Free(log.ReadableEnd);
            log.ReleaseUnused();

            Assert.Equal(4 << 10, log.SpareBytes);
        }
    }

    private static void SendHeartbeats(Wired wired, int seconds)
    {
        var until = wired.Now + TimeSpan.FromSeconds(seconds);
        while (wired.Now < until)
        {
            wired.Send(LaneIds.Control, 50);
            Pass(wired, milliseconds: 100);
        }
    }

    private static void Pass(Wired wired, int milliseconds)
    {
        wired.Exchange();
        wired.Pass(TimeSpan.FromMilliseconds(milliseconds));
        wired.Outbound.OnTimeout(wired.Now);
    }
}
