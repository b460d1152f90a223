using ActorUdp.TestKit;

namespace ActorUdp.Specs.Transport.Security;

/// <summary>Nodes with TLS, over real sockets.</summary>
public abstract class TlsConnectionSpec(bool isUnix) : IDisposable
{
    private static readonly CertificateAuthority _authority = new("authority");

    private NodeFolder? _node;

    private protected NodeFolder Folder => _node ??= new NodeFolder(_authority);

    public void Dispose()
    {
        _node?.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task Messages_and_replies_are_encrypted()
    {
        await using Node a = Node.Start("a", isUnix, Folder.Settings), b = Node.Start("b", isUnix, Folder.Settings);
        Collector<PeerMessage> inbox = b.Named("inbox"), answers = a.Named("answers");
        var channel = a.Open(b, "inbox", "answers");

        Assert.Equal(SendResult.Accepted, channel.TrySend("question"));
        var question = await inbox.Next();
        Assert.Equal("question", question.Text());
        Assert.Equal(SendResult.Accepted, question.ReplyTo!.TrySend("answer"));
        Assert.Equal("answer", await answers.NextText());
        Assert.All(b.Udp.Core.Inbound, link => Assert.True(link.Connection.Peer.IsEncrypted));
        Assert.All(a.Udp.Core.Inbound, link => Assert.True(link.Connection.Peer.IsEncrypted));
    }

    [Fact]
    public async Task A_node_that_checks_host_names_answers_a_client_without_an_advertised_address()
    {
        var settings = Folder.Settings + "\ntls.validate-certificate-hostname = on\n";
        await using Node client = Node.Start("client", isUnix, settings + "advertise = off"),
            server = Node.Start("server", isUnix, settings);
        Collector<PeerMessage> inbox = server.Named("inbox"), answers = client.Named("answers");

        Assert.Equal(SendResult.Accepted, client.Open(server, "inbox", "answers").TrySend("question"));
        Assert.Equal(SendResult.Accepted, (await inbox.Next()).ReplyTo!.TrySend("answer"));

        Assert.Equal("answer", await answers.NextText());
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Nodes_with_and_without_TLS_refuse_each_other(bool dialerUsesTls, bool listenerUsesTls)
    {
        await using Node a = Node.Start("a", isUnix, dialerUsesTls ? Folder.Settings : ""),
            b = Node.Start("b", isUnix, listenerUsesTls ? Folder.Settings : "");

        var why = await Assert.ThrowsAsync<PeerUnavailableException>(() => a.Udp.ConnectAsync(b.Address));

        Assert.Equal(RejectReason.TlsMismatch, why.Reject);
    }

    [Fact]
    public async Task Both_ends_report_a_certificate_of_another_authority()
    {
        using var other = new CertificateAuthority("other");
        using var foreign = new NodeFolder(other, other, _authority);
        await using Node a = Node.Start("a", isUnix, foreign.Settings), b = Node.Start("b", isUnix, Folder.Settings);
        Collector<TlsFailed> atA = a.Events<TlsFailed>(), atB = b.Events<TlsFailed>();

        var why = await Assert.ThrowsAsync<PeerUnavailableException>(() => a.Udp.ConnectAsync(b.Address));

        Assert.Equal(UnavailableReason.TlsFailed, why.Reason);
        TlsFailed dialer = await atA.Next(), listener = await atB.Next();
        Assert.Equal((false, SecureExchangeProblem.RejectedByPeer), (dialer.IsInbound, dialer.Problem));
        Assert.Equal((true, SecureExchangeProblem.Untrusted), (listener.IsInbound, listener.Problem));
        Assert.Equal(1, a.Udp.Counters.Of(SecureExchangeProblem.RejectedByPeer));
    }

    [Fact]
    public async Task Messages_to_a_restarted_node_arrive()
    {
        await using var a = Node.Start("a", isUnix, Folder.Settings);
        var restarted = a.Events<PeerRestarted>();
        var b = Node.StartReplaceable("b", isUnix, Folder.Settings);
        await a.Udp.ConnectAsync(b.Address);
        b.Udp.Core.Listener.Close();
        await b.DisposeAsync();

        await using var next = Node.Start("b", Folder.Settings, b.Address);
        var inbox = next.Named("inbox");
        var channel = a.Open(next, "inbox");
        _ = channel.TrySend("lost or found");

        await restarted.Next();
        await a.Udp.ConnectAsync(next.Address);
        Assert.Equal(SendResult.Accepted, channel.TrySend("found"));
        while (await inbox.NextText() != "found")
        {
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Category", "Slow")]
    public async Task Both_ends_report_a_node_that_restarts_with_a_certificate_of_another_authority()
    {
        using var other = new CertificateAuthority("other");
        using var foreign = new NodeFolder(other, other, _authority);
        await using var a = Node.Start("a", isUnix, $"{Folder.Settings}\n{Node.ShortShutdown}");
        var b = Node.StartReplaceable("b", isUnix, Folder.Settings);
        await a.Udp.ConnectAsync(b.Address);
        b.Udp.Core.Listener.Close();
        await b.DisposeAsync();
        var atA = a.Events<TlsFailed>();

        await using var next = Node.Start("b", foreign.Settings, b.Address);
        var atB = next.Events<TlsFailed>();
        _ = a.Open(next, "inbox").TrySend("a message");

        Assert.Equal(SecureExchangeProblem.Untrusted, (await atA.Next()).Problem);
        Assert.Equal(SecureExchangeProblem.RejectedByPeer, (await atB.Next()).Problem);
    }

    [Fact]
    public async Task A_plain_connection_with_the_IDs_of_a_dialer_does_not_make_it_drop_its_messages()
    {
        await using var node = Node.Start("node", isUnix, Folder.Settings + "\ntls.accept-plain = on");
        using var certificate = _authority.Issue("dialer", ["localhost"]);
        using var context = SpecNode.Create(certificate, _authority.Certificate);
        using var attacker = new HostilePeer(node.EndPoint, uid: 7, id: 8);
        Assert.True(attacker.Connect());

        var tls = new OutboundTls(() => context.Dial(node.Address, () => { }), node.Address.HostAndPort);
        using var dialer = new HostilePeer(node.EndPoint, uid: 7, id: 8, tls: tls);
        dialer.Send("inbox", [1]);

        Assert.False(dialer.Connect());
        Assert.False(dialer.Connection.IsDrained);
    }
}

public sealed class UdpTlsConnectionSpec() : TlsConnectionSpec(isUnix: false)
{
    [Fact]
    public async Task A_dial_that_is_redirected_to_another_node_is_refused()
    {
        await using Node a = Node.Start("a", Folder.Settings), c = Node.Start("c", Folder.Settings);
        using var attacker = new UdpRelay(c.EndPoint);

        var why = await Assert.ThrowsAsync<PeerUnavailableException>(() => a.Udp.ConnectAsync(attacker.Address));

        Assert.Equal(RejectReason.WrongAddress, why.Reject);
    }

    [Fact]
    public async Task A_node_knows_its_IPv6_address_whatever_zone_the_dialer_gives_it()
    {
        await using var node = Node.Start("node", "hostname = \"::1\"");

        Assert.True(node.Udp.Core.Identity.IsDialedAs($"[::1%5]:{node.Address.Port}"));
        Assert.False(node.Udp.Core.Identity.IsDialedAs($"[::2%5]:{node.Address.Port}"));
    }
}

public sealed class UnixTlsConnectionSpec() : TlsConnectionSpec(isUnix: true);
