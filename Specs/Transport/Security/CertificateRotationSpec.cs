using System.Security.Cryptography.X509Certificates;
using ActorUdp.Configuration;
using ActorUdp.Security;
using ActorUdp.TestKit;
using ActorUdp.TestKit.Time;

namespace ActorUdp.Specs.Transport.Security;

/// <summary>Certificates in files that change while a node runs.</summary>
public sealed class CertificateRotationSpec : IDisposable
{
    private static readonly TimeSpan _interval = TimeSpan.FromSeconds(10);

    private readonly TempFolder _folder = new();
    private readonly SimulatedClock _clock = new();
    private readonly RecordedLog _log = new();
    private readonly CertificateAuthority _authority;
    private readonly X509Certificate2 _first;
    private readonly DateTimeOffset _now;

    public CertificateRotationSpec()
    {
        _now = _clock.GetUtcNow();
        _authority = new CertificateAuthority("Old CA", _now.AddDays(-9), _now.AddYears(9));
        _first = Issue(_now.AddDays(-2));
        Write("tls", _first);
        File.WriteAllText(_folder["ca.crt"], CertificateAuthority.ExportPem(_authority.Certificate));
    }

    public void Dispose()
    {
        _folder.Dispose();
        _authority.Dispose();
    }

    [Fact]
    public void A_new_certificate_is_used_after_the_interval()
    {
        using var node = Create();
        var second = Issue(_now.AddDays(-1));
        Write("tls", second);

        Assert.Equal(_first.Thumbprint, node.Certificate.Thumbprint);
        Pass(_interval);

        Assert.Equal(second.Thumbprint, node.Certificate.Thumbprint);
        var line = Assert.Single(_log.Lines);
        var expected =
            $"Info: TLS now uses the certificate CN=node (thumbprint {second.Thumbprint[..8]}…) from tls.crt, valid until";
        Assert.StartsWith(expected, line, StringComparison.Ordinal);
    }

    [Fact]
    public void Files_that_are_half_written_don_t_interrupt_the_node()
    {
        using var node = Create();
        var second = Issue(_now.AddDays(-1));
        var text = CertificateAuthority.ExportPem(second);
        File.WriteAllText(_folder["tls.crt"], "");
        Pass(_interval);
        File.WriteAllText(_folder["tls.crt"], text[..(text.Length / 2)]);
        Pass(_interval);
        Pass(_interval);
        File.WriteAllText(_folder["tls.crt"], text);
        Pass(_interval);

        Assert.Equal(_first.Thumbprint, node.Certificate.Thumbprint);
        Write("tls", second);
        Pass(_interval);

        Assert.Equal(second.Thumbprint, node.Certificate.Thumbprint);
        Assert.Collection(
            _log.Lines,
            line => Assert.Contains("no usable certificate: tls.crt: ", line, StringComparison.Ordinal),
            line => Assert.Contains("tls.crt: it contains no complete certificate", line, StringComparison.Ordinal),
            line => Assert.Contains("tls.crt: the private key in tls.key doesn't fit", line, StringComparison.Ordinal),
            line => Assert.StartsWith("Info: TLS now uses", line, StringComparison.Ordinal));
        var still = $"TLS still uses the certificate CN=node (thumbprint {_first.Thumbprint[..8]}…)";
        Assert.All(_log.Lines.Take(3), line => Assert.Contains(still, line, StringComparison.Ordinal));
    }

    [Fact]
    public void An_expired_certificate_doesn_t_replace_a_valid_one()
    {
        using var node = Create();
        Write("tls", Issue(_now.AddDays(-1), _now.AddHours(-1)));
        Pass(_interval);

        Assert.Equal(_first.Thumbprint, node.Certificate.Thumbprint);
        Assert.Contains("it expired on 1999-12-31 23:00:00Z", Assert.Single(_log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void A_certificate_is_used_as_soon_as_it_is_valid()
    {
        using var node = Create();
        var second = Issue(_now.AddMinutes(1));
        Write("tls", second);
        Pass(_interval);

        Assert.Equal(_first.Thumbprint, node.Certificate.Thumbprint);
        Assert.Contains("it is not valid before 2000-01-01 00:01:00Z", Assert.Single(_log.Lines), StringComparison.Ordinal);
        Pass(TimeSpan.FromMinutes(1));

        Assert.Equal(second.Thumbprint, node.Certificate.Thumbprint);
    }

    [Fact]
    public void Of_several_valid_certificates_the_one_that_was_issued_last_is_used()
    {
        var second = Issue(_now.AddDays(-1));
        Write("a", second);
        Write("b", Issue(_now.AddDays(1)));
        Write("c", Issue(_now.AddHours(-9), _now.AddHours(-8)));
        using var node = Create();

        Assert.Equal(second.Thumbprint, node.Certificate.Thumbprint);
        Assert.Empty(_log.Lines);
    }

    [Fact]
    public void A_folder_that_disappears_doesn_t_interrupt_the_node()
    {
        using var node = Create();
        var moved = _folder.Path + "-moved";
        Directory.Move(_folder.Path, moved);
        Pass(_interval);
        Directory.Move(moved, _folder.Path);

        Assert.Equal(_first.Thumbprint, node.Certificate.Thumbprint);
        Assert.Equal(2, _log.Lines.Count);
        Assert.All(_log.Lines, line => Assert.StartsWith("Warning: actor-udp.tls.", line, StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_authority_is_replaced_while_nodes_connect()
    {
        using var next = new CertificateAuthority("New CA", _now.AddDays(-9), _now.AddYears(9));
        using var node = Create();
        var certificate = next.Issue("moved", notBefore: _now.AddDays(-1));
        using var moved = SpecNode.Create(certificate, _authority.Certificate, time: _clock);

        Assert.False(await Connects(node, moved));
        File.WriteAllText(_folder["ca.crt"], CertificateAuthority.ExportPem(_authority.Certificate, next.Certificate));
        Pass(_interval);

        Assert.True(await Connects(node, moved));
        Assert.True(await Connects(node, node));
        File.WriteAllText(_folder["ca.crt"], "half");
        Pass(_interval);

        Assert.True(await Connects(node, moved));
        File.WriteAllText(_folder["ca.crt"], CertificateAuthority.ExportPem(next.Certificate));
        Pass(_interval);

        Assert.True(await Connects(node, moved));
        Assert.False(await Connects(node, node));
    }

    private static async Task<bool> Connects(TransportTls dialer, TransportTls listener)
    {
        using var pair = new ExchangePair(dialer, listener);
        await pair.Exchange();
        return pair.Dialer.Message is not null;
    }

    private TransportTls Create()
    {
        var settings = new UdpSettings
        {
            TlsEnabled = true,
            TlsCertificatePath = _folder.Path,
            TlsTrustedCa = _folder["ca.crt"],
            TlsRefreshInterval = _interval,
        };
        return TransportTls.Create(settings, null, _log, _clock)!;
    }

    private X509Certificate2 Issue(DateTimeOffset notBefore, DateTimeOffset? notAfter = null) =>
        _authority.Issue("node", notBefore: notBefore, notAfter: notAfter ?? _now.AddYears(1));

    private void Write(string name, X509Certificate2 certificate)
    {
        File.WriteAllText(_folder[$"{name}.crt"], CertificateAuthority.ExportPem(certificate));
        File.WriteAllText(_folder[$"{name}.key"], CertificateAuthority.ExportKeyPem(certificate));
    }

    private void Pass(TimeSpan time)
    {
        _clock.MoveTo(_clock.Now + (long)time.TotalNanoseconds);
        while (_clock.FireNext())
        {
        }
    }
}
