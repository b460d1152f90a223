using System.Security.Cryptography.X509Certificates;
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

        using TransportTls tls = Load(WithSecret), restarted = Load(WithSecret);

        Assert.Equal((TlsMode.Require, 2, null), (tls.Node.Mode, tls.Authorities.Keys.Count, tls.Expiry));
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

    // A content lists the secrets, the first one for the node itself. The member uses the old secret, and may accept the new one.
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("o on no n", true, "n", "n", null)]
    [InlineData("o on no n", false, "n", "n", null)]
    [InlineData("no n", true, "n", "n", null)]
    [InlineData("o on n", true, "n", "no", "step 2")]
    [InlineData("o no", false, "o", "no", "step 1")]
    [InlineData("o no n", false, "o", "no", "step 1")]
    [InlineData("o no", true, "n", "no", null)]
    [InlineData("o no n", true, "n", "no", "step 2")]
    [InlineData("o no on", false, "o", "on", null)]
    [InlineData("n no n", true, "n", "no", "step 2")]
    [InlineData("o on n no n", false, "n", "n", null)]
    [InlineData("o no n no n", false, "n", "n", null)]
    [InlineData("o on n on no n", true, "n", "n", null)]
    public void A_key_that_a_member_needs_stays_unless_the_steps_were_taken(
        string contents, bool acceptsNew, string own, string trusted, string? missing)
    {
        string[] files = [.. contents.Split(' ').Select(file => string.Join('\n', file.Select(SecretOf)))];
        Write(files[0]);
        using var tls = Load(WithSecret);
        KeyUser member = new("b:1", IsKnown: true, [KeyOf('o')], [KeyOf(acceptsNew ? 'n' : 'o')]);
        tls.Watch(() => new([member], AreMembers: true), _ => true);

        foreach (var file in files[1..])
        {
            Write(file);
            Reload(tls);
        }

        Assert.Equal(KeyOf(own[0]), tls.Keys!.Issuer.RootKey);
        Assert.Equal(trusted.Select(KeyOf).Order(), tls.Authorities.Keys.Order());
        Assert.Equal(missing is null ? null : KeyProblem.SkippedStep, tls.Problem?.Kind);
        Assert.Matches(missing is null ? "^$" : $"skipped {missing}: .* b:1", tls.Warning ?? "");

        // A member without a connection changes nothing. When it has moved, the file applies as it is.
        var keys = tls.Keys;
        member = new("b:1", IsKnown: false, [], []);
        tls.Refresh();
        Assert.Equal(keys, tls.Keys);
        var last = contents.Split(' ')[^1];
        member = new("b:1", IsKnown: true, [KeyOf(last[0])], []);
        tls.Refresh();
        Assert.Equal((KeyOf(last[0]), last.Length, null), (tls.Keys.Issuer.RootKey, tls.Authorities.Keys.Count, tls.Problem));

        string SecretOf(char name) => name == 'o' ? _old : _new;
        string KeyOf(char name) => Secret.Read(SecretOf(name), "").Item2.Keys.Single();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void A_rotation_of_authorities_names_the_missing_step_and_keeps_the_authority_of_a_member()
    {
        using CertificateAuthority first = new("first"), second = new("second");
        using X509Certificate2 old = first.Issue("node"), next = second.Issue("node");
        WriteFolder(old, first);
        using var tls = Load(WithFolder);
        KeyUser[] members = [new("b:1", IsKnown: true, [tls.Keys!.Issuer.RootKey!], [])];
        tls.Watch(() => new(members, AreMembers: true), _ => true);

        Assert.Contains("step 1 is missing", Change(next, first), StringComparison.Ordinal);
        Assert.Contains("skipped step 1", Change(next, first, second), StringComparison.Ordinal);
        Assert.Equal(old, tls.Certificate);
        Assert.Null(Change(old, first, second));
        Assert.Contains("step 2 is missing", Change(old, second), StringComparison.Ordinal);
        Assert.Contains("skipped step 2", Change(next, second), StringComparison.Ordinal);
        Assert.Equal((next, 2), (tls.Certificate, tls.Authorities.Keys.Count));
        members = [];
        Assert.Null(Change(next, second));
        Assert.Single(tls.Authorities.Keys);

        string? Change(X509Certificate2 certificate, params CertificateAuthority[] trusted)
        {
            WriteFolder(certificate, trusted);
            Reload(tls);
            return tls.Problem?.Text;
        }
    }

    [Theory]
    [InlineData("tls.crt")]
    [InlineData("tls.key")]
    [InlineData("ca.crt")]
    [InlineData("renewed.pfx")]
    public void A_broken_file_is_a_problem_without_a_mode_too(string file)
    {
        using var authority = new CertificateAuthority("root");
        using var certificate = authority.Issue("node");
        WriteFolder(certificate, authority);
        using var tls = Load(new() { TlsEnabled = true, TlsCertificatePath = _folder.Path, TlsTrustedCa = _folder["ca.crt"] });

        Write("", file);
        tls.Refresh();
        Assert.Equal(KeyProblem.Unusable, tls.Problem?.Kind);
        File.Delete(_folder[file]);
        WriteFolder(certificate, authority);
        tls.Refresh();
        Assert.Null(tls.Problem);
    }

    private static TransportTls Load(UdpSettings settings) => TransportTls.Create(
        settings with { TlsRefreshInterval = TimeSpan.FromHours(1) }, null, NoLogger.Instance, TimeProvider.System)!;

    private static string Error(UdpSettings settings) => Assert.Throws<ConfigurationException>(() => Load(settings)).Message;

    private static void Reload(TransportTls tls)
    {
        tls.Refresh();
        tls.Refresh();
    }

    private void WriteFolder(X509Certificate2 certificate, params CertificateAuthority[] trusted)
    {
        Write(CertificateAuthority.ExportPem(certificate), "tls.crt");
        Write(CertificateAuthority.ExportKeyPem(certificate), "tls.key");
        Write(CertificateAuthority.ExportPem([.. trusted.Select(authority => authority.Certificate)]), "ca.crt");
    }

    private void Write(string text, string file = "secret") => File.WriteAllText(_folder[file], text);
}
