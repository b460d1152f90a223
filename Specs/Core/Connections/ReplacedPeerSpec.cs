using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Connections;

/// <summary>
/// Another process connects from the address of a peer. Messages that may be replies to it must not go to the old one.
/// </summary>
public class ReplacedPeerSpec
{
    private const int Lane = LaneIds.FirstOrdinary;
    private const ulong Other = 99;

    [Theory, InlineData(false), InlineData(true)]
    public void Messages_wait_until_the_peer_has_answered_and_stay_in_order(bool usesTls)
    {
        var wired = new Wired(usesTls: usesTls).Connected();
        var epoch = wired.Outbound.Epoch;
        wired.Send(Lane, 10);
        wired.Outbound.Verify(wired.Now, Other);
        wired.Send(Lane, 11);
        wired.Send(LaneIds.Control, 12);
        Assert.Equal(0UL, wired.Outbound.Epoch);

        var sent = wired.Sent();
        Assert.NotEmpty(sent);
        sent.ForEach(datagram => wired.Arrive(datagram));
        Assert.Equal([10], Lengths(Received(wired)));

        // The acknowledgement shows that it is still the same incarnation.
        Assert.Equal([11, 12], Lengths(wired.Exchange()).Order());
        Assert.Equal(epoch, wired.Outbound.Epoch);
        wired.Send(Lane, 13);
        Assert.Equal([13], Lengths(wired.Exchange()));
        Assert.True(wired.Outbound.IsDrained);
        Assert.DoesNotContain(wired.Events(), e => e.Kind == ConnectionEventKind.Undelivered);
    }

    [Fact]
    public void An_earlier_datagram_of_the_old_incarnation_is_no_answer()
    {
        var wired = new Wired().Connected();
        wired.Send(Lane, 10);
        wired.Sent().ForEach(datagram => wired.Arrive(datagram));
        Received(wired);
        wired.Pass(ProtocolSettings.Default.MaximumAckDelay);
        var early = wired.Answers();
        Assert.NotEmpty(early);

        wired.Outbound.Verify(wired.Now, Other);
        wired.Send(Lane, 11);
        early.ForEach(answer => wired.Outbound.OnDatagram(new(answer, wired.Now)));
        wired.Sent().ForEach(datagram => wired.Arrive(datagram));
        Assert.Empty(Received(wired));
        Assert.Equal([11], Lengths(wired.Exchange()));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void The_next_incarnation_gets_only_the_messages_that_waited(bool usesTls)
    {
        var old = new Wired(usesTls: usesTls).Connected();
        var next = new Wired(usesTls: usesTls, uid: Other, outbound: old.Outbound);
        old.Send(Lane, 10);
        old.Send(Lane, 40_000);
        old.Outbound.Verify(old.Now, Other);
        old.Send(Lane, 11);
        old.Send(LaneIds.Control, 12);
        old.Send(Lane, 50_000);

        next.Pass(TimeSpan.FromSeconds(2));
        Assert.Equal([11, 12, 50_000], Lengths(next.Exchange()).Order());
        var events = next.Events();
        Assert.Contains(events, e => e.Kind == ConnectionEventKind.Restarted);
        var undelivered = Assert.Single(events, e => e.Kind == ConnectionEventKind.Undelivered);
        Assert.Equal((2, 40_010), (undelivered.Count, undelivered.Bytes));
        Assert.True(next.Outbound.IsDrained);
    }

    private static List<InboundMessage> Received(Wired wired)
    {
        List<InboundMessage> messages = [];
        while (wired.Inbound!.PollMessage(out var message))
            messages.Add(message);
        return messages;
    }

    private static IEnumerable<int> Lengths(IEnumerable<InboundMessage> messages) =>
        messages.Select(message => message.Payload.Length);
}
