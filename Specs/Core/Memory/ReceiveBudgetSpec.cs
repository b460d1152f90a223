using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Specs.Core.Memory;

/// <summary>All connections of a listener share one budget, and go on after a failed allocation.</summary>
public sealed class ReceiveBudgetSpec
{
    private const int Heap = 4 << 20;
    private const int Largest = Heap / 4;
    private const int Lane = LaneIds.FirstOrdinary;

    [Fact]
    public void Whichever_allocation_fails_all_messages_arrive_once_and_in_order()
    {
        var random = new Random((int)SpecSeed.Value);
        var messages = Enumerable.Range(0, 12).Select(_ => (Lane: Lane + random.Next(2), Bytes: Draw(random))).ToArray();
        var allocations = 0;
        for (var failing = 1; failing == 1 || failing <= allocations; failing++)
        {
            allocations = 0;
            var crowd = new Crowd(new(1L << 30, () => FailIf(++allocations == failing)), dialers: 1);
            foreach (var (lane, bytes) in messages)
                crowd.Links[0].Outbound.Send(new OutboundMessage { Lane = lane, Body = bytes }, out _);

            var haveArrived = crowd.RunUntil(
                () => crowd.Links[0].Outbound.IsDrained && crowd.Arrived.Count >= messages.Length, seconds: 10);

            Assert.True(haveArrived, $"After allocation {failing} has failed, {crowd.Arrived.Count} messages have arrived.");
            var pairs = messages.OrderBy(sent => sent.Lane).Zip(crowd.Arrived.OrderBy(arrived => arrived.Lane));
            Assert.All(pairs, pair => Assert.True(pair.First.Bytes.AsSpan().SequenceEqual(pair.Second.Message)));
            Assert.Equal(messages.Length, crowd.Arrived.Count);
        }
        Assert.InRange(allocations, 10, int.MaxValue);
    }

    [Fact]
    public void Large_messages_on_all_lanes_of_several_peers_arrive_within_the_budget()
    {
        const int Dialers = 2, Lanes = 16;
        var budget = new MemoryBudget(Heap);
        var crowd = new Crowd(budget, Dialers);
        foreach (var link in crowd.Links)
        {
            for (var lane = 0; lane < Lanes; lane++)
                link.Send(Lane + lane, Largest >> (lane % 4));
        }

        Assert.True(crowd.RunUntil(() => crowd.Arrived.Count == Dialers * Lanes));

        const int LeastWindows = Dialers * Lanes * 2 * ChunkBuffer.ChunkSize;
        Assert.InRange(crowd.MostHeld, Largest, (Heap * 3 / 8) + LeastWindows);
        crowd.Links.ForEach(link => link.Inbound!.Memory.Close());
        Assert.Equal(0, budget.Receiving.Used);
    }

    [Fact]
    public void A_message_that_can_never_fit_is_refused_at_the_sender()
    {
        var link = new Crowd(new(Heap), dialers: 1).Links[0];

        Assert.Equal(SendResult.TooLarge, link.Send(Lane, Heap / 3));
        Assert.Equal(SendResult.Accepted, link.Send(Lane, Largest));
    }

    [Fact]
    public void A_peer_that_stops_within_a_message_only_loses_its_connection_if_others_need_the_memory()
    {
        var crowd = new Crowd(new(Heap), dialers: 2);
        var (stopped, other) = (crowd.Links[0], crowd.Links[1]);
        stopped.Send(Lane, Largest);
        Assert.True(crowd.RunUntil(() => stopped.Inbound!.Memory.Admitted > 0));
        crowd.Paused.Add(stopped);

        other.Send(Lane, 100_000);
        other.Send(LaneIds.Control, 250_000);
        Assert.False(crowd.RunUntil(() => crowd.Stalled.Count > 0, seconds: 8));
        Assert.Equal(2, crowd.Arrived.Count);

        other.Send(Lane, Largest);
        Assert.True(crowd.RunUntil(() => crowd.Arrived.Count == 3));
        Assert.Equal([stopped], crowd.Stalled);
    }

    /// <summary>Its earlier messages may wait at a barrier, for a lane that needs the reserve first.</summary>
    [Fact]
    public void A_lane_only_gets_the_reserve_when_it_has_delivered_its_earlier_messages()
    {
        var crowd = new Crowd(new(Heap), dialers: 1);
        var link = crowd.Links[0];
        var blocked = link.Inbound!.Memory[Lane];
        blocked.Add(100);
        link.Send(Lane, Largest);
        link.Send(Lane + 1, Largest);

        Assert.False(crowd.RunUntil(() => crowd.Arrived.Count > 1, seconds: 3));
        Assert.Equal(Lane + 1, Assert.Single(crowd.Arrived).Lane);

        blocked.Release(100);
        Assert.True(crowd.RunUntil(() => crowd.Arrived.Count == 2));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_reserve_waits_until_sending_makes_room_but_not_for_ever(bool makesRoom)
    {
        var budget = new MemoryBudget(Heap);
        var crowd = new Crowd(budget, dialers: 1);
        budget.Sending.HasSilentPeers = true;
        budget.Sending.AddWaiting(Heap / 2);
        crowd.Links[0].Send(Lane, Largest);

        Assert.False(crowd.RunUntil(() => crowd.Arrived.Count > 0, seconds: 3));
        Assert.Equal(Largest, budget.Sending.Lent);
        budget.Sending.AddWaiting(makesRoom ? -Largest : 0);

        Assert.True(crowd.RunUntil(() => crowd.Arrived.Count > 0, seconds: makesRoom ? 2 : 6));
        Assert.Equal(0, budget.Sending.Lent);
    }

    [Fact]
    public void Windows_grow_into_free_memory_and_shrink_when_others_need_it()
    {
        const int Share = 16 << 20;
        var node = new MemoryBudget(16 * Share).Receiving;
        var window = new ReceiveWindow(ChunkBuffer.ChunkSize, Share, new(node, lanes: 1));
        for (var i = 0; i < 20; i++)
        {
            window.OnSenderBlocked(window.Limit, window.Limit, unread: 0);
            window.Announce(window.Limit);
        }
        Assert.InRange(window.Size, Share / 8, Share / 4);

        node.AddWindows(Share);
        for (var i = 0; i < 20; i++)
            window.Announce(window.Limit);

        Assert.Equal(ChunkBuffer.ChunkSize, window.Size);
        Assert.Equal(Share, node.Used);
    }

    private static void FailIf(bool fails)
    {
        if (fails)
            throw new InsufficientMemoryException();
    }

    private static byte[] Draw(Random random)
    {
        var bytes = new byte[(int)Math.Pow(300_000, 0.5 + (random.NextDouble() / 2))];
        random.NextBytes(bytes);
        return bytes;
    }
}
