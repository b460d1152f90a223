using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Connections;

/// <summary>Time in which a process was suspended, or by which its clock jumped, doesn't count as silence of its peer.</summary>
public class TimeJumpSpec
{
    private const int Lane = LaneIds.FirstOrdinary;

    private static readonly TimeSpan _away = TimeSpan.FromHours(1);

    [Fact]
    public void Unacknowledged_messages_are_not_given_up_after_an_absence_but_probed()
    {
        var wired = new Wired().Connected();
        wired.Send(Lane, 10);
        wired.Sent();
        wired.Pass(_away);
        wired.Outbound.OnTimeout(wired.Now);
        Assert.Equal(OutboundState.Established, wired.Outbound.State);
        Assert.Empty(wired.Events());
        Assert.Equal([10], wired.Exchange().Select(m => m.Payload.Length));
        Assert.True(wired.Outbound.IsDrained);
    }

    [Fact]
    public void An_absence_is_not_an_RTT_sample()
    {
        var wired = new Wired().Connected();
        wired.Send(Lane, 10);
        var before = wired.Outbound.Stats.Rtt;
        var sent = Assert.Single(wired.Sent());
        wired.Pass(_away);
        wired.Arrive(sent);
        wired.Exchange();
        Assert.True(wired.Outbound.IsDrained);
        Assert.Equal(before, wired.Outbound.Stats.Rtt);
        wired.Send(Lane, 10);
        sent = Assert.Single(wired.Sent());
        wired.Pass(TimeSpan.FromMilliseconds(50));
        wired.Arrive(sent);
        wired.Exchange();
        Assert.NotEqual(before, wired.Outbound.Stats.Rtt);
        Assert.InRange(wired.Outbound.Stats.Rtt, TimeSpan.Zero, TimeSpan.FromSeconds(1));
    }

    [Fact]
    public void A_dial_continues_after_an_absence_without_an_RTT_sample()
    {
        var wired = new Wired();
        wired.Send(Lane, 10);
        wired.Outbound.Open(wired.Now);
        wired.Sent();
        wired.Pass(_away);
        wired.Outbound.OnTimeout(wired.Now);
        Assert.DoesNotContain(wired.Events(), e => e.Kind is ConnectionEventKind.Unreachable or ConnectionEventKind.Undelivered);
        Assert.Equal([10], wired.Exchange().Select(m => m.Payload.Length));
        Assert.InRange(wired.Outbound.Stats.Rtt, TimeSpan.Zero, TimeSpan.FromSeconds(1));
    }

    [Fact]
    public void A_receiver_waits_for_its_peer_after_an_absence_before_it_drops_the_connection()
    {
        var wired = new Wired().Connected();
        wired.Pass(_away);
        wired.Inbound!.OnTimeout(wired.Now);
        Assert.False(wired.Inbound.PollEvent(out _));

        wired.Pass(wired.Inbound.NextTimeout!.Value - wired.Now);
        wired.Inbound.OnTimeout(wired.Now);
        Assert.True(wired.Inbound.PollEvent(out var e));
        Assert.Equal(InboundEventKind.IdleTimeout, e.Kind);
    }

    [Fact]
    public void Datagrams_that_arrived_during_the_receivers_absence_are_processed()
    {
        var wired = new Wired().Connected();
        wired.Send(Lane, 10);
        var sent = Assert.Single(wired.Sent());
        wired.Pass(_away);
        wired.Inbound!.OnTimeout(wired.Now);
        Assert.Null(wired.Arrive(sent));
        Assert.True(wired.Inbound.PollMessage(out var message));
        Assert.Equal(10, message.Payload.Length);
        wired.Inbound.OnTimeout(wired.Now);
        Assert.False(wired.Inbound.PollEvent(out _));
    }
}
