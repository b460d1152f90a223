using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Connections;

/// <summary>The frequency of acknowledgements at the dialer: the requested threshold depends on its congestion window.</summary>
public class AckRequestSpec
{
    private const int Datagram = 1_200;
    private static readonly TimeSpan _roundTrip = TimeSpan.FromMilliseconds(10);

    [Theory]
    [InlineData(8, 2)]
    [InlineData(31, 2)]
    [InlineData(33, 4)]
    [InlineData(129, 16)]
    [InlineData(3_000, 256)]
    public void Full_datagrams_request_eight_acknowledgements_per_window(int window, int threshold)
    {
        var wired = Established(window);
        Assert.All(Flight(wired)[..^1], datagram => Assert.Equal(threshold, ThresholdOf(datagram)));
    }

    [Fact]
    public void Full_datagrams_on_a_local_path_request_four_acknowledgements_per_window()
    {
        var wired = Connect(64);
        wired.Send(LaneIds.FirstOrdinary, 5_000);
        wired.Exchange();
        Assert.Equal(16, ThresholdOf(Flight(wired)[0]));
    }

    [Fact]
    public void The_last_datagram_of_a_flight_requests_the_minimum()
    {
        var wired = Established(256);
        var flight = Flight(wired);
        Assert.NotEqual(AckThreshold.Minimum, ThresholdOf(flight[0]));
        Assert.Equal(AckThreshold.Minimum, ThresholdOf(flight[^1]));
    }

    [Fact]
    public void Probes_after_a_timeout_request_the_minimum()
    {
        var wired = Established(256);
        Flight(wired);
        wired.Pass(TimeSpan.FromSeconds(1));
        wired.Outbound.OnTimeout(wired.Now);
        var probes = wired.Sent();
        Assert.NotEmpty(probes);
        Assert.All(probes, probe => Assert.Equal(AckThreshold.Minimum, ThresholdOf(probe)));
    }

    [Fact]
    public void The_minimum_is_requested_while_packets_are_reordered()
    {
        var wired = Established(256);
        // The first datagram arrives last, so it is a spurious loss.
        var flight = Flight(wired);
        foreach (var datagram in flight[1..])
            wired.Arrive(datagram);
        Answer(wired);
        wired.Arrive(flight[0]);
        Answer(wired);
        Assert.All(Flight(wired), datagram => Assert.Equal(AckThreshold.Minimum, ThresholdOf(datagram)));
    }

    [Fact]
    public void Only_Data_has_a_threshold()
    {
        var wired = new Wired();
        wired.Outbound.Open(wired.Now);
        var hello = Assert.Single(wired.Sent());
        hello[PacketHeader.FlagsOffset] = 0x02;
        Assert.Equal(Verdict.ReservedBits, PacketHeader.Read(hello, out _));
    }

    [Theory]
    [InlineData(-1, 2)]
    [InlineData(0, 2)]
    [InlineData(3, 2)]
    [InlineData(4, 4)]
    [InlineData(255, 128)]
    [InlineData(long.MaxValue, 256)]
    public void Thresholds_are_powers_of_two(long packets, int threshold)
    {
        Assert.Equal(threshold, AckThreshold.AtMost(packets));
        Assert.Equal(threshold, AckThreshold.OfFlags(AckThreshold.ToFlags(threshold)));
    }

    private static Wired Connect(int window) => new Wired(ProtocolSettings.Default with
    {
        CongestionControl = CongestionControl.Fixed,
        FixedWindow = window * Datagram,
        InitialWindow = 8 << 20,
        MaximumWindow = 16 << 20,
        MaximumDatagramSize = Datagram,
        MaximumAckDelay = TimeSpan.FromMilliseconds(0.1),
    }).Connected();

    private static Wired Established(int window)
    {
        var wired = Connect(window);
        // The handshake took no time here, so RTT samples must be larger.
        wired.Pass(TimeSpan.FromSeconds(1));
        wired.Send(LaneIds.FirstOrdinary, 5_000);
        foreach (var datagram in wired.Sent())
        {
            wired.Pass(_roundTrip);
            wired.Arrive(datagram);
        }
        Answer(wired);
        return wired;
    }

    private static void Answer(Wired wired)
    {
        wired.Inbound!.FlushAcknowledgements(wired.Now);
        while (wired.Inbound.PollMessage(out _))
        {
        }
        foreach (var answer in wired.Answers())
            wired.Outbound.OnDatagram(new(answer, wired.Now));
    }

    private static List<byte[]> Flight(Wired wired)
    {
        Assert.Equal(SendResult.Accepted, wired.Send(LaneIds.FirstOrdinary, 6_000));
        return wired.Sent();
    }

    private static int ThresholdOf(byte[] datagram)
    {
        Assert.Equal(Verdict.Ok, PacketHeader.Read(datagram, out var header));
        return header.AckThreshold;
    }
}
