using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.TestKit;

namespace ActorUdp.Workbench.Parity;

/// <summary>A root, an intermediate authority, and the certificate of all nodes, in a temporary folder.</summary>
internal sealed class CertificateChain : IDisposable
{
    private const string Password = "parity";

    private readonly string _folder = Directory.CreateTempSubdirectory("actorudp-parity-").FullName;

    public CertificateChain()
    {
        using var root = new CertificateAuthority("root");
        using var intermediate = root.CreateIntermediate("intermediate");
        using var node = intermediate.Issue("node", ["localhost", "127.0.0.1"]);
        using var issuer = X509CertificateLoader.LoadCertificate(intermediate.Certificate.RawData);
        File.WriteAllBytes(NodeFile, new X509Certificate2Collection { node, issuer }.Export(X509ContentType.Pkcs12, Password)!);

        // DotNetty reads only one certificate from its file, and needs the issuers in the system's store.
        File.WriteAllText(TrustFile, CertificateAuthority.ExportPem(root.Certificate, issuer));
        File.WriteAllText(SecretFile, Security.Secret.Create());
    }

    public string SecretFile => Path.Combine(_folder, "secret");

    /// <summary>Akka's settings for TLS. Only on Linux can a process have its own trusted authorities.</summary>
    public string Settings => $$"""
        akka.remote.dot-netty.tcp {
          enable-ssl = on
          ssl.suppress-validation = {{(OperatingSystem.IsLinux() ? "off" : "on")}}
          ssl.certificate { path = "{{NodeFile.Replace('\\', '/')}}", password = {{Password}} }
        }
        """;

    private string NodeFile => Path.Combine(_folder, "node.pfx");

    private string TrustFile => Path.Combine(_folder, "authorities.pem");

    public void TrustIn(ProcessStartInfo program) => program.Environment["SSL_CERT_FILE"] = TrustFile;

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
