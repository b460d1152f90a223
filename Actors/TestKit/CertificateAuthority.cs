using System.Security.Cryptography.X509Certificates;
using ActorUdp.Security;

namespace ActorUdp.TestKit;

/// <summary>
/// A small certificate authority for specs, and to try out TLS. Its keys are ECDSA P-256, and stay in memory unless they are
/// exported. Don't use it in production: its key is not protected, and it can't revoke certificates. Thread-safe.
/// </summary>
public sealed class CertificateAuthority : IDisposable
{
    private readonly LocalAuthority _authority;

    /// <summary>Creates an authority with a self-signed certificate.</summary>
    /// <param name="name">Its common name.</param>
    /// <param name="notBefore">When its certificate becomes valid; null: an hour ago.</param>
    /// <param name="notAfter">When its certificate expires; null: in ten years.</param>
    public CertificateAuthority(string name, DateTimeOffset? notBefore = null, DateTimeOffset? notAfter = null) =>
        _authority = new(name, notBefore, notAfter);

    /// <summary>Continues an authority whose certificate and private key were exported.</summary>
    /// <param name="certificate">Its certificate, with an ECDSA key. The authority disposes it.</param>
    public CertificateAuthority(X509Certificate2 certificate) => _authority = new(certificate);

    /// <summary>
    /// The authority's certificate, with its private key. Nodes trust it if <c>actor-udp.tls.trusted-ca</c> names a file that
    /// contains it.
    /// </summary>
    public X509Certificate2 Certificate => _authority.Certificate;

    /// <summary>Issues a certificate for a node, with a new private key that can be exported. The caller disposes it.</summary>
    /// <param name="name">Its common name.</param>
    /// <param name="hosts">Its host names and IP addresses; null: the common name.</param>
    /// <param name="notBefore">When it becomes valid; null: an hour ago.</param>
    /// <param name="notAfter">When it expires; null: in a year.</param>
    public X509Certificate2 Issue(
        string name, IEnumerable<string>? hosts = null, DateTimeOffset? notBefore = null, DateTimeOffset? notAfter = null) =>
        _authority.Issue(name, hosts, notBefore, notAfter);

    /// <summary>
    /// Creates an authority whose certificate this one has issued. Nodes send it along with their own certificate.
    /// </summary>
    /// <param name="name">Its common name.</param>
    public CertificateAuthority CreateIntermediate(string name) => new(_authority.CreateIntermediate(name).Certificate);

    /// <summary>
    /// Writes certificates one after the other as PEM, without keys: the content of <c>tls.crt</c> and <c>ca.crt</c>.
    /// </summary>
    public static string ExportPem(params ReadOnlySpan<X509Certificate2> certificates) => LocalAuthority.ExportPem(certificates);

    /// <summary>Writes the private key of a certificate as PEM, without a password: the content of <c>tls.key</c>.</summary>
    public static string ExportKeyPem(X509Certificate2 certificate) => LocalAuthority.ExportKeyPem(certificate);

    /// <summary>Writes a certificate with its private key as PKCS#12, the content of a .pfx file.</summary>
    /// <param name="certificate">The certificate.</param>
    /// <param name="password">Encrypts the key.</param>
    public static byte[] ExportPkcs12(X509Certificate2 certificate, string password)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        return certificate.ExportPkcs12(Pkcs12ExportPbeParameters.Pbes2Aes256Sha256, password);
    }

    /// <summary>Releases the certificate and its private key.</summary>
    public void Dispose() => _authority.Dispose();
}
