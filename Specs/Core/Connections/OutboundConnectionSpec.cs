using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Connections;

public class OutboundConnectionSpec
{
    private const int Lane = LaneIds.FirstOrdinary;

    [Fact]
    public void A_Hello_is_repeated_at_growing_intervals_until_the_dial_fails()
    {
        var wired = new Wired();
        wired.Outbound.Open(wired.Now);
        Assert.Single(wired.Sent());
        foreach (var interval in (int[])[200, 400, 800, 1_000, 1_000, 1_000])
        {
            wired.Pass(TimeSpan.FromMilliseconds(interval - 1));
            wired.Outbound.OnTimeout(wired.Now);
            Assert.Empty(wired.Sent());
            wired.Pass(TimeSpan.FromMilliseconds(1));
            wired.Outbound.OnTimeout(wired.Now);
            Assert.Single(wired.Sent());
        }
        Assert.Equal(OutboundState.Dialing, wired.Outbound.State);
        wired.Pass(TimeSpan.FromMilliseconds(600));
        wired.Outbound.OnTimeout(wired.Now);
        var unreachable = Assert.Single(wired.Events(), e => e.Kind == ConnectionEventKind.Unreachable);
        Assert.Equal(UnreachableReason.Timeout, unreachable.Unreachable);
        Assert.Equal(OutboundState.BackingOff, wired.Outbound.State);
        Assert.Equal(SendResult.NotConnected, wired.Send(Lane, 10));
    }

    [Fact]
    public void A_refused_dial_fails_immediately_and_is_repeated_with_back_off()
    {
        var wired = new Wired();
        wired.Outbound.Open(wired.Now);
        var waits = new List<double>();
        for (var i = 0; i < 6; i++)
        {
            wired.Sent();
            wired.Outbound.OnRefused(wired.Now);
            Assert.Equal(OutboundState.BackingOff, wired.Outbound.State);
            var wait = wired.Outbound.NextTimeout!.Value - wired.Now;
            waits.Add(wait.TotalMilliseconds);
            // A TimeSpan rounds down.
            wired.Pass(wait + TimeSpan.FromTicks(1));
            wired.Outbound.OnTimeout(wired.Now);
            Assert.Equal(OutboundState.Dialing, wired.Outbound.State);
        }
        Assert.InRange(waits[0], 250, 750);
        Assert.InRange(waits[1], 375, 1_000);
        Assert.All(waits[2..], wait => Assert.InRange(wait, 500, 1_000));
        var unreachable = Assert.Single(wired.Events(), e => e.Kind == ConnectionEventKind.Unreachable);
        Assert.Equal(UnreachableReason.Refused, unreachable.Unreachable);
    }

    [Fact]
    public void A_refused_dial_is_reported_once_although_the_peer_has_closed_the_connection_before()
    {
        var wired = new Wired().Connected();
        wired.Inbound!.Close(CloseReason.Shutdown, wired.Now);
        wired.Answers().ForEach(answer => wired.Outbound.OnDatagram(new(answer, wired.Now)));
        Assert.Equal(ConnectionEventKind.ClosedByPeer, Assert.Single(wired.Events()).Kind);

        for (var i = 0; i < 3; i++)
        {
            wired.Pass(TimeSpan.FromSeconds(2));
            wired.Outbound.OnTimeout(wired.Now);
            wired.Sent();
            wired.Outbound.OnRefused(wired.Now);
        }
        Assert.Equal(
            [UnreachableReason.Refused],
            wired.Events().Where(e => e.Kind == ConnectionEventKind.Unreachable).Select(e => e.Unreachable));
    }

    [Fact]
    public void An_unreachable_peer_that_connects_gets_replies_although_a_dial_is_about_to_fail()
    {
        var wired = new Wired();
        wired.Outbound.Open(wired.Now);
        wired.Outbound.OnRefused(wired.Now);
        PassSeconds(wired, 5);
        Assert.Equal(OutboundState.Dialing, wired.Outbound.State);
        Assert.Equal(SendResult.NotConnected, wired.Send(Lane, 10));

        wired.Outbound.OnPeerDialed();
        Assert.Equal(SendResult.Accepted, wired.Send(Lane, 10));
        wired.Outbound.Verify(wired.Now);

        PassSeconds(wired, 4);
        Assert.Equal(OutboundState.Dialing, wired.Outbound.State);
        PassSeconds(wired, 1);
        Assert.Equal(OutboundState.BackingOff, wired.Outbound.State);
        Assert.Equal(SendResult.NotConnected, wired.Send(Lane, 10));
    }

