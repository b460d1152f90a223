using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Connections;

public class InboundConnectionSpec
{
    private readonly byte[] _buffer = new byte[1_400];
    private readonly Wired _wired = new Wired().Connected();
    private ulong _number = 1_000;

    private InboundConnection Inbound => _wired.Inbound!;

    [Fact]
    public void One_packet_is_acknowledged_after_the_ack_delay()
    {
        Warm();
        Assert.Equal(Verdict.Ok, Data(0, [1, 7]));
        Assert.Empty(_wired.Answers());
        Assert.Equal(_wired.Now + TimeSpan.FromMilliseconds(1), Inbound.NextTimeout);
        _wired.Pass(TimeSpan.FromMilliseconds(1));
        Assert.Single(_wired.Answers());
    }

    [Fact]
    public void Eight_packets_are_acknowledged_immediately()
    {
        Warm();
        for (var i = 0; i < 7; i++)
            Data(2 * i, [1, 7]);
        Assert.Empty(_wired.Answers());
        Data(14, [1, 7]);
        Assert.Single(_wired.Answers());
    }

    [Fact]
    public void A_stuck_flow_is_reported_at_once_and_so_is_its_end()
    {
        Inbound.ReportFlow(isStuck: true);
        Assert.True(ReportsStuckFlow(Inbound));

        Inbound.ReportFlow(isStuck: true);
        Assert.Empty(_wired.Answers());

        Inbound.ReportFlow(isStuck: false);
        Assert.False(ReportsStuckFlow(Inbound));
    }

    [Fact]
    public void A_dialer_gets_its_budget_before_the_acknowledgement()
    {
        var peer = new HelloInfo(11, 7, "c", "dialer", "", 4);
        var inbound = new InboundConnection(ProtocolSettings.Default, new(22, "c", "n", ""), peer, 8, default, _wired.Now)
        {
            Budget = new Budget(14_000, Overflows: 1),
        };
        var writer = new DatagramWriter(_buffer, inbound.LocalConnectionId, 1);
        writer.TryPing();
        inbound.OnDatagram(new(_buffer.AsSpan(0, writer.Finish()), _wired.Now));

        var length = inbound.PollTransmit(_buffer, _wired.Now);

        var frames = new FrameReader(_buffer.AsSpan()[PacketHeader.Size..(length - Datagram.TrailerSize)]);
        Assert.True(frames.TryNext(out var first, out _));
        Assert.Equal(FrameType.Budget, first.Type);
    }

    [Fact]
    public void A_gap_is_acknowledged_immediately()
    {
        Warm();
        _number++;
        Data(0, [1, 7]);
        Assert.Single(_wired.Answers());
    }

    [Fact]
    public void The_end_of_a_batch_acknowledges_two_packets_but_not_one()
    {
        Warm();
        Data(0, [1, 7]);
        Inbound.FlushAcknowledgements(_wired.Now);
        Assert.Empty(_wired.Answers());
        Data(2, [1, 7]);
        Inbound.FlushAcknowledgements(_wired.Now);
        Assert.Single(_wired.Answers());
    }

    [Fact]
    public void A_duplicate_is_not_applied_but_acknowledged_again()
    {
        Data(0, [1, 7]);
        _number--;
        Assert.Equal(Verdict.Duplicate, Data(0, [1, 8]));
        Assert.Single(_wired.Answers());
        Assert.True(Inbound.PollMessage(out var message));
        Assert.Equal([7], message.Payload.ToArray());
        Assert.False(Inbound.PollMessage(out _));
    }

    [Fact]
    public void A_packet_below_the_stored_ranges_is_a_duplicate()
    {
        for (var i = 0; i < 70; i++)
        {
            _number += 2;
            Data(0, [1, 7]);
        }
        _number = 1_001;
        Assert.Equal(Verdict.Duplicate, Data(10, [1, 7]));
    }

    [Fact]
    public void A_datagram_with_an_invalid_frame_has_no_effect()
    {
        var writer = new DatagramWriter(_buffer, Inbound.LocalConnectionId, _number);
        Stream(ref writer, 2, 0, [1, 7]);
        Stream(ref writer, 60, 0, [1, 7]);
        Assert.Equal(Verdict.BadChannel, Inbound.OnDatagram(new(_buffer.AsSpan(0, writer.Finish()), _wired.Now)));
        Assert.False(Inbound.PollMessage(out _));
        Assert.Empty(_wired.Answers());
    }

