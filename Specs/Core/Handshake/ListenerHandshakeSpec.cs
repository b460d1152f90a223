using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Handshake;

public class ListenerHandshakeSpec
{
    [Fact]
    public void No_connection_exists_before_the_cookie_returns_and_no_reply_is_longer_than_its_request()
    {
        var wired = new Wired();
        wired.Outbound.Open(wired.Now);
        var hello = Assert.Single(wired.Sent());
        var reply = wired.Arrive(hello)!;
        Assert.Null(wired.Inbound);
        Assert.True(reply.Length <= hello.Length);
        Assert.Equal(Verdict.Ok, wired.Outbound.OnDatagram(new(reply, wired.Now)));
        reply = wired.Arrive(Assert.Single(wired.Sent()))!;
        Assert.NotNull(wired.Inbound);
        Assert.True(reply.Length <= hello.Length);
    }

    [Fact]
    public void A_cookie_is_valid_for_its_address_only_and_expires()
    {
        var wired = new Wired();
        wired.Outbound.Open(wired.Now);
        wired.Outbound.OnDatagram(new(wired.Arrive(wired.Sent()[0])!, wired.Now));
        var proving = wired.Sent()[0];
        Assert.Equal((Verdict.BadCookie, false), Receive(wired, proving, "elsewhere"u8));
        Assert.Equal((Verdict.Ok, true), Receive(wired, proving, "source"u8));
        wired.Pass(TimeSpan.FromSeconds(11));
        Assert.Equal((Verdict.StaleCookie, false), Receive(wired, proving, "source"u8));
    }

    [Fact]
    public void The_reset_of_another_node_has_another_token()
    {
        var identity = new LocalIdentity(1, "c", "n", "");
        ResetToken TokenOf(string address) => new ListenerHandshake(
            ProtocolSettings.Default, identity, new byte[Cookie.KeySize], ListenerHandshake.DeriveResetKey("secret", address))
            .TokenOf(7);
        Assert.Equal(TokenOf("a:1"), TokenOf("a:1"));
        Assert.NotEqual(TokenOf("a:1"), TokenOf("b:1"));
    }

    [Fact]
    public void A_cookie_survives_one_rotation_of_the_key()
    {
        var wired = new Wired();
        wired.Outbound.Open(wired.Now);
        wired.Outbound.OnDatagram(new(wired.Arrive(wired.Sent()[0])!, wired.Now));
        var proving = wired.Sent()[0];
        wired.Listener.RotateCookieKey([.. Enumerable.Repeat((byte)1, Cookie.KeySize)]);
        Assert.Equal((Verdict.Ok, true), Receive(wired, proving, "source"u8));
        wired.Listener.RotateCookieKey([.. Enumerable.Repeat((byte)2, Cookie.KeySize)]);
        Assert.Equal((Verdict.BadCookie, false), Receive(wired, proving, "source"u8));
    }

    [Fact]
    public void A_dialer_with_another_cluster_id_is_rejected_with_both_ids()
    {
        var wired = new Wired(dialer: new LocalIdentity(11, "other", "dialer", ""));
        wired.Send(LaneIds.FirstOrdinary, 10);
        wired.Outbound.Open(wired.Now);
        wired.Exchange();
        var events = wired.Events();
        var rejected = Assert.Single(events, e => e.Kind == ConnectionEventKind.Rejected);
        Assert.Equal((RejectReason.ClusterMismatch, "cluster id is 'c', not 'other'"), (rejected.Reject, rejected.Text));
        var report = Assert.Single(events, e => e.Kind == ConnectionEventKind.Undelivered);
        Assert.Equal((1, UndeliveredReason.Rejected), (report.Count, report.Undelivered));
        Assert.Equal(OutboundState.BackingOff, wired.Outbound.State);
    }

    [Fact]
    public void A_dialer_with_another_application_version_is_rejected_with_both_versions()
    {
        var wired = new Wired(dialer: new LocalIdentity(11, "c", "dialer", "") { ApplicationVersion = 3 });
        wired.Outbound.Open(wired.Now);
        wired.Exchange();
        var rejected = Assert.Single(wired.Events(), e => e.Kind == ConnectionEventKind.Rejected);
        Assert.Equal((RejectReason.ApplicationMismatch, "application version is 0, not 3"), (rejected.Reject, rejected.Text));
    }

    [Fact]
    public void A_node_does_not_connect_to_itself()
    {
        var wired = new Wired(dialer: new LocalIdentity(22, "c", "listener", ""));
        wired.Outbound.Open(wired.Now);
        wired.Exchange();
        Assert.Equal(RejectReason.SelfConnect, Assert.Single(wired.Events(), e => e.Kind == ConnectionEventKind.Rejected).Reject);
    }

    [Fact]
    public void A_dialer_without_a_common_version_is_rejected_with_the_supported_version()
    {
        var wired = new Wired();
        var target = new byte[1_200];
        var cookie = new byte[Cookie.Size];
        Cookie.Create(cookie, new byte[Cookie.KeySize], "source"u8, 5, 6, wired.Now.Value);
        new HelloMessage
        {
            MinimumVersion = 3,
            MaximumVersion = 4,
            OrdinaryLanes = 4,
            Uid = 6,
            Cookie = cookie,
            ClusterId = "c"u8,
        }.Write(target, 5, 0);
        Assert.Equal((Verdict.Ok, false), Receive(wired, target, "source"u8, out var reply));
        Datagram.Open(reply, out var header, out var body);
        Assert.Equal(PacketType.Reject, header.Type);
        RejectMessage.Read(body, out var reject);
        Assert.Equal(RejectReason.VersionMismatch, reject.Reason);
        Assert.Equal("protocol version 2 is supported, not 3 to 4", System.Text.Encoding.UTF8.GetString(reject.Text));
    }

    [Fact]
    public void A_reset_is_shorter_than_the_datagram_that_it_answers()
    {
        var wired = new Wired();
        var target = new byte[100];
        Assert.Equal(0, wired.Listener.WriteReset(target, 5, ResetMessage.DatagramSize));
        Assert.Equal(ResetMessage.DatagramSize, wired.Listener.WriteReset(target, 5, ResetMessage.DatagramSize + 1));
    }

    private static (Verdict Verdict, bool IsProven) Receive(Wired wired, byte[] hello, ReadOnlySpan<byte> source) =>
        Receive(wired, hello, source, out _);

    private static (Verdict Verdict, bool IsProven) Receive(
        Wired wired, byte[] hello, ReadOnlySpan<byte> source, out byte[] reply)
    {
        var buffer = new byte[1_200];
        var (verdict, length, dialer) = wired.Listener.OnHello(hello, source, wired.Now, buffer);
        reply = buffer[..length];
        Assert.Equal(dialer is null, length > 0);
        return (verdict, dialer is not null);
    }
}
