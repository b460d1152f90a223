using System.Security.Cryptography.X509Certificates;
using ActorUdp.Configuration;

namespace ActorUdp.Security;

/// <summary>The certificate and the authorities of a node with a mode. They change together.</summary>
internal sealed record NodeKeys(NodeCertificate Certificate, TrustedAuthorities Authorities, Issuer Issuer, bool AreSecrets)
{
    /// <summary>Keys whose certificate some members may still refuse. Only repeated handshakes try it. Usually null.</summary>
    public NodeKeys? Next { get; init; }

    public override string ToString() => $"{(AreSecrets ? "" : $"{Certificate}, issued by ")}{Issuer.Name}, and trusts "
        + string.Join(", ", Authorities.Names);
}

/// <summary>
/// Reads the keys of a node with a mode. A change can end connections, so it only counts if it is complete and valid. The
/// <see cref="KeyRotation"/> then decides when it applies. One thread at a time may use it.
/// </summary>
internal sealed class KeySource
{
    private readonly UdpSettings _settings;
    private readonly TlsOptions _options;
    private readonly Func<Loaded<NodeCertificate>> _certificate;
    private readonly PeerRules _rules;
    private readonly OwnChain _chain;
    private readonly TimeProvider _time;
    private TrustedAuthorities _authorities = new([]);
    private KeyRotation? _rotation;
    private Loaded<NodeKeys> _valid;
    private Exception? _refusal;
    private NodeKeys? _previous;
    private (string Text, NodeKeys Keys)? _secrets;

    public KeySource(UdpSettings settings, TlsOptions options, Func<Loaded<NodeCertificate>> certificate, TimeProvider time)
    {
        (_settings, _options, _certificate, _time) = (settings, options, certificate, time);
        _rules = new(settings, options, () => _authorities, time, new(NoLogger.Instance, time));
        _chain = new(_rules, () => _authorities, NoLogger.Instance);
    }

    /// <summary>Returns the other nodes. Set when the transport starts.</summary>
    public Func<KeyUsers> Users { get; set; } = () => KeyUsers.None;

    private string SecretOrigin => _options.Secret?.Origin ?? Line(nameof(UdpSettings.TlsSecretFile));

    /// <summary>Returns the keys to use from now on.</summary>
    /// <exception cref="ConfigurationException">What was read can't be used.</exception>
    public Loaded<NodeKeys> Load()
    {
        try
        {
            Read();
        }
        catch (Exception e)
        {
            _refusal = e;
            throw;
        }
        var rotation = _rotation ??= new(_valid.Value);
        rotation.Settle(Users(), _time.GetUtcNow());
        return rotation.MissingStep is { } step
            ? new(rotation.InUse, step) { Problem = KeyProblem.SkippedStep }
            : _valid with { Value = rotation.InUse };
    }

    private void Read()
    {
        (var previous, _previous) = (_previous, null);
        var read = ModeRules.HasSecret(_settings, _options) ? new(ReadSecrets()) : ReadCertificates();
        var keys = _previous = read.Value;
        if (_rotation is { InUse: var inUse } && keys != _valid.Value)
        {
            // Code returns no half certificate, but may return a new one each time.
            if (_options.Certificate is null ? keys != previous : !keys.Authorities.Equals(previous?.Authorities))
            {
                // A problem lasts until a content is accepted.
                if (_refusal is not null)
                    throw new ConfigurationException(_refusal.Message);
                return;
            }
            if (!keys.Authorities.Keys.Overlaps(inUse.Authorities.Keys))
                throw new ConfigurationException(NoCommonKey(keys));
            if (_chain.Problem is { } problem && inUse.Issuer.RootKey is not null)
                throw new ConfigurationException(problem.TrimEnd('.') + MissingStep(keys, inUse));
            _rotation.Change(keys);
        }
        (_valid, _refusal) = (read, null);
    }

    /// <summary>Why a node doesn't trust its own certificate, if a rotation explains it.</summary>
    private static string MissingStep(NodeKeys read, NodeKeys inUse) =>
        read.Issuer.RootKey is not null ? ""
        : read.Authorities.Keys.Contains(inUse.Issuer.RootKey!)
            ? ". If you replace the authority, step 1 is missing: add the new authority to the trusted ones, on all nodes"
            : ". If you replace the authority, step 2 is missing: replace the certificates before you remove the old authority";

    private string NoCommonKey(NodeKeys keys) =>
        $"{(keys.AreSecrets ? SecretOrigin : Line(nameof(UdpSettings.TlsTrustedCa)))}: the new content is refused, because "
        + "it shares no key with those in use. Step 1 is missing. A rotation has three steps, each on all nodes: "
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

            // The exception for a file contains its path, which may be the secret itself by mistake.
            throw new ConfigurationException(SecretText.Mask($"{SecretOrigin}: {cause}"), _options.Secret is null ? null : e);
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
        return new(new(own, _authorities, Issuer.Of(chain), AreSecrets: false), _chain.Problem ?? warning)
        {
            Problem = certificate.Problem,
        };
    }

    private void RequireWhole(string property, string file)
    {
        if (File.Exists(file) && PemFile.IsDamaged(PemFile.Read(file)))
            throw new ConfigurationException($"{Line(property)}: {Path.GetFileName(file)} is incomplete or damaged");
    }

    private string Line(string property) => SettingKeys.Of(property).LineIn(_settings);
}
