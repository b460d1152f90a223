using System.Security.Cryptography.X509Certificates;
using ActorUdp.Security;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.Transport.Security;

public sealed class UnchangedFilesSpec
{
    [Fact]
    public void A_certificate_is_loaded_again_only_if_its_files_change_or_it_expires()
    {
        using var folder = new TempFolder();
        using var authority = new CertificateAuthority("Spec CA");
        using var certificate = authority.Issue("node");
        var clock = new Calendar { Now = certificate.NotAfter.AddMinutes(-1) };
        var files = new UnchangedFiles(folder[""], clock);
        var loads = 0;
        File.WriteAllText(folder["tls.crt"], "a");
        Assert.Equal((1, 1), (Load(), Load()));

        File.WriteAllText(folder["tls.crt"], "b");
        Assert.Equal((2, 2), (Load(), Load()));

        clock.Now = certificate.NotAfter;
        Assert.Equal((3, 3), (Load(), Load()));

        int Load()
        {
            files.Load(() => (new(new NodeCertificate(certificate, [], $"{++loads}")), new X509Certificate2[] { certificate }));
            return loads;
        }
    }

    private sealed class Calendar : TimeProvider
    {
        public DateTimeOffset Now { get; set; }

        public override DateTimeOffset GetUtcNow() => Now.ToUniversalTime();
    }
}
