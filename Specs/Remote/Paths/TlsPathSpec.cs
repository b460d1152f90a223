using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Remote;

namespace ActorUdp.Specs.Remote.Paths;

/// <summary>TLS on both paths.</summary>
public sealed class TlsPathSpec : TwoPathsSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData(true, RemotePath.Udp)]
    [InlineData(false, RemotePath.Tcp)]
    public async Task The_TLS_settings_of_Akka_apply_to_both_paths(bool isUdpOpen, RemotePath path)
    {
        using var tls = new TlsSettings();
        RemoteNode a = Start("a", tls.Text, firewall: isUdpOpen ? null : new Firewall { IsClosed = true }),
            b = Start("b", tls.Text);

        var messages = NumberedMessages.BothWays(a, b);

        await Task.WhenAll(messages.Select(m => m.Stop()));
        await HavePath(a, b, path);
        Assert.All(UdpTransport.Get(b.System).Core.Inbound, link => Assert.True(link.Connection.Peer.IsEncrypted));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("auto")]
    [InlineData("tcp")]
    public async Task A_node_with_path_tcp_is_reached_with_TLS(string other)
    {
        using var tls = new TlsSettings();
        RemoteNode a = Start("a", $"{tls.Text}\nactor-udp.path = {other}"), b = Start("b", $"{tls.Text}\nactor-udp.path = tcp");

        await a.Reaches(b);

        Assert.Equal((RemotePath.Tcp, RemotePath.Tcp), (a.PathTo(b.Address), b.PathTo(a.Address)));
        Assert.All(UdpTransport.Get(b.System).Core.Inbound, link => Assert.True(link.Connection.Peer.IsEncrypted));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_TLS_handshake_that_fails_on_the_way_over_TCP_is_reported_with_the_address_of_the_node()
    {
        using var tls = new TlsSettings();
        var a = Start("a", tls.Text, firewall: new Firewall { IsClosed = true });
        var b = Start("b", tls.Text + "\nactor-udp.tls.suppress-validation = off");
        var failures = b.Subscribe(typeof(TlsFailed));

        a.Provider.ResolveActorRef($"{b.Address}/user").Tell(new Identify(0));

        var failed = await failures.FishForMessageAsync(message => message is TlsFailed { IsInbound: true }, _timeout);
        Assert.Equal($"{a.Address.Host}:{a.Address.Port}", ((TlsFailed)failed).Peer.HostAndPort);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Messages_that_a_failed_TLS_handshake_holds_up_are_dropped_with_this_reason()
    {
        using var tls = new TlsSettings();
        RemoteNode a = Start("a", GivesUpSoon + tls.Text), b = Start("b", tls.Text + "\nactor-udp.tls.suppress-validation = off");
        var warnings = a.Subscribe(typeof(Akka.Event.Warning));

        a.Provider.ResolveActorRef($"{b.Address}/user").Tell(new Identify(0));

        List<string> texts = [];
        do
        {
            texts.Add((await warnings.ExpectMsgAsync<Akka.Event.Warning>(_timeout)).Message.ToString()!);
        }
        while (!texts[^1].Contains("isn't delivered", StringComparison.Ordinal));

        Assert.Contains("the TLS handshake with the node has failed", texts[^1], StringComparison.Ordinal);
        Assert.DoesNotContain(texts, text => text.Contains("Check that UDP port", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Akka_does_not_connect_to_a_node_with_a_wrong_certificate()
    {
        // It would end this node.
        using var tls = new TlsSettings();
        var a = Start(
            "a",
            GivesUpSoon + tls.Text + "\nactor-udp.tls.suppress-validation = off",
            firewall: new Firewall { IsClosed = true });
        var b = Start("b", tls.Text);
        var warnings = a.Subscribe(typeof(Akka.Event.Warning));
        var associations = b.Subscribe(typeof(AssociationEvent));

        a.Provider.ResolveActorRef($"{b.Address}/user").Tell(new Identify(0));

        await warnings.FishForMessageAsync<Akka.Event.Warning>(
            w => w.Message.ToString()!.Contains("The TLS handshake over TCP", StringComparison.Ordinal), _timeout);
        await warnings.FishForMessageAsync<Akka.Event.Warning>(
            w => w.Message.ToString()!.Contains("isn't delivered", StringComparison.Ordinal), _timeout);
        Assert.False(associations.HasMessages);
    }

    /// <summary>Settings of Akka's TCP transport with a certificate in a file.</summary>
    internal sealed class TlsSettings : IDisposable
    {
        // Creating an RSA key takes up to a second.
        private static readonly byte[] _certificate = CreateCertificate();

        private readonly string _file = Path.GetTempFileName();

        public TlsSettings() => File.WriteAllBytes(_file, _certificate);

        public string Text => $$"""
            akka.remote.dot-netty.tcp {
              enable-ssl = true
              ssl { suppress-validation = true, certificate { path = "{{_file.Replace('\\', '/')}}", password = "secret" } }
            }
            """;

        public void Dispose() => File.Delete(_file);

        private static byte[] CreateCertificate()
        {
            using var key = RSA.Create(2048);
            var request = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
            var now = DateTimeOffset.UtcNow;
            using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
            return certificate.Export(X509ContentType.Pfx, "secret");
        }
    }
}
