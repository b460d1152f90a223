using System.Security.Cryptography.X509Certificates;
using ActorUdp.Configuration;

namespace ActorUdp.Security;

/// <summary>The certificate and the authorities of a node with a mode. They change together.</summary>
internal sealed record NodeKeys(NodeCertificate Certificate, TrustedAuthorities Authorities, Issuer Issuer, bool AreSecrets)
{
    public override string ToString() => $"{(AreSecrets ? "" : $"{Certificate}, issued by ")}{Issuer.Name}, and trusts "
        + string.Join(", ", Authorities.Names);
}

/// <summary>
/// Reads the keys of a node with a mode. A change can end connections, so it only counts if it is complete and can't cut this
/// node off at once. One thread at a time may use it.
/// </summary>
internal sealed class KeySource
{
    private readonly UdpSettings _settings;
    private readonly TlsOptions _options;
    private readonly Func<Loaded<NodeCertificate>> _certificate;
    private readonly PeerRules _rules;
    private readonly OwnChain _chain;
    private TrustedAuthorities _authorities = new([]);
    private Loaded<NodeKeys>? _inUse;
    private NodeKeys? _previous;
    private (string Text, NodeKeys Keys)? _secrets;

    public KeySource(UdpSettings settings, TlsOptions options, Func<Loaded<NodeCertificate>> certificate, TimeProvider time)
    {
        (_settings, _options, _certificate) = (settings, options, certificate);
        _rules = new(settings, options, () => _authorities, time);
        _chain = new(_rules, () => _authorities, NoLogger.Instance);
    }

    private string SecretOrigin => _options.Secret?.Origin ?? Line(nameof(UdpSettings.TlsSecretFile));

    /// <summary>Returns the keys to use from now on.</summary>
    /// <exception cref="ConfigurationException">What was read can't be used.</exception>
    public Loaded<NodeKeys> Load()
    {
        (var previous, _previous) = (_previous, null);
        var read = ModeRules.HasSecret(_settings, _options) ? new(ReadSecrets()) : ReadCertificates();
        var keys = _previous = read.Value;
        if (_inUse is { } inUse && keys != inUse.Value)
        {
            // Code returns no half certificate, but may return a new one each time.
            if (_options.Certificate is null ? keys != previous : !keys.Authorities.Equals(previous?.Authorities))
                return inUse;
            if (!keys.Authorities.Keys.Overlaps(inUse.Value.Authorities.Keys))
                throw new ConfigurationException(NoCommonKey(keys));
            if (_chain.Problem is { } problem && inUse.Value.Issuer.RootKey is not null)
                throw new ConfigurationException(problem.TrimEnd('.'));
        }
        _inUse = read;
        return read;
    }

    private string NoCommonKey(NodeKeys keys) =>
        $"{(keys.AreSecrets ? SecretOrigin : Line(nameof(UdpSettings.TlsTrustedCa)))}: the new content is refused, because "
        + "it shares no key with those in use. A rotation has three steps, each on all nodes: "
        + (keys.AreSecrets
            ? "1. add the new secret as the second line; 2. move it to the first line; 3. remove the old one. "
            : "1. add the new authority; 2. replace the certificates; 3. remove the old authority. ")
        + "A restart uses the new content";

    private NodeKeys ReadSecrets()
    {
        string text;
        try
        {
            text = _options.Secret is { } code ? code.Read() ?? "" : PemFile.Read(_settings.TlsSecretFile);
        }
        catch (Exception e)
        {
            var cause = Directory.Exists(_settings.TlsSecretFile) ? "it is a folder. Name a file in it" : e.Message.TrimEnd('.');
            throw new ConfigurationException(Secret.Mask($"{SecretOrigin}: {cause}"));
        }
        if (_secrets?.Text != text)
        {
            (var certificate, _authorities) = Secret.Read(text, SecretOrigin);
            var first = _authorities.Certificates[0];
            _secrets = (text, new(certificate, _authorities, new(Issuer.NameOf(first), Issuer.KeyOf(first.PublicKey)), true));
        }
        return _secrets.Value.Keys;
    }

    private Loaded<NodeKeys> ReadCertificates()
    {
        var certificate = _certificate();
        _authorities = TrustedAuthorities.Load(_settings, _options);
        var path = _settings.TlsCertificatePath;
        RequireWhole(nameof(UdpSettings.TlsTrustedCa), _settings.TlsTrustedCa);
        RequireWhole(
            nameof(UdpSettings.TlsCertificatePath),
            Directory.Exists(path) ? Path.Combine(path, TlsOptions.CertificateFile) : path);
        var (own, warning) = _chain.Complete(certificate);
        using var chain = new X509Chain { ChainPolicy = _rules.ChainPolicy() };
        chain.Build(own.Certificate);
        return new(new(own, _authorities, Issuer.Of(chain), AreSecrets: false), _chain.Problem ?? warning);
    }

    private void RequireWhole(string property, string file)
    {
        if (File.Exists(file) && PemFile.IsDamaged(PemFile.Read(file)))
            throw new ConfigurationException($"{Line(property)}: {Path.GetFileName(file)} is incomplete or damaged");
    }

    private string Line(string property) => SettingKeys.Of(property).LineIn(_settings);
}
