using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Connections;

/// <summary>Not parallel, because other specs could empty the shared pools, which causes allocations here.</summary>
[Collection(nameof(AllocationSpec))]
[CollectionDefinition(nameof(AllocationSpec), DisableParallelization = true)]
public class AllocationSpec
{
    [Theory]
    [InlineData(CongestionControl.Cubic, LaneIds.FirstOrdinary, 100, 20_000)]
    [InlineData(CongestionControl.Cubic, LaneIds.Control, 1_500, 5_000)]
    [InlineData(CongestionControl.Cubic, LaneIds.Bulk, 60_000, 500)]
    [InlineData(CongestionControl.Cubic, LaneIds.Bulk, 65_536, 500)]
    [InlineData(CongestionControl.Bounded, LaneIds.FirstOrdinary, 100, 20_000)]
    [InlineData(CongestionControl.Bounded, LaneIds.Bulk, 60_000, 500)]
    [InlineData(CongestionControl.Bounded, LaneIds.FirstOrdinary, 65_536, 500)]
    public void Sending_and_receiving_allocates_nothing_after_a_warm_up(
        CongestionControl control, int channel, int size, int messages) =>
        AssertAllocatesNothing(new Loop(Established(control), channel, size), messages);

    [Theory]
    [InlineData(LaneIds.FirstOrdinary, 1_000, 20_000)]
    [InlineData(LaneIds.Bulk, 65_536, 1_000)]
    public void The_largest_datagrams_allocate_nothing(int channel, int size, int messages)
    {
        var loop = new Loop(Established(CongestionControl.Fixed), channel, size) { DatagramSize = Datagram.MaximumSize };
        AssertAllocatesNothing(loop, messages);
        Assert.Equal(Datagram.MaximumSize, loop.Longest);
    }

    /// <summary>A large payload is not copied. Datagrams refer to it.</summary>
    [Theory]
    [InlineData(65_536)]
    [InlineData(1 << 20)]
    public void Datagrams_that_refer_to_payloads_allocate_nothing(int size)
    {
        var loop = new Loop(Established(CongestionControl.Fixed), LaneIds.Bulk, size)
        {
            DatagramSize = Datagram.MaximumSize,
            Refers = true,
        };
        AssertAllocatesNothing(loop, 200);
        Assert.True(loop.Referred > 500, $"only {loop.Referred} parts were referenced");
    }

    [Theory]
    [InlineData(CongestionControl.Fixed, LaneIds.FirstOrdinary, 100, 20_000, 1_200)]
    [InlineData(CongestionControl.Cubic, LaneIds.FirstOrdinary, 100, 20_000, 1_200)]
    [InlineData(CongestionControl.Bounded, LaneIds.FirstOrdinary, 100, 20_000, 1_200)]
    [InlineData(CongestionControl.Fixed, LaneIds.Bulk, 60_000, 500, 1_200)]
    [InlineData(CongestionControl.Fixed, LaneIds.FirstOrdinary, 65_536, 500, 1_200)]
    [InlineData(CongestionControl.Fixed, LaneIds.Bulk, 65_536, 1_000, Datagram.MaximumSize)]
    public void Retransmission_allocates_nothing(CongestionControl control, int channel, int size, int messages, int datagram)
    {
        var loop = new Loop(Established(control), channel, size) { DatagramSize = datagram, LosesOneOf = 10 };
        AssertAllocatesNothing(loop, messages);
        Assert.True(loop.Lost > 100, $"only {loop.Lost} datagrams were lost");
    }

    private static Wired Established(CongestionControl control) =>
        new Wired(ProtocolSettings.Default with { CongestionControl = control }).Connected();

    private static void AssertAllocatesNothing(Loop loop, int messages)
    {
        loop.Run(messages);
        // A run allocates if a collection has emptied a pool, or if a buffer still grows. Only allocations that occur in every
        // run count.
        var allocated = long.MaxValue;
        for (var i = 0; i < 10 && allocated >= messages / 10; i++)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            loop.Run(messages);
            allocated = Math.Min(allocated, GC.GetAllocatedBytesForCurrentThread() - before);
        }
        Assert.True(allocated < messages / 10, $"{allocated} bytes for {messages} messages");
    }

    private sealed class Loop(Wired wired, int channel, int size)
    {
        private readonly byte[] _message = new byte[size];
        private readonly byte[] _datagram = new byte[Datagram.MaximumSize];
        private readonly byte[] _answer = new byte[1_200];
        private readonly DatagramParts _parts = new();
        private long _datagrams;

        /// <summary>The largest datagram that the path carries.</summary>
        public int DatagramSize { get; init; } = 1_200;

        /// <summary>Whether datagrams refer to the messages.</summary>
        public bool Refers { get; init; }

        /// <summary>One of this many datagrams is lost; 0: none.</summary>
        public int LosesOneOf { get; init; }

        public long Lost { get; private set; }

        /// <summary>Parts of datagrams that were referenced.</summary>
        public long Referred { get; private set; }

        /// <summary>The longest datagram sent.</summary>
        public int Longest { get; private set; }

        public void Run(int messages)
        {
            var now = wired.Now;
            var inbound = wired.Inbound!;
            int sent = 0, received = 0;
            while (received < messages)
            {
                while (sent < messages && sent - received < 200 && Send() == SendResult.Accepted)
                    sent++;
                int length;
                while ((length = Transmit(now)) > 0)
                {
                    if (LosesOneOf > 0 && ++_datagrams % LosesOneOf == 0)
                        Lost++;
                    else
                        inbound.OnDatagram(new(_datagram.AsSpan(0, length), now));
                }
                while (inbound.PollMessage(out _))
                    received++;
                now = now.Plus(MonotonicNanos.PerMillisecond);
                wired.Outbound.OnTimeout(now);
                while ((length = inbound.PollTransmit(_answer, now)) > 0)
                    wired.Outbound.OnDatagram(new(_answer.AsSpan(0, length), now));
            }
            wired.Pass(now - wired.Now);
        }

        private SendResult Send() => wired.Outbound.Send(
            Refers
                ? new OutboundMessage { Lane = channel, OwnedBody = _message }
                : new OutboundMessage { Lane = channel, Body = _message },
            out _);

        private int Transmit(MonotonicNanos now)
        {
            var length = wired.Outbound.PollTransmit(_datagram.AsSpan(0, DatagramSize), Refers ? _parts : null, now);
            Referred += _parts.Count;
            _parts.CopyTo(_datagram);
            Longest = Math.Max(Longest, length);
            return length;
        }
    }
}
