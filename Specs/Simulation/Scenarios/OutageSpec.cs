using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Network;
using static System.TimeSpan;

namespace ActorUdp.Specs.Simulation.Scenarios;

/// <summary>Links that fail for a while, and peers that stop, restart or close connections.</summary>
public class OutageSpec
{
    private const int Lane = LaneIds.FirstOrdinary;

    [Fact]
    public void Tail_loss_is_repaired_within_a_few_probe_timeouts()
    {
        var nodes = new TwoNodes().Connected();
        nodes.Feed(Lane, 1_000, 50);
        nodes.Run(FromMilliseconds(100));
        nodes.AToB.Drops = (_, _) => true;
        nodes.Send(Lane, 500);
        nodes.Run(FromMilliseconds(0.1));
        nodes.AToB.Drops = null;
        nodes.Await(() => nodes.Delivered == 51, FromMilliseconds(10));
        nodes.Settle();
    }

    [Fact]
    public void Many_gaps_are_repaired_in_one_round_trip()
    {
        var nodes = new TwoNodes(new LinkConditions { Latency = FromMilliseconds(20), Mtu = 1_200 }).Connected();
        nodes.Feed(Lane, 1_000, 2_000);
        nodes.Run(FromSeconds(1));
        var before = nodes.Delivered;
        var number = 0;
        nodes.AToB.Drops = (datagram, _) => datagram.Length > 500 && number < 45 && number++ % 3 == 0;
        nodes.Feed(Lane, 1_000, 60);
        // The data, the acknowledgement and the repair take 20 ms each. Acknowledgement delays and timers take the rest.
        nodes.Await(() => nodes.Delivered == before + 60, FromMilliseconds(75));
        Assert.Equal(45, number);
        nodes.Settle();
    }