    [Fact]
    public void A_peer_that_connects_during_the_first_dial_gets_replies_after_that_has_failed()
    {
        var wired = new Wired();
        wired.Outbound.Open(wired.Now);
        PassSeconds(wired, 4);

        wired.Outbound.OnPeerDialed();
        wired.Outbound.Verify(wired.Now);
        PassSeconds(wired, 1);

        Assert.Equal(OutboundState.BackingOff, wired.Outbound.State);
        Assert.Equal(SendResult.Accepted, wired.Send(Lane, 10));
        PassSeconds(wired, 1);
        Assert.Single(wired.Exchange());
    }

    [Fact]
    public void A_silent_peer_is_unreachable_although_nothing_can_be_sent_to_it()
    {
        var wired = new Wired().Connected();
        wired.Send(Lane, 10);
        wired.Exchange();
        wired.Events();

        // Nothing is polled, because the socket still holds earlier datagrams.
        for (var i = 0; i < 700; i++)
        {
            wired.Pass(TimeSpan.FromMilliseconds(50));
            wired.Outbound.OnTimeout(wired.Now);
        }
        Assert.Contains(wired.Events(), e => e.Kind == ConnectionEventKind.Unreachable);
    }

    [Fact]
    public void Each_dial_has_a_new_connection_id()
    {
        var wired = new Wired();
        wired.Outbound.Open(wired.Now);
        var first = wired.Outbound.LocalConnectionId;
        wired.Outbound.OnRefused(wired.Now);
        wired.Pass(TimeSpan.FromSeconds(1));
        wired.Outbound.OnTimeout(wired.Now);
        Assert.NotEqual(first, wired.Outbound.LocalConnectionId);
        Assert.Equal(2, wired.Events().Count(e => e.Kind == ConnectionEventKind.ConnectionIdChanged));
    }

    [Fact]
    public void A_peer_that_is_replaced_during_the_dial_is_dialed_with_another_connection_id()
    {
        var wired = new Wired();
        wired.Outbound.Open(wired.Now);
        var first = wired.Outbound.LocalConnectionId;
        Retry(uid: 1);
        Assert.Single(wired.Sent());
        Retry(uid: 1);
        Assert.Equal(first, wired.Outbound.LocalConnectionId);

        Retry(uid: 2);

        Assert.NotEqual(first, wired.Outbound.LocalConnectionId);
        Assert.Empty(wired.Sent());
        wired.Pass(TimeSpan.FromMilliseconds(200));
        wired.Exchange();
        Assert.Equal(OutboundState.Established, wired.Outbound.State);

        void Retry(ulong uid)
        {
            var retry = new byte[100];
            var length = new RetryMessage { Uid = uid, Cookie = new byte[8], Fields = new() { Version = 2 } }
                .Write(retry, wired.Outbound.LocalConnectionId, 0);
            Assert.Equal(Verdict.Ok, wired.Outbound.OnDatagram(new(retry.AsSpan(0, length), wired.Now)));
        }
    }

    [Fact]
    public void Messages_accepted_before_the_first_connection_wait_for_it()
    {
        var wired = new Wired();
        Assert.Equal(SendResult.Accepted, wired.Send(Lane, 10));
        wired.Outbound.Open(wired.Now);
        Assert.Equal(SendResult.Accepted, wired.Send(Lane, 20));
        Assert.Equal([10, 20], wired.Exchange().Select(m => m.Payload.Length));
        var connected = Assert.Single(wired.Events(), e => e.Kind == ConnectionEventKind.Connected);
        Assert.Equal((22ul, "listener", true), (connected.PeerUid, connected.Text, connected.IsNewIncarnation));
    }

    [Fact]
    public void A_message_above_the_maximum_size_is_too_large()
    {
        var settings = ProtocolSettings.Default with { MaximumMessageSize = 5_000, ControlMaximumMessageSize = 500 };
        var wired = new Wired(settings).Connected();
        Assert.Equal(SendResult.Accepted, wired.Send(Lane, 5_000));
        Assert.Equal(SendResult.TooLarge, wired.Send(Lane, 5_001));
        Assert.Equal(SendResult.Accepted, wired.Send(LaneIds.Control, 500));
        Assert.Equal(SendResult.TooLarge, wired.Send(LaneIds.Control, 501));
    }

