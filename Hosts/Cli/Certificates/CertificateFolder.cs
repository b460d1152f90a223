using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Cli.Console;
using ActorUdp.Security;

namespace ActorUdp.Cli.Certificates;

/// <summary>A small certificate authority in files, with a <see cref="NodeFolder"/> for each node.</summary>
internal sealed class CertificateFolder(string path)
{
    private const string KeyFile = "ca.key";

    private readonly string _authorities = Path.Combine(path, NodeFolder.AuthoritiesFile);
    private readonly string _key = Path.Combine(path, KeyFile);

    /// <summary>The nodes that have a certificate.</summary>
    public NodeFolder[] Nodes => Directory.Exists(path)
        ? [.. Directory.EnumerateDirectories(path).Where(NodeFolder.Exists).Order(StringComparer.Ordinal).Select(folder =>
            new NodeFolder(folder))]
        : [];

    /// <summary>Issues new certificates, and updates the trusted authorities of all nodes.</summary>
    /// <param name="names">The nodes that get a certificate.</param>
    /// <param name="hosts">
    /// Their host names and IP addresses. Empty: those of the previous certificate, or of this machine if there is none.
    /// </param>
    /// <param name="replacesAuthority">
    /// Whether to create a new authority. The old one issues the certificates of this run, because nodes that run don't trust
    /// the new one yet.
    /// </param>
    public IssuedCertificates Issue(IReadOnlyList<string> names, IReadOnlyList<string> hosts, bool replacesAuthority)
    {
        Directory.CreateDirectory(path);
        var before = Nodes;
        var known = ReadAuthorities();
        using var old = known.Count == 0 ? null : new LocalAuthority(WithKey(known));
        using var created = old is null || replacesAuthority
            ? new LocalAuthority($"ActorUdp CA of {DateTime.UtcNow:yyyy-MM-dd HH:mm:ss}")
            : null;
        var issuer = (old ?? created)!;

        // Nodes trust an authority for as long as a certificate of it may be in use.
        X509Certificate2[] inUse = [.. before.Select(node => node.Read()!)];
        X509Certificate2[] trusted =
        [
            (created ?? issuer).Certificate,
            .. known.Where(authority =>
                authority.Equals(issuer.Certificate) ? created is not null : inUse.Any(node => IsIssuedBy(node, authority))),
        ];
        var pem = LocalAuthority.ExportPem(trusted);
        SecretFile.Write(_authorities, pem);
        if (created is not null)
            SecretFile.Write(_key, LocalAuthority.ExportKeyPem(created.Certificate), isSecret: true);

        // Writes all authorities before the certificates, because a node must trust a certificate before another one uses it.
        NodeFolder[] issued = [.. names.Select(name => new NodeFolder(Path.Combine(path, name)))];
        foreach (var node in before.Concat(issued))
            node.WriteAuthorities(pem);
        return new IssuedCertificates(
            [.. trusted.Select(authority => authority.GetNameInfo(X509NameType.SimpleName, forIssuer: false))],
            issuer.Certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false),
            created is not null,
            [.. issued.Select(node => Issue(issuer, node, hosts))]);
    }

    private static IssuedCertificate Issue(LocalAuthority issuer, NodeFolder node, IReadOnlyList<string> hosts)
    {
        using var previous = node.Read();
        var names = hosts.Count > 0 ? [.. hosts]
            : previous is not null ? NodeFolder.HostsOf(previous)
            : ["localhost", Environment.MachineName, "127.0.0.1", "::1"];
        using var certificate = issuer.Issue(node.Name, names);
        node.Write(certificate);
        return new IssuedCertificate(node, NodeFolder.HostsOf(certificate), certificate.NotAfter.ToUniversalTime());
    }

    private static bool IsIssuedBy(X509Certificate2 certificate, X509Certificate2 authority)
    {
        var issuer = certificate.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().FirstOrDefault()?.KeyIdentifier;
        var key = authority.Extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault()?.SubjectKeyIdentifierBytes;
        return issuer is { } wanted && key is { } own && wanted.Span.SequenceEqual(own.Span);
    }

    private X509Certificate2Collection ReadAuthorities() =>
        File.Exists(_authorities) ? PemFile.ReadCertificates(_authorities) : [];

    private X509Certificate2 WithKey(X509Certificate2Collection authorities)
    {
        var hint = "Restore it, or use an empty folder for a new authority.";
        if (!File.Exists(_key))
            throw new CommandException($"{_authorities} exists, but its private key {_key} is missing. {hint}");
        using var key = ECDsa.Create();
        key.ImportFromPem(PemFile.Read(_key));
        foreach (var authority in authorities)
        {
            try
            {
                return authority.CopyWithPrivateKey(key);
            }
            catch (ArgumentException)
            {
                // The key belongs to another authority in the file.
            }
        }
        throw new CommandException($"{_key} isn't the private key of an authority in {_authorities}. {hint}");
    }
}
