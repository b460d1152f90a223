using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Configuration;

namespace ActorUdp.Security;

/// <summary>
/// Decides about the certificate of a peer in place of the rules of section <c>actor-udp.tls</c>. Called on threads of the thread
/// pool, by both ends.
/// </summary>
/// <param name="certificate">The certificate of the peer.</param>
/// <param name="chain">Its chain to a trusted authority, with the reasons if there is none.</param>
/// <param name="peer">The address that was dialed, or the address that dials.</param>
/// <param name="errors">
/// What those rules say. <see cref="SslPolicyErrors.RemoteCertificateNameMismatch"/> concerns the dialed host, so only dialers
/// get it.
/// </param>
/// <returns>Whether the peer may connect.</returns>
public delegate bool TlsValidator(X509Certificate2 certificate, X509Chain chain, string peer, SslPolicyErrors errors);

/// <summary>
/// What code can set about TLS on top of section <c>actor-udp.tls</c>. Pass it to an actor system as <see cref="TlsSetup"/>.
/// Immutable.
/// </summary>
public sealed record TlsOptions
{
    internal const string AuthoritiesFile = "ca.crt";
    internal const string CertificateFile = "tls.crt";
    internal const string KeyFile = "tls.key";

    /// <summary>
    /// Returns this node's certificate, with its private key; null: that of the configuration. Called at the start and every
    /// <c>actor-udp.tls.refresh-interval</c>, on a thread of the thread pool. The certificate must stay undisposed while the node
    /// runs.
    /// </summary>
    public Func<X509Certificate2>? Certificate { get; init; }

    /// <summary>Authorities that may issue certificates of peers, besides those in the file <c>trusted-ca</c>.</summary>
    public IReadOnlyList<X509Certificate2> TrustedAuthorities { get; init; } = [];

    /// <summary>
    /// A peer's certificate must have one of these names or of those in <c>peer-names</c>. Both empty: any name.
    /// </summary>
    public IReadOnlyList<string> PeerNames { get; init; } = [];

    /// <summary>Decides about the certificates of peers; null: the rules of the configuration.</summary>
    public TlsValidator? Validator { get; init; }

    /// <summary>A folder that replaces the files of the configuration; null: they are used.</summary>
    internal string? Folder { get; init; }

    /// <summary>Returns secrets, and says where they come from; null: there are none in code.</summary>
    internal (Func<string?> Read, string Origin)? Secret { get; init; }

    /// <summary>Loads the certificate of a node with a mode from Akka's settings; null: it isn't there.</summary>
    internal Func<Loaded<NodeCertificate>>? Source { get; init; }

    /// <summary>What is shared with Akka's TCP transport; null if nothing.</summary>
    internal SharedTls? Shared { get; init; }

    /// <summary>Whether this provides a certificate, so that the configuration needs none.</summary>
    internal bool HasCertificate => Certificate is not null || Folder is not null;

    /// <summary>
    /// Uses the files of a folder: the certificate <c>tls.crt</c> of this node with its private key <c>tls.key</c>, and the
    /// authorities <c>ca.crt</c> that may issue certificates of peers. Kubernetes mounts secrets like this. The files are read
    /// again every <c>actor-udp.tls.refresh-interval</c>, so that certificates and authorities can be replaced without a
    /// restart. If <c>actor-udp.tls.trusted-ca</c> is set, that file replaces <c>ca.crt</c>.
    /// </summary>
    /// <param name="path">The folder.</param>
    public static TlsOptions FromFolder(string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        return File.Exists(Path.Combine(path, CertificateFile))
            ? new() { Folder = path }
            : throw new ArgumentException(
                $"{path} contains no {CertificateFile}. Use the folder of one node, with {CertificateFile}, "
                    + $"{KeyFile} and {AuthoritiesFile}.",
                nameof(path));
    }

    /// <summary>
    /// Uses a secret from code, for example from a key vault, in place of <c>actor-udp.tls.secret-file</c>. It turns TLS on, and
    /// doesn't change addresses.
    /// </summary>
    /// <param name="read">
    /// Returns the content that the file would have. Called at the start and every <c>actor-udp.tls.refresh-interval</c>. The
    /// node doesn't start if it returns null.
    /// </param>
    public static TlsOptions FromSecret(Func<string?> read)
    {
        ArgumentNullException.ThrowIfNull(read);
        return new() { Secret = (read, "TlsOptions.FromSecret") };
    }

    /// <summary>Adds the files of the folder to settings.</summary>
    internal UdpSettings Apply(UdpSettings settings) => Folder is null ? settings : settings with
    {
        TlsCertificatePath = Folder,
        TlsUseThumbprintOverFile = false,
        TlsTrustedCa = settings.TlsTrustedCa.Length > 0 ? settings.TlsTrustedCa : Path.Combine(Folder, AuthoritiesFile),
    };
}