    [Fact]
    public void Head_and_body_are_one_message()
    {
        var wired = new Wired().Connected();
        wired.Outbound.Send(new OutboundMessage { Lane = Lane, Head = [1, 2], Body = [3] }, out _);
        wired.Outbound.Send(new OutboundMessage { Lane = Lane, Head = [4], OwnedBody = new byte[] { 5, 6 } }, out _);
        Assert.Equal(["010203", "040506"], wired.Exchange().Select(m => Convert.ToHexString(m.Payload.Span)));
    }

    [Fact]
    public void A_full_queue_refuses_messages_and_reports_both_watermarks()
    {
        var settings = ProtocolSettings.Default with { OrdinarySendQueue = 100_000, HighWatermark = 0.75, LowWatermark = 0.25 };
        var wired = new Wired(settings).Connected();
        var accepted = 0;
        while (wired.Send(Lane, 1_000) == SendResult.Accepted)
            accepted++;
        Assert.Equal(100, accepted);
        Assert.Equal(SendResult.Accepted, wired.Send(Lane + 1, 1_000));
        wired.Exchange();
        var marks = wired.Events().Where(e => e.Kind == ConnectionEventKind.Watermark).ToList();
        Assert.Equal([(Lane, true), (Lane, false)], marks.Select(e => (e.Lane, e.IsHighWatermark)));
        Assert.Equal(SendResult.Accepted, wired.Send(Lane, 1_000));
    }

    [Fact]
    public void Only_the_first_of_several_messages_wakes_the_owner()
    {
        var wired = new Wired().Connected();
        wired.Sent();
        wired.Send(Lane, 1, out var wake);
        Assert.True(wake);
        wired.Send(Lane, 1, out wake);
        Assert.False(wake);
        wired.Sent();
        wired.Send(Lane, 1, out wake);
        Assert.True(wake);
    }

    [Theory]
    [InlineData(RejectReason.TooManyConnections, 0)]
    [InlineData(RejectReason.ShuttingDown, 0)]
    [InlineData(RejectReason.Refused, 1)]
    public void A_temporary_reject_keeps_the_messages(RejectReason reason, int undelivered)
    {
        var wired = new Wired();
        wired.Send(Lane, 10);
        wired.Outbound.Open(wired.Now);
        wired.Sent();
        var reject = new byte[200];
        var length = wired.Listener.WriteReject(reject, wired.Outbound.LocalConnectionId, reason, "no");
        Assert.Equal(Verdict.Ok, wired.Outbound.OnDatagram(new(reject.AsSpan(0, length), wired.Now)));
        var events = wired.Events();
        Assert.Equal(reason, Assert.Single(events, e => e.Kind == ConnectionEventKind.Rejected).Reject);
        Assert.Equal(undelivered, events.Count(e => e.Kind == ConnectionEventKind.Undelivered));
        Assert.Equal(undelivered == 0, wired.Outbound.NextTimeout!.Value - wired.Now <= TimeSpan.FromSeconds(1));
    }

    [Fact]
    public void A_blocked_incarnation_is_not_connected_but_a_later_one_is()
    {
        ulong refused = 22;
        var wired = new Wired(refuses: uid => uid == refused);
        wired.Send(Lane, 10);
        wired.Outbound.Open(wired.Now);
        wired.Exchange();
        var events = wired.Events();
        var rejected = Assert.Single(events, e => e.Kind == ConnectionEventKind.Rejected);
        Assert.Equal((RejectReason.Refused, 22ul), (rejected.Reject, rejected.PeerUid));
        var report = Assert.Single(events, e => e.Kind == ConnectionEventKind.Undelivered);
        Assert.Equal(UndeliveredReason.Rejected, report.Undelivered);
        Assert.Equal(0ul, wired.Outbound.RemoteUid);

        refused = 33;
        wired.Pass(TimeSpan.FromSeconds(1));
        wired.Outbound.OnTimeout(wired.Now);
        wired.Exchange();
        Assert.Equal((OutboundState.Established, 22ul), (wired.Outbound.State, wired.Outbound.RemoteUid));
    }

