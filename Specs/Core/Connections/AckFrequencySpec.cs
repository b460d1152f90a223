using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Connections;

/// <summary>
/// The frequency of acknowledgements at the listener: the dialer requests it, and the listener's own limits always apply.
/// </summary>
public class AckFrequencySpec
{
    private const int EveryPackets = 32;
    private static readonly TimeSpan _delay = TimeSpan.FromMilliseconds(1);

    private readonly byte[] _buffer = new byte[1_400];
    private readonly Wired _wired =
        new Wired(ProtocolSettings.Default with { AckEveryPackets = EveryPackets, MaximumAckDelay = _delay }).Connected();
    private ulong _next = 1_000;

    public AckFrequencySpec()
    {
        // The first packet creates a gap. The lower threshold after it ends with the next packets.
        for (var i = 0; i < 8; i++)
            Arrive(_next++, AckThreshold.Minimum);
        _wired.Answers();
    }

    private InboundConnection Inbound => _wired.Inbound!;

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    [InlineData(16)]
    [InlineData(32)]
    public void Packets_are_acknowledged_at_the_requested_threshold(int threshold)
    {
        for (var i = 1; i < threshold; i++)
        {
            Arrive(_next++, threshold);
            Assert.False(IsAcknowledgedAfterBatch());
        }
        Arrive(_next++, threshold);
        Assert.True(IsAcknowledgedAfterBatch());
    }

    [Fact]
    public void A_requested_delay_holds_the_acknowledgement_until_a_packet_has_none()
    {
        Arrive(_next++, 16, requestedDelay: 8 * MonotonicNanos.PerMillisecond);
        Assert.Equal(_wired.Now + (8 * _delay), Inbound.NextTimeout);

        Arrive(_next++, 16);
        Assert.Equal(_wired.Now + _delay, Inbound.NextTimeout);
    }

    [Fact]
    public void The_listeners_limit_of_packets_applies_to_any_threshold()
    {
        for (var i = 1; i < EveryPackets; i++)
        {
            Arrive(_next++, AckThreshold.Maximum);
            Assert.False(IsAcknowledgedAfterBatch());
        }
        Arrive(_next++, AckThreshold.Maximum);
        // This doesn't wait for the end of a batch.
        Assert.Single(_wired.Answers());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(31)]
    public void The_maximum_delay_applies_to_any_threshold(int packets)
    {
        var due = _wired.Now + _delay;
        for (var i = 0; i < packets; i++)
        {
            Arrive(_next++, EveryPackets);
            Assert.False(IsAcknowledgedAfterBatch());
            Assert.Equal(due, Inbound.NextTimeout);
            _wired.Pass(TimeSpan.FromMicroseconds(30));
        }
        _wired.Pass(due - _wired.Now - TimeSpan.FromMicroseconds(1));
        Assert.Empty(_wired.Answers());
        _wired.Pass(TimeSpan.FromMicroseconds(1));
        Assert.Single(_wired.Answers());
    }

    [Fact]
    public void A_gap_is_acknowledged_immediately_and_again_when_three_later_packets_prove_the_loss()
    {
        _next++;
        Arrive(_next++, EveryPackets);
        Assert.Single(_wired.Answers());
        Arrive(_next++, EveryPackets);
        Assert.False(IsAcknowledgedAfterBatch());
        Arrive(_next++, EveryPackets);
        Assert.True(IsAcknowledgedAfterBatch());
    }

    [Theory]
    [InlineData(31, false)]
    [InlineData(32, true)]
    public void Only_the_first_packet_after_a_pause_is_acknowledged_immediately(int milliseconds, bool isPause)
    {
        _wired.Pass(TimeSpan.FromMilliseconds(milliseconds));
        _wired.Answers();
        Arrive(_next++, EveryPackets);
        Assert.Equal(isPause, IsAcknowledgedAfterBatch());
        Arrive(_next++, EveryPackets);
        Assert.False(IsAcknowledgedAfterBatch());
    }

    [Fact]
    public void A_reordered_packet_is_acknowledged_immediately()
    {
        var late = _next++;
        Arrive(_next++, EveryPackets);
        _wired.Answers();
        Arrive(late, EveryPackets);
        Assert.Single(_wired.Answers());
    }

    [Fact]
    public void The_requested_threshold_applies_again_some_packets_after_a_gap()
    {
        _next++;
        for (var i = 0; i < 5; i++)
            Arrive(_next++, EveryPackets);
        _wired.Answers();
        for (var i = 1; i < EveryPackets; i++)
        {
            Arrive(_next++, EveryPackets);
            Assert.False(IsAcknowledgedAfterBatch());
        }
        Arrive(_next++, EveryPackets);
        Assert.True(IsAcknowledgedAfterBatch());
    }

    [Fact]
    public void The_last_packet_of_a_flight_causes_the_acknowledgement_of_all()
    {
        for (var i = 0; i < 3; i++)
            Arrive(_next++, EveryPackets);
        Assert.False(IsAcknowledgedAfterBatch());
        Arrive(_next++, AckThreshold.Minimum);
        Assert.True(IsAcknowledgedAfterBatch());
    }

    /// <summary>Random gaps, reordered packets, batches and pauses. The limits must hold after each of them.</summary>
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void The_limits_hold_for_any_sequence_of_packets(int seed)
    {
        var random = new Random(seed);
        var waiting = 0;
        var oldest = _wired.Now;
        var missing = new List<ulong>();
        for (var i = 0; i < 20_000; i++)
        {
            var atOnce = false;
            for (var batch = random.Next(1, 6); batch > 0; batch--)
            {
                var skipped = random.Next(20) == 0;
                if (skipped)
                    missing.Add(_next++);
                var late = !skipped && missing.Count > 0 && random.Next(10) == 0;
                var number = late ? missing[^1] : _next++;
                missing.Remove(number);
                if (waiting++ == 0)
                    oldest = _wired.Now;
                Arrive(number, 2 << random.Next(8));
                atOnce |= skipped || late;
            }
            Inbound.FlushAcknowledgements(_wired.Now);
            if (_wired.Answers().Count > 0)
                waiting = 0;
            Assert.False(atOnce && waiting > 0, "a gap or a reordered packet was not acknowledged immediately");
            Assert.InRange(waiting, 0, EveryPackets - 1);
            var pause = TimeSpan.FromMicroseconds(random.Next(4) == 0 ? random.Next(3_000) : random.Next(50));
            var due = Inbound.NextTimeout!.Value;
            if (due < _wired.Now + pause)
            {
                _wired.Pass(due - _wired.Now);
                Assert.Equal(waiting > 0 ? 1 : 0, _wired.Answers().Count);
                Assert.True(waiting == 0 || _wired.Now - oldest <= _delay, "an acknowledgement was sent after the maximum delay");
                waiting = 0;
            }
            else
            {
                _wired.Pass(pause);
            }
        }
    }

    private bool IsAcknowledgedAfterBatch()
    {
        Inbound.FlushAcknowledgements(_wired.Now);
        return _wired.Answers().Count > 0;
    }

    private void Arrive(ulong number, int threshold, long requestedDelay = 0)
    {
        var writer = new DatagramWriter(_buffer, Inbound.LocalConnectionId, number)
        {
            AckThreshold = threshold,
            RequestedAckDelay = requestedDelay,
        };
        writer.TryDatagram(1, out _);
        Assert.Equal(Verdict.Ok, Inbound.OnDatagram(new(_buffer.AsSpan(0, writer.Finish()), _wired.Now)));
        while (Inbound.PollMessage(out _))
        {
        }
    }
}
