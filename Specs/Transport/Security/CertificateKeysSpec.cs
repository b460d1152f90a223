using ActorUdp.Configuration;
using ActorUdp.Security;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.Transport.Security;

/// <summary>How a node with a secret or a mode reads its keys.</summary>
public sealed class CertificateKeysSpec : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly string _old = Secret.Create(), _new = Secret.Create();

    private UdpSettings WithSecret => new() { TlsSecretFile = _folder["secret"] };

    private UdpSettings WithFolder => new() { TlsCertificatePath = _folder.Path, TlsMode = TlsMode.Require };

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Marks_and_white_space_do_not_matter_and_a_restart_keeps_the_secret_for_resets()
    {
        Write($"\uFEFF\r\n  {_old} \r\n\r\n\uFEFF\t{_new}");

        using TlsContext tls = Load(WithSecret), restarted = Load(WithSecret);

        Assert.Equal((TlsMode.Require, 2, null), (tls.Mode, tls.Authorities.Keys.Count, tls.Expiry));
        Assert.Equal((tls.Keys!.Issuer, tls.ResetSecret), (restarted.Keys!.Issuer, restarted.ResetSecret));
    }

    [Fact]
    public void A_secret_can_be_appended_to_a_file_without_a_line_break() =>
        Assert.Equal(2, Secret.Read($"{Secret.Create()}{Secret.Create()}\n", "file").Item2.Keys.Count);

    [Fact]
    public void An_invalid_file_prevents_the_start_and_later_keeps_the_keys()
    {
        Write(_old);
        using var tls = Load(WithSecret);
        var keys = tls.Keys;
        (string, string)[] files =
        [
            (" \n", "is empty"), ("hunter2", "password"), ($"{_old}\n{_new[..70]}", "entry 2 is incomplete"),
            (_old[..40] + _new[40..], "damaged"), (_old[..^1] + "!", "damaged"), (_old[..^2] + "==", "damaged"),
        ];

        foreach (var (text, cause) in files)
        {
            Write(text);
            Reload(tls);
            Assert.Same(keys, tls.Keys);
            Assert.All([tls.Warning!, Error(WithSecret)], message =>
            {
                Assert.Contains(cause, message, StringComparison.Ordinal);
                Assert.DoesNotMatch($"hunter2|{_old[16..26]}|{_new[16..26]}", message);
            });
        }
    }

    [Fact]
    public void A_change_needs_two_equal_reads_and_a_common_key()
    {
        Write($"{_old}\n{_new}");
        using var tls = Load(WithSecret);

        Write(_old);
        tls.Refresh();
        Assert.Equal(2, tls.Authorities.Keys.Count);
        tls.Refresh();
        var key = Assert.Single(tls.Authorities.Keys);

        Write(_new);
        Reload(tls);
        Assert.Equal([key], tls.Authorities.Keys);
        Assert.Contains("1. add the new secret", tls.Warning, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("tls.secret")]
    [InlineData("tls.secret-file")]
    [InlineData("tls.mode")]
    [InlineData("tls")]
    [InlineData("secret")]
    public void A_secret_in_HOCON_is_an_error_that_does_not_show_it(string key) => Assert.DoesNotContain(
        _old[16..26],
        Assert.Throws<ConfigurationException>(() => UdpSettings.Create($"{key} = \"{_old}\"")).Message,
        StringComparison.Ordinal);

    [Fact]
    public void Contradicting_and_missing_settings_are_errors()
    {
        Write(_old);
        (UdpSettings Settings, string Cause)[] cases =
        [
            (WithSecret with { TlsEnabled = true, TlsMode = TlsMode.Use }, "is weaker"),
            (WithSecret with { TlsAcceptPlain = true }, "contradicts"),
            (WithSecret with { TlsSuppressValidation = true }, "suppress-validation"),
            (WithSecret with { TlsRequireMutualAuthentication = false }, "require-mutual-authentication"),
            (WithSecret with { TlsTrustedCa = "ca.crt" }, "trusted-ca"),
            (new() { TlsMode = TlsMode.Accept }, "needs actor-udp.tls.secret-file"),
            (WithFolder with { TlsCertificatePath = _folder["secret"] }, "never trusts"),
        ];

        Assert.All(cases, one => Assert.Contains(one.Cause, Error(one.Settings), StringComparison.Ordinal));
    }

    [Fact]
    public void A_folder_changes_only_if_it_is_whole_and_trusts_its_own_certificate()
    {
        using CertificateAuthority first = new("root"), second = new("root"), issuer = first.CreateIntermediate("issuer");
        var now = DateTimeOffset.UtcNow;
        using var certificate = issuer.Issue("node", notBefore: now.AddDays(-9), notAfter: now.AddDays(1));
        var both = CertificateAuthority.ExportPem(first.Certificate, second.Certificate);
        Write(CertificateAuthority.ExportPem(certificate, issuer.Certificate), "tls.crt");
        Write(CertificateAuthority.ExportKeyPem(certificate), "tls.key");
        Write("\uFEFF" + both.ReplaceLineEndings(" \r\n\r\n "), "ca.crt");
        using var tls = Load(WithFolder);
        Assert.StartsWith("issuer ", tls.Keys!.Issuer.Name, StringComparison.Ordinal);
        Assert.True(tls.Expiry is { IsNear: true, IsPast: false });

        foreach (var text in (string[])["", both[..^100], CertificateAuthority.ExportPem(second.Certificate)])
        {
            Write(text, "ca.crt");
            Reload(tls);
            Assert.Equal(2, tls.Authorities.Keys.Count);
            Assert.NotNull(tls.Warning);
        }
        Write(CertificateAuthority.ExportPem(first.Certificate), "ca.crt");
        Reload(tls);
        Assert.Equal([tls.Keys.Issuer.RootKey!], tls.Authorities.Keys);
    }

    private static TlsContext Load(UdpSettings settings) => TlsContext.Create(
        settings with { TlsRefreshInterval = TimeSpan.FromHours(1) }, null, NoLogger.Instance, TimeProvider.System)!;

    private static string Error(UdpSettings settings) => Assert.Throws<ConfigurationException>(() => Load(settings)).Message;

    private static void Reload(TlsContext tls)
    {
        tls.Refresh();
        tls.Refresh();
    }

    private void Write(string text, string file = "secret") => File.WriteAllText(_folder[file], text);
}