    [Fact]
    public void Losing_every_acknowledgement_for_three_seconds_loses_nothing()
    {
        var nodes = new TwoNodes().Connected();
        nodes.BToA.Conditions = LinkConditions.Cut;
        nodes.Feed(Lane, 1_000, 5_000);
        nodes.Run(FromSeconds(3));
        Assert.DoesNotContain(nodes.Events, e => e.Kind == ConnectionEventKind.Unreachable);
        nodes.BToA.Conditions = LinkConditions.Perfect;
        nodes.Await(() => nodes.Delivered == 5_000, FromSeconds(2));
        nodes.Settle(FromSeconds(2));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_one_way_partition_suspends_the_connection_and_loses_nothing(bool cutsData)
    {
        var nodes = new TwoNodes().Connected();
        var link = cutsData ? nodes.AToB : nodes.BToA;
        link.Conditions = LinkConditions.Cut;
        nodes.Send(Lane, 1_000);
        nodes.Run(FromSeconds(10));
        Assert.Equal(OutboundState.Suspended, nodes.State);
        Assert.Contains(nodes.Events, e => e is { Kind: ConnectionEventKind.Unreachable, Unreachable: UnreachableReason.Silent });
        Assert.Equal(SendResult.NotConnected, nodes.Send(Lane, 1_000));
        link.Conditions = LinkConditions.Perfect;
        // The sender notices the end of an outage within a second.
        nodes.Settle(FromSeconds(1.1));
        Assert.Contains(nodes.Events, e => e.Kind == ConnectionEventKind.Reachable);
        Assert.Equal(1, nodes.Delivered);
    }

    [Fact]
    public void After_the_give_up_timeout_messages_are_reported_and_the_sender_reconnects()
    {
        var nodes = new TwoNodes().Connected();
        nodes.Conditions = LinkConditions.Cut;
        for (var i = 0; i < 10; i++)
            Assert.Equal(SendResult.Accepted, nodes.Send(Lane, 1_000));
        nodes.Run(FromSeconds(29));
        Assert.False(nodes.Link.Connection.IsDrained, "messages are dropped before the give-up timeout");
        nodes.Settle(FromSeconds(2));
        var report = nodes.Event(ConnectionEventKind.Undelivered);
        Assert.Equal((10, 10_000, UndeliveredReason.GaveUp), (report.Count, report.Bytes, report.Undelivered));
        nodes.Conditions = LinkConditions.Perfect;
        nodes.Await(() => nodes.State == OutboundState.Established, FromSeconds(2));
        Assert.Equal(SendResult.Accepted, nodes.Send(Lane, 1_000));
        nodes.Settle(FromSeconds(1));
        Assert.Equal(1, nodes.Delivered);
    }

    [Fact]
    public void Messages_to_a_peer_that_never_answers_are_reported_after_the_give_up_timeout()
    {
        var nodes = new TwoNodes(LinkConditions.Cut);
        nodes.Send(Lane, 10);
        nodes.Run(FromSeconds(29));
        Assert.DoesNotContain(nodes.Events, e => e.Kind == ConnectionEventKind.Undelivered);
        nodes.Settle(FromSeconds(2));
        var report = nodes.Event(ConnectionEventKind.Undelivered);
        Assert.Equal((1, 10, UndeliveredReason.GaveUp), (report.Count, report.Bytes, report.Undelivered));
    }

    /// <summary>The give-up timeout is 30 s. The hour for which the sender's machine is suspended doesn't count.</summary>
    [Theory]
    [InlineData(0, 29)]
    [InlineData(20, 8)]
    public void Only_silence_before_and_after_a_suspension_counts_towards_giving_up(int before, int after)
    {
        var nodes = new TwoNodes().Connected();
        nodes.Conditions = LinkConditions.Cut;
        nodes.Send(Lane, 10);
        nodes.Run(FromSeconds(before) + FromMilliseconds(1));
        nodes.A.JumpClock(3_600 * MonotonicNanos.PerSecond);
        nodes.Run(FromSeconds(after));
        Assert.Contains(nodes.Events, e => e is { Kind: ConnectionEventKind.Unreachable, Unreachable: UnreachableReason.Silent });
        Assert.DoesNotContain(nodes.Events, e => e.Kind == ConnectionEventKind.Undelivered);
        nodes.Settle(FromSeconds(30 - before - after));
        Assert.Contains(nodes.Events, e => e is { Kind: ConnectionEventKind.Undelivered, Undelivered: UndeliveredReason.GaveUp });
    }

    [Fact]
    public void A_restarted_peer_is_detected_within_two_seconds_and_receives_no_old_messages()
    {
        var nodes = new TwoNodes().Connected();
        var old = nodes.B.Uid;
        nodes.Conditions = LinkConditions.Cut;
        nodes.Send(Lane, 1_000);
        nodes.Run(FromMilliseconds(100));
        nodes.RestartB();
        nodes.Conditions = LinkConditions.Perfect;
        nodes.Await(() => nodes.Events.Exists(e => e.Kind == ConnectionEventKind.Restarted), FromSeconds(2));
        var restarted = nodes.Event(ConnectionEventKind.Restarted);
        Assert.Equal((old, nodes.B.Uid), (restarted.OldUid, restarted.PeerUid));
        var report = nodes.Event(ConnectionEventKind.Undelivered);
        Assert.Equal((1, UndeliveredReason.PeerRestarted), (report.Count, report.Undelivered));
        nodes.Run(FromSeconds(1));
        Assert.Equal(0, nodes.Delivered);
        Assert.Equal(SendResult.Accepted, nodes.Send(Lane, 1_000));
        nodes.Settle(FromSeconds(1));
        Assert.Equal(1, nodes.Delivered);
    }

    [Fact]
    public void A_stopped_peer_is_reported_within_a_second_and_reconnected_within_two()
    {
        var nodes = new TwoNodes().Connected();
        nodes.KillB();
        nodes.Send(Lane, 1_000);
        nodes.Await(() => nodes.Events.Exists(e => e.Kind == ConnectionEventKind.Unreachable), FromSeconds(1));
        Assert.Equal(UnreachableReason.Refused, nodes.Event(ConnectionEventKind.Unreachable).Unreachable);
        nodes.Run(FromSeconds(3));
        nodes.RestartB();
        nodes.Await(() => nodes.Events.Exists(e => e.Kind == ConnectionEventKind.Restarted), FromSeconds(2));
        Assert.Equal(ConnectionEventKind.Reachable, nodes.Events[^1].Kind);
        nodes.Settle();
    }

    [Fact]
    public void Flow_control_stops_the_sender_while_the_receiver_consumes_nothing()
    {
        var nodes = new TwoNodes().Connected();
        nodes.B.PauseConsuming(10 * MonotonicNanos.PerSecond);
        nodes.Feed(Lane, 1_000, 5_000);
        nodes.Run(FromSeconds(9.9));
        Assert.InRange(nodes.B.Receivers.Single().Connection.Stats.BytesBuffered, 200 << 10, 512 << 10);
        Assert.Equal(OutboundState.Established, nodes.State);
        nodes.Await(() => nodes.Delivered == 5_000, FromSeconds(2));
        nodes.Settle();
    }

    [Fact]
    public void A_lost_window_update_delays_the_transfer_by_less_than_a_heartbeat()
    {
        var nodes = new TwoNodes().Connected();
        nodes.B.PauseConsuming(1_200 * MonotonicNanos.PerMillisecond);
        nodes.Feed(Lane, 1_000, 2_000);
        nodes.Run(FromMilliseconds(1_199.9));
        nodes.BToA.Conditions = LinkConditions.Cut;
        nodes.Run(FromMilliseconds(1.1));
        nodes.BToA.Conditions = LinkConditions.Perfect;
        Assert.True(nodes.Delivered is > 0 and < 2_000, "flow control doesn't stop the sender");
        // A heartbeat would take a second.
        nodes.Await(() => nodes.Delivered == 2_000, FromMilliseconds(250));
        nodes.Settle();
    }

    [Fact]
    public void A_graceful_close_flushes_first_and_reports_no_undelivered_message()
    {
        var nodes = new TwoNodes(new LinkConditions { Loss = LossModel.Random(0.1) }).Connected();
        nodes.Feed(Lane, 1_000, 2_000);
        Close(nodes);
        Assert.Equal(SendResult.Closed, nodes.Send(Lane, 10));
        nodes.Await(() => nodes.State == OutboundState.Closed, FromSeconds(3));
        Assert.Equal(2_000, nodes.Delivered);
        Assert.DoesNotContain(nodes.Events, e => e.Kind == ConnectionEventKind.Undelivered);
        Assert.Equal(ConnectionEventKind.Closed, nodes.Events[^1].Kind);
        nodes.Run(FromSeconds(5));
        Assert.Empty(nodes.B.Receivers);
    }

    [Fact]
    public void A_close_that_cannot_flush_reports_undelivered_messages()
    {
        var nodes = new TwoNodes().Connected();
        nodes.Conditions = LinkConditions.Cut;
        nodes.Send(Lane, 1_000);
        Close(nodes);
        nodes.Await(() => nodes.State == OutboundState.Closed, FromSeconds(6));
        var report = nodes.Event(ConnectionEventKind.Undelivered);
        Assert.Equal((1, UndeliveredReason.Closed), (report.Count, report.Undelivered));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_CLOSE_to_a_silent_peer_is_repeated_until_it_answers_or_the_flush_timeout_ends(bool comesBack)
    {
        var nodes = new TwoNodes().Connected();
        nodes.Conditions = LinkConditions.Cut;
        nodes.Run(FromSeconds(7));
        Assert.Equal(OutboundState.Suspended, nodes.State);
        Assert.True(nodes.Link.Connection.IsDrained);
        var before = nodes.AToB.Counters.Offered;
        Close(nodes);
        for (var i = 0; i < 40; i++)
        {
            Assert.Equal(OutboundState.Closing, nodes.State);
            Assert.True(nodes.Link.Connection.NextTimeout > nodes.A.Clock.Now, "a timer spins");
            nodes.Run(FromMilliseconds(100));
        }
        Assert.InRange(nodes.AToB.Counters.Offered - before, 4, 20);
        if (comesBack)
            nodes.Conditions = LinkConditions.Perfect;
        nodes.Await(() => nodes.State == OutboundState.Closed, FromSeconds(comesBack ? 0.95 : 2));
        Assert.DoesNotContain(nodes.Events, e => e.Kind == ConnectionEventKind.Undelivered);
    }

    [Fact]
    public void After_a_Reset_the_connection_is_not_drained_until_lost_messages_are_reported()
    {
        var nodes = new TwoNodes().Connected();
        nodes.Conditions = LinkConditions.Cut;
        nodes.Send(Lane, 1_000);
        nodes.Run(FromMilliseconds(100));
        nodes.RestartB();
        nodes.Conditions = LinkConditions.Perfect;
        // The peer sends a Reset, but all Hellos are lost.
        nodes.AToB.Drops = (datagram, _) =>
            PacketHeader.Read(datagram.Span, out var header) == Verdict.Ok && header.Type == PacketType.Hello;
        nodes.Await(() => nodes.State == OutboundState.Dialing, FromSeconds(2));
        Assert.DoesNotContain(nodes.Events, e => e.Kind == ConnectionEventKind.Undelivered);
        Assert.False(nodes.Link.Connection.IsDrained, "a lost message is neither acknowledged nor reported");
        // This message is for the new incarnation.
        Assert.Equal(SendResult.Accepted, nodes.Send(Lane, 20));
        nodes.AToB.Drops = null;
        nodes.Settle(FromSeconds(2));
        Assert.Equal(1, nodes.Delivered);
        var report = nodes.Event(ConnectionEventKind.Undelivered);
        Assert.Equal((1, UndeliveredReason.PeerRestarted), (report.Count, report.Undelivered));
        var order = nodes.Events.Select(e => e.Kind).Where(k => k != ConnectionEventKind.ConnectionIdChanged);
        Assert.Equal([ConnectionEventKind.Undelivered, ConnectionEventKind.Restarted, ConnectionEventKind.Connected], order);
    }

    [Fact]
    public void After_a_Reset_the_sender_reconnects_immediately()
    {
        var nodes = new TwoNodes().Connected();
        nodes.B.Receivers.Single().End();
        nodes.Send(Lane, 10);
        nodes.Await(() => nodes.Events.Exists(e => e.Kind == ConnectionEventKind.Connected), FromMilliseconds(5));
        nodes.Settle();
        var report = nodes.Event(ConnectionEventKind.Undelivered);
        Assert.Equal((1, UndeliveredReason.ConnectionForgotten), (report.Count, report.Undelivered));
        Assert.False(nodes.Event(ConnectionEventKind.Connected).IsNewIncarnation);
        Assert.DoesNotContain(nodes.Events, e => e.Kind == ConnectionEventKind.Restarted);
    }

    [Fact]
    public void After_a_CLOSE_from_the_peer_sends_fail_until_the_sender_reconnects()
    {
        var nodes = new TwoNodes().Connected();
        nodes.B.ShutDown();
        nodes.B.CloseReceivers();
        nodes.Send(Lane, 10);
        nodes.Run(FromMilliseconds(1));
        Assert.Equal(CloseReason.Shutdown, nodes.Event(ConnectionEventKind.ClosedByPeer).Close);
        Assert.Equal(UndeliveredReason.ClosedByPeer, nodes.Event(ConnectionEventKind.Undelivered).Undelivered);
        Assert.Equal(SendResult.NotConnected, nodes.Send(Lane, 10));
        nodes.RestartB();
        nodes.Await(() => nodes.State == OutboundState.Established, FromSeconds(1.1));
        Assert.Contains(nodes.Events, e => e.Kind == ConnectionEventKind.Reachable);
        nodes.Settle();
    }

    [Fact]
    public void An_idle_connection_sends_two_heartbeats_at_one_second_intervals_and_then_one_every_two_seconds()
    {
        var nodes = new TwoNodes().Connected();
        for (var i = 0; i < 2; i++)
        {
            nodes.Run(FromSeconds(0.5));
            // Two heartbeats: each is a PING and its acknowledgement.
            Assert.Equal(4, DatagramsIn(nodes, FromSeconds(2)));
            nodes.Run(FromSeconds(2));
            Assert.InRange(DatagramsIn(nodes, FromSeconds(100)), 98, 102);
            Assert.Equal(OutboundState.Established, nodes.State);
            nodes.Send(Lane, 10);
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Random_bytes_do_not_affect_a_transfer()
    {
        var nodes = new TwoNodes().Connected();
        var random = new Random(12);
        var a = nodes.B.Receivers.Single().Path;
        var b = nodes.Link.Target;
        nodes.Feed(Lane, 1_000, 3_000);
        for (var i = 0; i < 20_000; i++)
        {
            var garbage = new byte[random.Next(0, 1_300)];
            random.NextBytes(garbage);
            var (from, to, id) = i % 3 == 0
                ? (b, a, nodes.Link.Connection.LocalConnectionId)
                : (a, b, nodes.Link.Connection.RemoteConnectionId);
            // Half of the datagrams start with a header for this connection.
            if (garbage.Length > PacketHeader.Size && i % 2 == 0)
                new PacketHeader((PacketType)random.Next(8), id, 0).Write(garbage);
            nodes.Network.Replay(from, to, garbage);
            if (i % 100 == 0)
                nodes.Run(FromMilliseconds(1));
        }
        nodes.Await(() => nodes.Delivered == 3_000, FromSeconds(2));
        nodes.Settle(FromSeconds(1));
    }

    private static void Close(TwoNodes nodes)
    {
        nodes.Link.Request(turn => turn.Close(CloseReason.Shutdown));
        nodes.Run(Zero);
    }

    private static long DatagramsIn(TwoNodes nodes, TimeSpan time)
    {
        var before = nodes.AToB.Counters.Offered + nodes.BToA.Counters.Offered;
        nodes.Run(time);
        return nodes.AToB.Counters.Offered + nodes.BToA.Counters.Offered - before;
    }
}
