using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Security;

public class TlsHandshakeSpec
{
    private const int Lane = LaneIds.FirstOrdinary;

    [Theory]
    [InlineData(true, TlsPolicy.Refused, "this node doesn't use TLS")]
    [InlineData(false, TlsPolicy.Required, "this node requires TLS")]
    internal void Nodes_with_and_without_TLS_refuse_each_other_and_keep_their_messages(
        bool usesTls, TlsPolicy accepts, string text)
    {
        var wired = new Wired(usesTls: usesTls, accepts: accepts);
        wired.Outbound.Open(wired.Now);
        Assert.Equal(SendResult.Accepted, wired.Send(Lane, 10));
        wired.Exchange();
        var rejected = Assert.Single(
            wired.Events(), e => e.Kind is ConnectionEventKind.Rejected or ConnectionEventKind.Undelivered);
        Assert.Equal((RejectReason.TlsMismatch, text), (rejected.Reject, rejected.Text));
        Assert.Equal(OutboundState.BackingOff, wired.Outbound.State);
        Assert.False(wired.Outbound.IsDrained);
    }

    [Theory]
    [InlineData(false, TlsPolicy.Refused)]
    [InlineData(false, TlsPolicy.Allowed)]
    [InlineData(true, TlsPolicy.Allowed)]
    [InlineData(true, TlsPolicy.Required)]
    internal void All_other_nodes_connect(bool usesTls, TlsPolicy accepts)
    {
        var wired = new Wired(usesTls: usesTls, accepts: accepts).Connected();
        wired.Send(Lane, 10);
        Assert.Single(wired.Exchange());
    }

    [Theory]
    [InlineData(HelloMessage.MaximumVersionOffset)]
    [InlineData(HelloMessage.UidOffset)]
    public void A_Hello_that_was_changed_in_transit_is_detected(int offset)
    {
        var wired = new Wired(usesTls: true);
        wired.Outbound.Open(wired.Now);
        Assert.Equal(SendResult.Accepted, wired.Send(Lane, 10));
        for (var i = 0; i < 10; i++)
        {
            foreach (var sent in wired.Sent())
            {
                if (PacketHeader.TypeOf(sent) == PacketType.Hello)
                {
                    sent[PacketHeader.Size + offset]++;
                    Datagram.Seal(sent, sent.Length - Datagram.TrailerSize);
                }
                if (wired.Arrive(sent) is { } reply)
                    wired.Outbound.OnDatagram(new(reply, wired.Now));
            }
            wired.HandshakeAnswers().ForEach(answer => wired.Outbound.OnDatagram(new(answer, wired.Now)));
        }
        Assert.Null(wired.Inbound);
        var rejected = Assert.Single(
            wired.Events(), e => e.Kind is ConnectionEventKind.Rejected or ConnectionEventKind.Undelivered);
        Assert.Equal(RejectReason.TlsMismatch, rejected.Reject);
        Assert.False(wired.Outbound.IsDrained);
    }

    [Fact]
    public void Forged_packets_outside_TLS_neither_connect_a_dialer_nor_make_it_drop_messages()
    {
        var wired = new Wired(usesTls: true);
        wired.Outbound.Open(wired.Now);
        Assert.Equal(SendResult.Accepted, wired.Send(Lane, 10));
        wired.Outbound.OnDatagram(new(wired.Arrive(Assert.Single(wired.Sent()))!, wired.Now));
        Assert.Equal(OutboundState.Proving, wired.Outbound.State);
        var forged = new byte[Datagram.HelloMinimumSize];
        var length = new WelcomeMessage
        {
            Version = 1,
            OrdinaryLanes = 64,
            DatagramSize = 1_200,
            MaximumMessageSize = 1_000,
            InitialWindow = 1_000,
            ConnectionId = 1,
            Uid = 1,
        }.Write(forged, wired.Outbound.LocalConnectionId);
        Assert.Equal(Verdict.UnexpectedType, wired.Outbound.OnDatagram(new(forged[..length], wired.Now)));
        // Encrypted datagrams that arrive before the keys exist are not stored.
        new PacketHeader(PacketType.Sealed, wired.Outbound.LocalConnectionId, 1).Write(forged);
        Assert.Equal(Verdict.UnexpectedType, wired.Outbound.OnDatagram(new(forged, wired.Now)));
        // Applications restart a node that others have blocked, so this reason must not be forged.
        length = wired.Listener.WriteReject(forged, wired.Outbound.LocalConnectionId, RejectReason.Refused, "");
        Assert.Equal(Verdict.UnexpectedType, wired.Outbound.OnDatagram(new(forged[..length], wired.Now)));
        length = wired.Listener.WriteReject(forged, wired.Outbound.LocalConnectionId, RejectReason.ClusterMismatch, "");
        Assert.Equal(Verdict.Ok, wired.Outbound.OnDatagram(new(forged[..length], wired.Now)));
        Assert.DoesNotContain(wired.Events(), e => e.Kind == ConnectionEventKind.Undelivered);
        Assert.False(wired.Outbound.IsDrained);
        wired.Pass(TimeSpan.FromSeconds(1));
        wired.Outbound.OnTimeout(wired.Now);
        Assert.Single(wired.Exchange());
    }

    [Fact]
    public void A_dial_whose_cookies_expire_between_its_Hellos_is_replaced_in_time()
    {
        var wired = new Wired(ProtocolSettings.Default with { CookieLifetime = TimeSpan.FromMilliseconds(600) }, usesTls: true);
        wired.Outbound.Open(wired.Now);
        wired.Outbound.OnDatagram(new(wired.Arrive(Assert.Single(wired.Sent()))!, wired.Now));
        for (var i = 0; i < 600 && wired.Outbound.State != OutboundState.Established; i++)
        {
            // The Hellos of the first two seconds are lost. Later ones are a second apart.
            foreach (var reply in wired.Sent().Where(_ => i >= 200).Select(wired.Arrive).OfType<byte[]>())
                wired.Outbound.OnDatagram(new(reply, wired.Now));
            wired.HandshakeAnswers().ForEach(answer => wired.Outbound.OnDatagram(new(answer, wired.Now)));
            wired.Pass(TimeSpan.FromMilliseconds(10));
            wired.Outbound.OnTimeout(wired.Now);
        }
        Assert.Equal(OutboundState.Established, wired.Outbound.State);
    }

    [Fact]
    public void Lost_datagrams_of_a_handshake_are_repeated()
    {
        var random = new Random(1);
        for (var run = 0; run < 50; run++)
        {
            var wired = new Wired(usesTls: true);
            wired.Outbound.Open(wired.Now);
            wired.Send(Lane, 10);
            for (var i = 0; i < 3_000 && wired.Outbound.State != OutboundState.Established; i++)
            {
                foreach (var sent in wired.Sent().Where(_ => random.Next(3) > 0))
                {
                    if (wired.Arrive(sent) is { } reply)
                        wired.Outbound.OnDatagram(new(reply, wired.Now));
                }
                foreach (var answer in wired.HandshakeAnswers().Where(_ => random.Next(3) > 0))
                    wired.Outbound.OnDatagram(new(answer, wired.Now));
                wired.Pass(TimeSpan.FromMilliseconds(10));
                wired.Outbound.OnTimeout(wired.Now);
            }
            Assert.Single(wired.Exchange());
        }
    }
}
