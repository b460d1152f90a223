using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Connections;

/// <summary>Small datagrams on a local network share their acknowledgements, unless something needs one soon.</summary>
public class AckDelaySpec
{
    private static readonly TimeSpan _step = TimeSpan.FromMicroseconds(250);

    private readonly Wired _wired = new Wired(ProtocolSettings.Default with { MaximumDatagramSize = 1_200 }).Connected();
    private int _acknowledgements;
    private int _delivered;

    [Theory]
    [InlineData(200, 0.15)]
    [InlineData(3_000, 0.04)]
    public void A_series_gets_few_acknowledgements(int rate, double each)
    {
        for (var sent = 0; sent < rate; sent++)
            SendAndPass(TimeSpan.FromSeconds(1.0 / rate));

        Assert.Equal(rate, _delivered);
        Assert.InRange(_acknowledgements, 1, each * rate);
        Assert.Equal(0, _wired.Outbound.Stats.PacketsLost);
        Assert.InRange(_wired.Outbound.Stats.Rtt.TotalMilliseconds, 0, 1.5);
    }

    [Fact]
    public void The_last_datagram_of_a_series_is_repeated_within_50_ms()
    {
        SendSeries();
        _wired.Send(LaneIds.FirstOrdinary, 100);
        Assert.Single(_wired.Sent());

        Pass(TimeSpan.FromMilliseconds(50));

        Assert.Equal(4, _delivered);
    }

    [Fact]
    public void After_a_loss_no_acknowledgement_waits()
    {
        SendSeries();
        _wired.Send(LaneIds.FirstOrdinary, 100);
        _wired.Sent();
        SendSeries();

        Assert.True(_wired.Outbound.IsDrained);
    }

    [Fact]
    public void Somebody_who_begins_to_wait_gets_the_acknowledgement_at_once()
    {
        SendSeries();
        Assert.False(_wired.Outbound.IsDrained);

        _wired.Outbound.RequestImmediateAck();
        Pass(_step);

        Assert.True(_wired.Outbound.IsDrained);
    }

    [Fact]
    public void A_datagram_that_somebody_waits_for_requests_no_delay()
    {
        SendSeries();

        _wired.Outbound.RequestImmediateAck();
        SendAndPass(_step);

        Assert.True(_wired.Outbound.IsDrained);
    }

    private void SendSeries()
    {
        for (var sent = 0; sent < 3; sent++)
            SendAndPass(TimeSpan.FromMilliseconds(5));
    }

    private void SendAndPass(TimeSpan time)
    {
        _wired.Send(LaneIds.FirstOrdinary, 100);
        Pass(time);
    }

    private void Pass(TimeSpan time)
    {
        for (var left = time; left > TimeSpan.Zero; left -= _step)
        {
            _wired.Outbound.OnTimeout(_wired.Now);
            _wired.Sent().ForEach(datagram => _wired.Arrive(datagram));
            while (_wired.Inbound!.PollMessage(out _))
                _delivered++;
            _wired.Inbound.FlushAcknowledgements(_wired.Now);
            foreach (var answer in _wired.Answers())
            {
                _acknowledgements++;
                _wired.Outbound.OnDatagram(new(answer, _wired.Now));
            }
            _wired.Pass(left < _step ? left : _step);
        }
    }
}