    [Fact]
    public void Data_beyond_the_flow_control_limit_closes_the_connection()
    {
        Assert.Equal(Verdict.FlowControlViolation, Data((256 << 10) - 1, [1, 7]));
        AssertViolation(Verdict.FlowControlViolation, CloseReason.ProtocolViolation);
    }

    [Fact]
    public void A_message_above_the_maximum_size_closes_the_connection()
    {
        Data(0, [0xBF, 0xFF, 0xFF, 0xFF]);
        Assert.False(Inbound.PollMessage(out _));
        AssertViolation(Verdict.MessageTooLarge, CloseReason.MessageTooLarge);
    }

    [Fact]
    public void CLOSE_is_repeated_for_each_datagram_until_the_connection_ends()
    {
        Inbound.Close(CloseReason.Shutdown, _wired.Now);
        Assert.Single(_wired.Answers());
        Assert.Empty(_wired.Answers());
        Data(0, [1, 7]);
        Assert.Single(_wired.Answers());
        _wired.Pass(TimeSpan.FromSeconds(2));
        Inbound.OnTimeout(_wired.Now);
        Assert.True(Inbound.PollEvent(out var e));
        Assert.Equal(InboundEventKind.Ended, e.Kind);
        Assert.Null(Inbound.NextTimeout);
    }

    [Fact]
    public void The_connection_ends_after_the_idle_timeout()
    {
        _wired.Pass(TimeSpan.FromSeconds(89));
        Inbound.OnTimeout(_wired.Now);
        Assert.False(Inbound.PollEvent(out _));
        _wired.Pass(TimeSpan.FromSeconds(1));
        Inbound.OnTimeout(_wired.Now);
        Assert.True(Inbound.PollEvent(out var e));
        Assert.Equal(InboundEventKind.IdleTimeout, e.Kind);
        Assert.True(Inbound.PollEvent(out e));
        Assert.Equal(InboundEventKind.Ended, e.Kind);
    }

    [Fact]
    public void Messages_are_delivered_by_priority()
    {
        _wired.Send(LaneIds.Bulk, 1);
        _wired.Send(LaneIds.FirstOrdinary, 2);
        _wired.Send(LaneIds.Control, 3);
        Assert.Equal([3, 2, 1], _wired.Exchange().Select(m => m.Payload.Length));
    }

    [Fact]
    public void A_full_receive_queue_drops_the_oldest_unreliable_messages()
    {
        for (var i = 0; i < 400; i++)
        {
            var writer = new DatagramWriter(_buffer, Inbound.LocalConnectionId, _number++);
            writer.TryDatagram(1_000, out var data);
            data.Fill((byte)i);
            Inbound.OnDatagram(new(_buffer.AsSpan(0, writer.Finish()), _wired.Now));
        }
        var count = 0;
        while (Inbound.PollMessage(out _))
            count++;
        Assert.Equal(ProtocolSettings.Default.UnreliableReceiveQueue / 1_064, count);
        Assert.Equal(400 - count, Inbound.Stats.UnreliableDropped);
    }

    [Fact]
    public void The_window_of_a_blocked_dialer_grows_up_to_the_maximum()
    {
        long limit = 256 << 10;
        for (var i = 0; i < 10; i++)
        {
            var writer = new DatagramWriter(_buffer, Inbound.LocalConnectionId, _number++);
            writer.TryBlocked(2, (ulong)limit);
            Inbound.OnDatagram(new(_buffer.AsSpan(0, writer.Finish()), _wired.Now));
            limit = LimitOf(2, Assert.Single(_wired.Answers()));
        }
        Assert.Equal(ProtocolSettings.Default.MaximumWindow, limit);
    }

    [Fact]
    public void After_a_violation_each_datagram_is_answered_with_CLOSE_for_two_seconds()
    {
        Warm();
        _wired.Pass(TimeSpan.FromSeconds(30));
        Assert.Equal(Verdict.FlowControlViolation, Data(1 << 30, [1, 7]));
        for (var i = 0; i < 4; i++)
        {
            Inbound.OnTimeout(_wired.Now);
            Assert.Equal(Verdict.Ok, Datagram.Open(Assert.Single(_wired.Answers()), out _, out var body));
            Assert.Contains((byte)FrameType.Close, body.ToArray());
            _wired.Pass(TimeSpan.FromMilliseconds(490));
            Data(0, [1, 7]);
        }
        _wired.Pass(TimeSpan.FromMilliseconds(100));
        Inbound.OnTimeout(_wired.Now);
        Assert.Null(Inbound.NextTimeout);
    }

