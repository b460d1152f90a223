using System.Net;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Cli.Console;
using ActorUdp.Security;
using ActorUdp.Streams;

namespace ActorUdp.Cli.Certificates;

/// <summary>
/// A folder with the certificate of a node, its private key, and the authorities that the node trusts. The files have the same
/// names as in a secret of Kubernetes.
/// </summary>
internal sealed class NodeFolder(string path)
{
    public const string AuthoritiesFile = TlsOptions.AuthoritiesFile;
    public const string CertificateFile = TlsOptions.CertificateFile;
    private const string KeyFile = TlsOptions.KeyFile;

    /// <summary>
    /// The temporary name of a new key. Unlike that of <see cref="SecretFile"/>, it ends in .key, because nodes read only such
    /// files.
    /// </summary>
    private const string NextKeyFile = "next.key";

    public string Path => path;

    public string Name => System.IO.Path.GetFileName(path);

    public string Authorities => System.IO.Path.Combine(path, AuthoritiesFile);

    /// <summary>Whether a path is the folder of a node.</summary>
    public static bool Exists(string path) => File.Exists(System.IO.Path.Combine(path, CertificateFile));

    /// <summary>Opens the folder of the option <c>--tls</c>.</summary>
    /// <exception cref="CommandException">A file is missing. The message says what to do.</exception>
    public static NodeFolder Open(string path)
    {
        string[] missing = [.. new[] { CertificateFile, KeyFile, AuthoritiesFile }.Where(
            name => !File.Exists(System.IO.Path.Combine(path, name)))];
        if (missing.Length == 0)
            return new NodeFolder(path);
        var hint = new CertificateFolder(path).Nodes is [var first, ..]
            ? $"use the folder of a node, for example {first.Path}"
            : "create the folders of nodes with: actorudp certificates DIR";
        throw new CommandException($"--tls {path}: {string.Join(", ", missing)} not found; {hint}");
    }

    /// <summary>Reads the certificate without its key. Null if there is none.</summary>
    public X509Certificate2? Read() =>
        Exists(path) ? X509Certificate2.CreateFromPem(PemFile.Read(System.IO.Path.Combine(path, CertificateFile))) : null;

    /// <summary>
    /// Reads the certificate in a folder with its private key, in the form that <c>SslStream</c> needs. Null without a folder.
    /// </summary>
    public static X509Certificate2? ReadForTls(string? path)
    {
        if (path is null)
            return null;
        return KeyImport.ForTls(X509Certificate2.CreateFromPem(
            PemFile.Read(System.IO.Path.Combine(path, CertificateFile)), PemFile.Read(System.IO.Path.Combine(path, KeyFile))));
    }

    /// <summary>The host names and IP addresses in a certificate.</summary>
    public static string[] HostsOf(X509Certificate2 certificate)
    {
        var names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().FirstOrDefault();
        return names is null
            ? []
            : [.. names.EnumerateDnsNames(), .. names.EnumerateIPAddresses().Select((IPAddress address) => address.ToString())];
    }

    /// <summary>Replaces the authorities that the node trusts.</summary>
    public void WriteAuthorities(string pem)
    {
        Directory.CreateDirectory(path);
        SecretFile.Write(Authorities, pem);
    }

    /// <summary>Replaces the certificate and its key. A running node finds a matching key at any time.</summary>
    public void Write(X509Certificate2 certificate)
    {
        var next = System.IO.Path.Combine(path, NextKeyFile);
        SecretFile.Write(next, LocalAuthority.ExportKeyPem(certificate), isSecret: true);
        SecretFile.Write(System.IO.Path.Combine(path, CertificateFile), LocalAuthority.ExportPem(certificate));
        FileRename.Replace(next, System.IO.Path.Combine(path, KeyFile));
    }
}
