using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Connections;

/// <summary>
/// A producer wakes the owner only if its message can be sent now. Otherwise an acknowledgement or a timer wakes the owner later.
/// </summary>
public class WakeSpec
{
    private const int Lane = LaneIds.FirstOrdinary;

    [Theory]
    [InlineData(CongestionControl.Fixed)]
    [InlineData(CongestionControl.Cubic)]
    [InlineData(CongestionControl.Bounded)]
    public void Data_that_waits_for_the_window_or_pacing_does_not_wake_the_owner(CongestionControl control)
    {
        var wired = Connect(control);
        Fill(wired, Lane);
        for (var i = 0; i < 100; i++)
        {
            Assert.False(Wakes(wired, Lane));
            Assert.False(Wakes(wired, Lane + 1));
            Assert.False(Wakes(wired, LaneIds.Bulk));
            Assert.False(WakesUnreliable(wired));
            // If the owner is woken anyway, it has nothing to send.
            Assert.Empty(wired.Sent());
        }
    }

    [Fact]
    public void A_control_message_wakes_the_owner_even_if_the_window_is_full()
    {
        var wired = Connect(CongestionControl.Fixed);
        Fill(wired, Lane);
        Assert.True(Wakes(wired, LaneIds.Control));
        Assert.False(Wakes(wired, LaneIds.Control));
        Assert.Single(wired.Sent());
        Assert.True(Wakes(wired, LaneIds.Control));
    }

    [Fact]
    public void A_control_message_beyond_the_control_reserve_does_not_wake_the_owner()
    {
        var wired = Connect(CongestionControl.Fixed);
        Fill(wired, Lane);
        // More than the reserve of eight datagrams and the rest of the window.
        for (var i = 0; i < 100; i++)
            Assert.Equal(SendResult.Accepted, wired.Send(LaneIds.Control, 1_000));
        Assert.NotEmpty(wired.Sent());
        Assert.False(Wakes(wired, LaneIds.Control));
        Assert.Empty(wired.Sent());
    }

    [Fact]
    public void Messages_that_did_not_wake_the_owner_are_sent_after_an_acknowledgement()
    {
        var wired = Connect(CongestionControl.Fixed);
        var flight = Fill(wired, Lane);
        Assert.False(Wakes(wired, Lane + 1));
        foreach (var datagram in flight)
            wired.Arrive(datagram);
        Assert.Contains(wired.Exchange(), message => message.Lane == Lane + 1);
        Assert.True(Wakes(wired, Lane));
    }

    [Fact]
    public void A_channel_blocked_by_flow_control_does_not_wake_the_owner_but_others_do()
    {
        var wired = Connect(CongestionControl.Fixed, initialWindow: 16 << 10, fixedWindow: 1 << 20);
        var flight = Fill(wired, Lane);
        // Continue until flow control blocks the channel, not pacing.
        for (var i = 0; i < 5; i++)
        {
            wired.Pass(TimeSpan.FromMilliseconds(2));
            flight.AddRange(wired.Sent());
        }
        for (var i = 0; i < 100; i++)
        {
            Assert.False(Wakes(wired, Lane));
            Assert.Empty(wired.Sent());
        }
        Assert.True(Wakes(wired, Lane + 1));
        Assert.Single(wired.Sent());
        foreach (var datagram in flight)
            wired.Arrive(datagram);
        while (!wired.Outbound.IsDrained)
            wired.Exchange();
        Assert.True(Wakes(wired, Lane));
    }

    [Fact]
    public void An_owner_without_a_socket_is_not_woken_for_datagrams_that_it_cannot_send()
    {
        var wired = new Wired();
        wired.Outbound.Open(wired.Now);
        Assert.Equal(wired.Now, wired.Outbound.NextTimeout);

        wired.Outbound.IsMuted = true;

        Assert.Equal(wired.Now + ProtocolSettings.Default.HandshakeTimeout, wired.Outbound.NextTimeout);
        wired.Pass(ProtocolSettings.Default.HandshakeTimeout);
        wired.Outbound.OnTimeout(wired.Now);
        Assert.Equal(OutboundState.BackingOff, wired.Outbound.State);
    }

    /// <summary>
    /// Random messages, acknowledgements, losses and delays. If a producer doesn't wake the owner, the owner must have nothing to
    /// send, and no earlier timeout.
    /// </summary>
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(CongestionControl.Fixed, 1)]
    [InlineData(CongestionControl.Fixed, 2)]
    [InlineData(CongestionControl.Cubic, 3)]
    [InlineData(CongestionControl.Bounded, 4)]
    [InlineData(CongestionControl.Bounded, 5)]
    public void No_wake_up_is_missed(CongestionControl control, int seed)
    {
        var random = new Random(seed);
        var wired = Connect(control, initialWindow: 32 << 10, fixedWindow: 48 << 10);
        int unwoken = 0, woken = 0;
        for (var i = 0; i < 20_000; i++)
        {
            var next = wired.Outbound.NextTimeout;
            // Overload and quiet periods alternate.
            var isBusy = i / 200 % 2 == 0;
            var channel = random.Next(6);
            var wakes = channel == 5
                ? WakesUnreliable(wired)
                : Wakes(wired, channel, isBusy ? random.Next(20_000) : random.Next(300));
            var sent = wired.Sent();
            if (wakes)
            {
                woken++;
            }
            else
            {
                unwoken++;
                Assert.Empty(sent);
                Assert.True(wired.Outbound.NextTimeout >= next, "an earlier timeout was missed");
            }
            if (!isBusy || random.Next(4) == 0)
                Answer(wired, sent, random);
            else
                _inFlight.AddRange(sent);
        }
        Assert.True(unwoken > 20 && woken > 20, $"{unwoken} without a wake-up and {woken} with one");
    }

    private readonly List<byte[]> _inFlight = [];

    private static Wired Connect(CongestionControl control, int initialWindow = 8 << 20, int fixedWindow = 64 << 10) =>
        new Wired(ProtocolSettings.Default with
        {
            CongestionControl = control,
            FixedWindow = fixedWindow,
            InitialWindow = initialWindow,
            MaximumWindow = 16 << 20,
            MaximumDatagramSize = Datagram.HelloMinimumSize,
        }).Connected();

    /// <summary>Queues more than can be sent now.</summary>
    private static List<byte[]> Fill(Wired wired, int channel)
    {
        for (var i = 0; i < 40; i++)
            Assert.Equal(SendResult.Accepted, wired.Send(channel, 4_000));
        return wired.Sent();
    }

    private static bool Wakes(Wired wired, int channel, int length = 100)
    {
        wired.Send(channel, length, out var wake);
        return wake;
    }

    private static bool WakesUnreliable(Wired wired)
    {
        wired.Send(ChannelKinds.UnreliableLane, 100, out var wake);
        return wake;
    }

    private void Answer(Wired wired, List<byte[]> sent, Random random)
    {
        _inFlight.AddRange(sent);
        foreach (var datagram in _inFlight)
        {
            if (random.Next(50) != 0)
                wired.Arrive(datagram);
        }
        _inFlight.Clear();
        wired.Inbound!.FlushAcknowledgements(wired.Now);
        while (wired.Inbound.PollMessage(out _))
        {
        }
        wired.Pass(TimeSpan.FromMicroseconds(random.Next(5_000)));
        foreach (var answer in wired.Answers())
            wired.Outbound.OnDatagram(new(answer, wired.Now));
        wired.Outbound.OnTimeout(wired.Now);
        _inFlight.AddRange(wired.Sent());
    }
}
