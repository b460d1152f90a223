using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using static System.TimeSpan;

namespace ActorUdp.Specs.Simulation.Scenarios;

/// <summary>
/// Peers whose settings allow less than the sender's. The sender learns from the Welcome how long messages may be.
/// </summary>
public class PeerLimitSpec
{
    private const int Lane = LaneIds.FirstOrdinary;

    private readonly TwoNodes _nodes = new(settingsOfB: ProtocolSettings.Default with { MaximumMessageSize = 5_000 });

    [Fact]
    public void If_a_queued_message_is_too_large_for_the_peer_its_whole_queue_is_reported_and_not_sent()
    {
        foreach (var length in new[] { 10, 5_001, 20 })
            Assert.Equal(SendResult.Accepted, _nodes.Send(Lane, length));
        Assert.Equal(SendResult.Accepted, _nodes.Send(LaneIds.Bulk, 5_000));
        var channels = new List<int>();
        _nodes.Link.Account.OnDelivered = (channel, _) => channels.Add(channel);
        _nodes.Settle();
        var report = _nodes.Event(ConnectionEventKind.Undelivered);
        Assert.Equal((3, 5_031, UndeliveredReason.TooLarge), (report.Count, report.Bytes, report.Undelivered));
        Assert.Equal([LaneIds.Bulk], channels);
        Assert.Equal(OutboundState.Established, _nodes.State);
    }

    [Fact]
    public void Once_connected_a_sender_refuses_messages_that_are_too_large_for_the_peer()
    {
        _nodes.Connected();
        Assert.Equal(SendResult.TooLarge, _nodes.Send(Lane, 5_001));
        Assert.Equal(SendResult.Accepted, _nodes.Send(Lane, 5_000));
        _nodes.Settle(FromSeconds(1));
        Assert.Equal(1, _nodes.Delivered);
    }

    /// <summary>The simulator checks the memory limits of B.</summary>
    [Fact]
    public void A_peer_with_fewer_lanes_takes_large_messages_on_every_lane_without_holding_more_memory()
    {
        const int Message = 256 << 10;
        var settings =
            ProtocolSettings.Default with { MaximumMessageSize = Message, InitialWindow = 64 << 10, MaximumWindow = 64 << 10 };
        var nodes = new TwoNodes(
            settings: settings with { OrdinaryLanes = 64 }, settingsOfB: settings with { OrdinaryLanes = 1 });
        for (var channel = 0; channel <= LaneIds.Maximum; channel++)
            Assert.Equal(SendResult.Accepted, nodes.Send(channel, Message));
        nodes.Settle();
        Assert.Equal(LaneIds.Maximum + 1, nodes.Delivered);
    }
}