    [Fact]
    public void Abort_reports_all_messages_immediately()
    {
        var wired = new Wired().Connected();
        wired.Send(Lane, 10);
        wired.Send(LaneIds.Bulk, 20);
        wired.Outbound.Abort(UndeliveredReason.Aborted, wired.Now);
        var events = wired.Events();
        var report = events[0];
        Assert.Equal(
            (ConnectionEventKind.Undelivered, 2, 30, UndeliveredReason.Aborted),
            (report.Kind, report.Count, report.Bytes, report.Undelivered));
        Assert.Equal(ConnectionEventKind.Closed, events[1].Kind);
        Assert.Equal(SendResult.Closed, wired.Send(Lane, 10));
        Assert.Null(wired.Outbound.NextTimeout);
        Assert.Empty(wired.Sent());
    }

    [Fact]
    public void Closed_is_the_last_event_even_if_a_queue_was_full()
    {
        var wired = new Wired(ProtocolSettings.Default with { ControlSendQueue = 1_024 }).Connected();
        wired.Send(LaneIds.Control, 1_000);
        wired.Sent();
        wired.Events();
        wired.Outbound.Abort(UndeliveredReason.Aborted, wired.Now);
        wired.Outbound.OnTimeout(wired.Now);
        Assert.Equal(
            [ConnectionEventKind.Undelivered, ConnectionEventKind.Watermark, ConnectionEventKind.Closed],
            wired.Events().Select(e => e.Kind));
    }

    [Fact]
    public void Closing_while_dialing_delivers_queued_messages_first()
    {
        var wired = new Wired();
        wired.Send(Lane, 10);
        wired.Outbound.Open(wired.Now);
        wired.Outbound.Close(CloseReason.Shutdown, wired.Now);
        Assert.Equal(OutboundState.Dialing, wired.Outbound.State);
        Assert.Single(wired.Exchange());
        Assert.Equal(OutboundState.Closed, wired.Outbound.State);
        Assert.DoesNotContain(wired.Events(), e => e.Kind == ConnectionEventKind.Undelivered);
    }

    [Fact]
    public void Closing_while_dialing_with_empty_queues_ends_immediately()
    {
        var wired = new Wired();
        wired.Outbound.Open(wired.Now);
        wired.Outbound.Close(CloseReason.Shutdown, wired.Now);
        Assert.Equal(OutboundState.Closed, wired.Outbound.State);
    }

    [Fact]
    public void Unreliable_messages_are_delivered_and_must_fit_one_datagram()
    {
        var wired = new Wired().Connected();
        Assert.Equal(SendResult.Accepted, wired.Send(ChannelKinds.UnreliableLane, 1_173));
        Assert.Equal(SendResult.TooLarge, wired.Send(ChannelKinds.UnreliableLane, 1_174));
        var message = Assert.Single(wired.Exchange());
        Assert.Equal((ChannelKind.Unreliable, 1_173), (message.Kind, message.Payload.Length));
    }

    [Fact]
    public void A_hash_determines_the_lane_and_lanes_are_used_evenly()
    {
        var counts = new int[4];
        for (ulong hash = 0; hash < 4_000; hash++)
        {
            var lane = LaneIds.OrdinaryFor(hash, counts.Length);
            Assert.Equal(lane, LaneIds.OrdinaryFor(hash, counts.Length));
            counts[lane - Lane]++;
        }
        Assert.All(counts, count => Assert.InRange(count, 800, 1_200));
    }

    [Fact]
    public void The_next_timeout_of_an_idle_connection_is_its_heartbeat()
    {
        var wired = new Wired().Connected();
        Assert.InRange((wired.Outbound.NextTimeout!.Value - wired.Now).TotalSeconds, 0.99, 1);
        wired.Pass(TimeSpan.FromSeconds(1));
        wired.Outbound.OnTimeout(wired.Now);
        Assert.Single(wired.Sent());
    }

    [Fact]
    public void A_message_each_second_replaces_the_heartbeats()
    {
        var wired = new Wired().Connected();
        for (var i = 0; i < 3; i++)
        {
            wired.Send(Lane, 10);
            wired.Exchange();
            wired.Pass(TimeSpan.FromMilliseconds(1));
            wired.Exchange();
            Assert.InRange((wired.Outbound.NextTimeout!.Value - wired.Now).TotalSeconds, 1.1, 1.125);
            PassSeconds(wired, 1);
            Assert.Empty(wired.Sent());
        }
    }

    private static void PassSeconds(Wired wired, int count)
    {
        // Longer steps would look as if the process had been suspended.
        for (var i = 0; i < 100 * count; i++)
        {
            wired.Pass(TimeSpan.FromMilliseconds(10));
            wired.Outbound.OnTimeout(wired.Now);
        }
    }
}
