using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using ActorUdp.Security;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.Remote.Security;

/// <summary>A node completes and checks the chain of its own certificate.</summary>
public sealed class OwnChainSpec : TlsNodesSpec
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_missing_intermediate_certificate_is_downloaded_once()
    {
        using var issuer = Root.CreateIntermediate("issuer");
        using var web = Listen();
        var certificate = Issue(issuer, web);
        var served = Task.Run(() => Serve(web, issuer.Certificate.RawData));

        using var tls = Load("", Hosted(new() { Certificate = () => certificate, TrustedAuthorities = [Root.Certificate] }));
        tls.Refresh();

        Assert.Equal([issuer.Certificate], SentBy(tls));
        await served;
        Assert.False(web.Pending());
        Assert.Empty(Warnings);
        using var store = new X509Store(StoreName.CertificateAuthority, StoreLocation.CurrentUser, OpenFlags.ReadOnly);
        Assert.True(OperatingSystem.IsWindows() || !store.Certificates.Contains(issuer.Certificate));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_starts_while_the_server_is_silent_and_tries_again()
    {
        using var issuer = Root.CreateIntermediate("issuer");
        using var web = Listen();

        using var tls = Load("", Hosted(TlsOptions.FromFolder(Folder(Root.Certificate, Issue(issuer, web)))));

        Assert.Contains("issued by CN=issuer", Assert.Single(Warnings), StringComparison.Ordinal);
        do
            await UntilGivenUp(web);
        while (web.Pending());
        var served = Task.Run(() => Serve(web, issuer.Certificate.RawData));
        tls.Refresh();
        Assert.Equal([issuer.Certificate], SentBy(tls));
        await served;
    }

    [Fact]
    public void Nothing_is_downloaded_for_a_complete_chain_or_for_a_peer()
    {
        using var issuer = Root.CreateIntermediate("issuer");
        using var web = Listen();

        using var tls = Load("", Hosted(TlsOptions.FromFolder(Folder(Root.Certificate, Issue(Root, web)))));
        using var chain = new X509Chain { ChainPolicy = tls.Rules.ChainPolicy() };

        Assert.False(chain.Build(Issue(issuer, web)));
        Assert.False(web.Pending());
    }

    [Fact]
    public void A_missing_root_is_logged_once_with_the_names_of_the_certificate()
    {
        using var issuer = Root.CreateIntermediate("issuer");

        using var tls = Load("", Hosted(TlsOptions.FromFolder(Folder(issuer.Certificate, Issue(issuer, null)))));
        tls.Refresh();

        Assert.Matches("shop.example.*CN=issuer.*isn't a root.*CN=root.*ca.crt", Assert.Single(Warnings));
    }

    [Fact]
    public void The_chain_is_checked_again_when_the_authorities_change()
    {
        using var another = new CertificateAuthority("another");
        var folder = Folder(Root.Certificate, Root.Issue("node"));
        using var tls = Load("", Hosted(TlsOptions.FromFolder(folder)));
        Assert.Empty(Warnings);

        File.WriteAllText($"{folder}/ca.crt", CertificateAuthority.ExportPem(another.Certificate));
        tls.Refresh();

        Assert.Matches("issued by CN=root.*CN=another", Assert.Single(Warnings));
    }

    private static IEnumerable<X509Certificate2> SentBy(TransportTls tls) =>
        tls.ServerOptions((_, _, _, _) => false).ServerCertificateContext!.IntermediateCertificates;

    private static TcpListener Listen()
    {
        var web = new TcpListener(IPAddress.Loopback, 0);
        web.Start();
        return web;
    }

    /// <summary>A download can outlast the call that has waited for it. The next one must not meet its connection.</summary>
    private static async Task UntilGivenUp(TcpListener web)
    {
        using var client = await web.AcceptTcpClientAsync();

        // The end may be a reset.
        await client.GetStream().CopyToAsync(Stream.Null).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static async Task Serve(TcpListener web, byte[] content)
    {
        using var client = await web.AcceptTcpClientAsync();
        using var request = new StreamReader(client.GetStream());
        while (await request.ReadLineAsync() is { Length: > 0 })
        {
        }
        var head = Encoding.ASCII.GetBytes($"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: {content.Length}\r\n\r\n");
        await client.GetStream().WriteAsync((byte[])[.. head, .. content]);
    }

    /// <summary>A certificate without a subject. It names the server that has the certificate of its authority.</summary>
    private static X509Certificate2 Issue(CertificateAuthority issuer, TcpListener? web)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("shop.example");
        request.CertificateExtensions.Add(names.Build(critical: true));
        if (web is not null)
            request.CertificateExtensions.Add(new X509AuthorityInformationAccessExtension(null, [$"http://{web.LocalEndpoint}"]));
        var now = DateTimeOffset.UtcNow;
        using var certificate = request.Create(issuer.Certificate, now.AddMinutes(-1), now.AddDays(1), [1]);
        return certificate.CopyWithPrivateKey(key);
    }
}