    [Fact]
    public void Acknowledgements_go_to_a_new_path_when_it_has_returned_the_token()
    {
        var peer = new HelloInfo(11, 7, "c", "dialer", "", 4);
        var inbound = new InboundConnection(
            ProtocolSettings.Default, new(22, "c", "n", ""), peer, 8, default, _wired.Now, "old", () => 99);
        Ping("old", 1);
        Assert.Equal("old", Answer());
        Ping("new", 2);
        Assert.Equal("new", Answer());
        Assert.Equal(
            [(byte)FrameType.PathChallenge, 99, 0, 0, 0, 0, 0, 0, 0], _buffer[PacketHeader.Size..(PacketHeader.Size + 9)]);
        Assert.Equal("old", Answer());
        Ping("new", 3, 98);
        Assert.Equal("new", Answer());
        Assert.Equal("old", Answer());
        Ping("new", 4, 99);
        Assert.Equal("new", Answer());
        Assert.Equal("new", inbound.ValidatedPath);

        void Ping(string path, ulong number, ulong? token = null)
        {
            var writer = new DatagramWriter(_buffer, 8, number);
            writer.TryPing();
            if (token is { } response)
                writer.TryPathResponse(response);
            Assert.Equal(Verdict.Ok, inbound.OnDatagram(new(_buffer.AsSpan(0, writer.Finish()), _wired.Now, path)));
        }

        object? Answer()
        {
            Assert.True(inbound.PollTransmit(_buffer, _wired.Now) > 0);
            return inbound.Destination;
        }
    }

    private bool ReportsStuckFlow(InboundConnection inbound)
    {
        var length = inbound.PollTransmit(_buffer, _wired.Now);
        Assert.NotEqual(0, length);
        var frames = new FrameReader(_buffer.AsSpan()[PacketHeader.Size..(length - Datagram.TrailerSize)]);
        while (frames.TryNext(out var frame, out _))
        {
            if (frame.Type == FrameType.FlowStuck)
                return true;
        }
        return false;
    }

    // The first packet creates a gap, which is acknowledged immediately.
    private void Warm()
    {
        var writer = new DatagramWriter(_buffer, Inbound.LocalConnectionId, _number++);
        writer.TryPing();
        Inbound.OnDatagram(new(_buffer.AsSpan(0, writer.Finish()), _wired.Now));
        _wired.Answers();
    }

    private Verdict Data(long offset, byte[] data)
    {
        var writer = new DatagramWriter(_buffer, Inbound.LocalConnectionId, _number++);
        Stream(ref writer, 2, offset, data);
        return Inbound.OnDatagram(new(_buffer.AsSpan(0, writer.Finish()), _wired.Now));
    }

    private static void Stream(ref DatagramWriter writer, byte channel, long offset, byte[] data)
    {
        Assert.True(writer.TryStream(channel, (ulong)offset, data.Length, out var target));
        data.CopyTo(target);
    }

    private static long LimitOf(byte channel, byte[] datagram)
    {
        Assert.Equal(Verdict.Ok, Datagram.Open(datagram, out _, out var body));
        var frames = new FrameReader(body);
        while (frames.TryNext(out var frame, out _))
        {
            if (frame.Type == FrameType.Window && frame.Lane == channel)
                return (long)frame.Offset;
        }
        return -1;
    }

    private void AssertViolation(Verdict verdict, CloseReason reason)
    {
        Assert.True(Inbound.PollEvent(out var e));
        Assert.Equal((InboundEventKind.Violation, verdict), (e.Kind, e.Verdict));
        _wired.Outbound.OnDatagram(new(Assert.Single(_wired.Answers()), _wired.Now));
        // The dialer ignores this answer, because it acknowledges packets that only this spec sent.
        Data(0, [1, 7]);
        var answer = Assert.Single(_wired.Answers());
        Assert.Equal(Verdict.Ok, Datagram.Open(answer, out _, out var body));
        var frames = new FrameReader(body);
        var closed = false;
        while (frames.TryNext(out var frame, out _))
            closed |= frame.Type == FrameType.Close && frame.CloseReason == reason;
        Assert.True(closed);
    }
}
