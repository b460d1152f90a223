using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Configuration;

namespace ActorUdp.Security;

/// <summary>
/// The authorities that may issue certificates of peers. Equal to another one with the same certificates. Immutable.
/// </summary>
internal sealed class TrustedAuthorities : IEquatable<TrustedAuthorities>
{
    private readonly string _names;
    private readonly string _thumbprints;

    public TrustedAuthorities(X509Certificate2Collection certificates)
    {
        Certificates = certificates;
        Names = [.. certificates.Select(Issuer.NameOf).Distinct()];
        Keys = certificates.Select(certificate => Issuer.KeyOf(certificate.PublicKey)).ToHashSet();
        _names = certificates.Count == 0
            ? "the authorities that the operating system trusts"
            : $"the authorities {string.Join(", ", certificates.Select(Describe))}";
        _thumbprints = string.Join(' ', certificates.Select(certificate => certificate.Thumbprint).Order());
    }

    /// <summary>The authorities; empty: those that the operating system trusts.</summary>
    public X509Certificate2Collection Certificates { get; }

    /// <summary>Their names, as in <see cref="Issuer.NameOf"/>.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>Their public keys, as in <see cref="Issuer.KeyOf"/>.</summary>
    public IReadOnlySet<string> Keys { get; }

    /// <summary>Reads the file <c>trusted-ca</c> and adds the authorities that are set in code.</summary>
    /// <exception cref="ConfigurationException">The file can't be read, or contains no certificate.</exception>
    public static TrustedAuthorities Load(UdpSettings settings, TlsOptions options)
    {
        X509Certificate2Collection certificates = [.. options.TrustedAuthorities];
        if (settings.TlsTrustedCa.Length > 0)
        {
            try
            {
                certificates.AddRange(PemFile.ReadCertificates(settings.TlsTrustedCa));
                if (certificates.Count == options.TrustedAuthorities.Count)
                    throw new CryptographicException("it contains no complete certificate in PEM format");
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
            {
                throw new ConfigurationException(
                    $"{SettingKeys.Of(nameof(UdpSettings.TlsTrustedCa)).LineIn(settings)}: {e.Message}", e);
            }
        }
        return new TrustedAuthorities(certificates);
    }

    public bool Equals(TrustedAuthorities? other) => other?._thumbprints == _thumbprints;

    public override bool Equals(object? obj) => Equals(obj as TrustedAuthorities);

    public override int GetHashCode() => _thumbprints.GetHashCode(StringComparison.Ordinal);

    public override string ToString() => _names;

    // The authority of a secret has its key in its name, and another thumbprint at each node.
    private static string Describe(X509Certificate2 authority) =>
        Issuer.NameOf(authority) is var name && authority.Subject == $"CN={name}" ? name : NodeCertificate.Describe(authority);
}
