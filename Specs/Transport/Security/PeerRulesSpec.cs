using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Configuration;
using ActorUdp.Security;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.Transport.Security;

/// <summary>Each reason to refuse a certificate, at the end that dials and at the one that listens.</summary>
public sealed class PeerRulesSpec
{
    private static readonly DateTimeOffset _now = DateTimeOffset.UtcNow;
    private static readonly CertificateAuthority _authority = new("Spec CA");

    public static TheoryData<bool> Ends => [true, false];

    [Theory]
    [MemberData(nameof(Ends))]
    public async Task An_expired_certificate_is_refused(bool byDialer) => await Refuses(
        byDialer,
        _authority.Issue("peer", notAfter: _now.AddYears(1)),
        SecureExchangeProblem.Expired,
        [$"it expired on {_now.AddYears(1):yyyy-MM-dd}", "Renew it there"],
        time: new LaterTime(TimeSpan.FromDays(500)));

    [Theory]
    [MemberData(nameof(Ends))]
    public async Task A_certificate_that_is_not_valid_yet_is_refused(bool byDialer) => await Refuses(
        byDialer,
        _authority.Issue("peer", notBefore: _now.AddMinutes(-30)),
        SecureExchangeProblem.NotYetValid,
        ["it is not valid before", "Check the clocks"],
        time: new LaterTime(TimeSpan.FromMinutes(-45)));

    [Theory]
    [MemberData(nameof(Ends))]
    public async Task A_certificate_of_another_authority_is_refused(bool byDialer)
    {
        using CertificateAuthority other = new("Other CA");
        string[] texts = ["issued by CN=Other CA", "CN=Spec CA", "actor-udp.tls.trusted-ca"];
        await Refuses(byDialer, other.Issue("peer"), SecureExchangeProblem.Untrusted, texts);
    }

    [Theory]
    [MemberData(nameof(Ends))]
    public async Task A_certificate_that_only_pretends_to_be_of_the_authority_is_refused(bool byDialer)
    {
        using CertificateAuthority other = new("Spec CA");
        await Refuses(byDialer, other.Issue("peer"), SecureExchangeProblem.Untrusted, []);
    }

    [Theory]
    [MemberData(nameof(Ends))]
    public async Task A_certificate_with_another_name_is_refused(bool byDialer) => await Refuses(
        byDialer,
        _authority.Issue("peer", ["peer.example", "10.0.0.9"]),
        SecureExchangeProblem.WrongName,
        ["it is for peer, peer.example, 10.0.0.9", "allows only node-x, 10.0.0.8", "actor-udp.tls.peer-names"],
        new UdpSettings { TlsPeerNames = ["node-x", "10.0.0.8"] });

    [Fact]
    public async Task A_certificate_for_another_use_is_refused()
    {
        using var peer = IssueForServers();
        await Refuses(
            byDialer: false,
            peer,
            SecureExchangeProblem.Refused,
            ["NotValidForUsage", "client and server authentication"],
            peerSettings: new UdpSettings { TlsRequireMutualAuthentication = false });
    }

    [Theory]
    [MemberData(nameof(Ends))]
    public async Task Code_can_refuse_a_certificate(bool byDialer) => await Refuses(
        byDialer,
        _authority.Issue("peer"),
        SecureExchangeProblem.Refused,
        ["TlsOptions.Validator refuses it"],
        validator: (certificate, _, _, _) => certificate.Subject != "CN=peer");

    [Theory]
    [MemberData(nameof(Ends))]
    public async Task A_validator_that_throws_refuses_the_certificate(bool byDialer) => await Refuses(
        byDialer, _authority.Issue("peer"), SecureExchangeProblem.Refused, ["TlsOptions.Validator has failed", "no database"],
        validator: (_, _, _, _) => throw new InvalidOperationException("no database"));

    [Theory]
    [InlineData("node-b.example", null)]
    [InlineData("other.example", SecureExchangeProblem.WrongName)]
    public async Task The_host_name_that_is_checked_is_the_dialed_one(string name, SecureExchangeProblem? problem)
    {
        UdpSettings checksHost = new() { TlsValidateCertificateHostname = true };
        using var dialer = SpecNode.Create(_authority.Issue("a"), _authority.Certificate, checksHost);
        using var listener = SpecNode.Create(_authority.Issue("b", [name]), _authority.Certificate, checksHost);
        using var pair = new ExchangePair(dialer, listener);

        await pair.Exchange();

        Assert.Equal(problem, pair.Dialer.Failure?.Problem);
        Assert.Equal(problem is null, pair.Dialer.Message is not null);
    }

    [Theory]
    [InlineData("PEER")]
    [InlineData("a.peer.example")]
    [InlineData("10.0.0.9")]
    [InlineData("::9")]
    [InlineData("orders service")]
    public async Task One_of_the_required_names_is_enough(string name)
    {
        var peer = _authority.Issue(name == "orders service" ? name : "peer", ["*.peer.example", "10.0.0.9", "::9"]);
        using var dialer = SpecNode.Create(_authority.Issue("a"), _authority.Certificate, new() { TlsPeerNames = ["x", name] });
        using var listener = SpecNode.Create(peer, _authority.Certificate, new() { TlsPeerNames = ["a"] });
        using var pair = new ExchangePair(dialer, listener);

        await pair.Exchange();

        Assert.Null(pair.Dialer.Failure);
        Assert.NotNull(pair.Dialer.Message);
    }

    [Fact]
    public async Task Without_validation_any_certificate_is_accepted()
    {
        using CertificateAuthority other = new("Other CA");
        using var dialer = SpecNode.Create(_authority.Issue("a"), _authority.Certificate, new() { TlsSuppressValidation = true });
        using var listener = SpecNode.Create(other.Issue("b"), _authority.Certificate);
        using var pair = new ExchangePair(dialer, listener);

        await pair.Exchange();

        Assert.NotNull(pair.Dialer.Message);
    }

    // One end has the peer's certificate and accepts everything that is valid. The other one refuses that certificate.
    private async Task Refuses(
        bool byDialer,
        X509Certificate2 certificate,
        SecureExchangeProblem problem,
        string[] texts,
        UdpSettings? settings = null,
        TlsValidator? validator = null,
        TimeProvider? time = null,
        UdpSettings? peerSettings = null)
    {
        var own = _authority.Issue("strict", notBefore: _now.AddDays(-1), notAfter: _now.AddYears(5));
        using var strict = SpecNode.Create(own, _authority.Certificate, settings, validator, time);
        using var peer = SpecNode.Create(certificate, _authority.Certificate, peerSettings);
        using var pair = byDialer ? new ExchangePair(strict, peer) : new ExchangePair(peer, strict);

        (var dialer, var listener) = await pair.Fail();

        (var here, var there) = byDialer ? (dialer, listener) : (listener, dialer);
        Assert.Equal((problem, SecureExchangeProblem.RejectedByPeer), (here.Problem, there.Problem));
        Assert.All([.. texts, certificate.Subject, certificate.Thumbprint[..8], byDialer ? "node-b.example" : "10.0.0.1"],
            text => Assert.Contains(text, here.Text, StringComparison.Ordinal));
        Assert.Contains(here.TextForPeer, there.Text, StringComparison.Ordinal);
        Assert.Contains(certificate.Thumbprint[..8], there.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("peer", here.TextForPeer, StringComparison.Ordinal);
    }

    private X509Certificate2 IssueForServers()
    {
        const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=peer", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(ServerAuthentication)], critical: false));
        using var certificate = request.Create(_authority.Certificate, _now, _now.AddDays(1), [1]);
        return certificate.CopyWithPrivateKey(key);
    }
}
