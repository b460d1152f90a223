using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Memory;

/// <summary>The send queues of all connections share one budget.</summary>
public sealed class SendBudgetSpec
{
    private const int Heap = 16 << 20;
    private const int Lane = LaneIds.FirstOrdinary;

    private readonly MemoryBudget _budget = new(Heap);

    [Fact]
    public void Silent_peers_fill_an_eighth_of_the_heap_and_another_peer_still_gets_its_messages()
    {
        Wired[] silent = [Connect(), Connect(), Connect()];
        foreach (var link in silent)
            Fill(link);
        Assert.InRange(_budget.Sending.Used, Heap / 8, (Heap / 8) + (256 << 10));
        Assert.Equal(SendResult.Accepted, silent[0].Send(LaneIds.Control, 100_000));
        Assert.Equal(SendResult.Accepted, silent[0].Send(LaneIds.Control, 100_000));

        var other = Connect();
        var accepted = Fill(other);

        Assert.InRange(accepted, 1, 100);
        Assert.Equal(accepted, other.Exchange().Count);
        Assert.Equal(SendResult.Accepted, other.Send(Lane, 1_000));
    }

    [Fact]
    public void A_queue_that_the_budget_stops_has_no_low_watermark_until_it_has_room()
    {
        Fill(Connect());
        var link = Connect();
        Fill(link);

        link.Outbound.OnTimeout(link.Now);
        Assert.Equal([true], link.Events().Select(happened => happened.IsHighWatermark));
        link.Exchange();
        Assert.Equal([false], link.Events().Select(happened => happened.IsHighWatermark));
    }

    [Fact]
    public void The_memory_returns_when_a_connection_ends()
    {
        var link = Connect();
        link.Outbound.Send(new OutboundMessage { Lane = Lane + 1, OwnedBody = new byte[1 << 20] }, out _);
        Assert.InRange(_budget.Sending.Used, 1 << 20, 2 << 20);
        Fill(link);

        link.Outbound.Abort(UndeliveredReason.Aborted, link.Now);

        Assert.Equal(0, _budget.Sending.Used);
    }

    private static int Fill(Wired link)
    {
        var accepted = 0;
        while (link.Send(Lane, 1_000) == SendResult.Accepted)
            accepted++;
        return accepted;
    }

    private Wired Connect() => new Wired(ProtocolSettings.Default with { Memory = _budget }).Connected();
}
