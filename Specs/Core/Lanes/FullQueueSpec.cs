using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Lanes;

/// <summary>Whoever was refused because a queue was full is told when it has space.</summary>
public class FullQueueSpec
{
    private const int Lane = LaneIds.FirstOrdinary;

    [Fact]
    public void Watermarks_follow_a_refused_message_although_the_queue_empties_at_once()
    {
        var wired = new Wired(ProtocolSettings.Default with { OrdinarySendQueue = 16_000 }).Connected();
        Assert.Equal(SendResult.Accepted, wired.Send(Lane, 8_000));
        var inFlight = wired.Sent();
        while (wired.Send(Lane, 5_000) == SendResult.Accepted)
        {
        }

        // The acknowledgement arrives before the connection does anything else.
        inFlight.ForEach(datagram => wired.Arrive(datagram));
        wired.Inbound!.FlushAcknowledgements(wired.Now);
        wired.Answers().ForEach(answer => wired.Outbound.OnDatagram(new(answer, wired.Now)));
        wired.Exchange();

        Assert.True(wired.Outbound.IsDrained);
        Assert.Equal([(Lane, true), (Lane, false)], wired.Events().Select(e => (e.Lane, e.IsHighWatermark)));
    }
}
