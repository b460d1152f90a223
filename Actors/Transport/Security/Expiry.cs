using System.Security.Cryptography.X509Certificates;

namespace ActorUdp.Security;

/// <summary>The certificate in this node's chain that expires first.</summary>
/// <param name="Certificate">The certificate.</param>
/// <param name="Remaining">Negative if it has expired.</param>
internal sealed record Expiry(X509Certificate2 Certificate, TimeSpan Remaining)
{
    public TimeSpan Lifetime => Certificate.NotAfter.ToUniversalTime() - Certificate.NotBefore.ToUniversalTime();

    public bool IsNear => Remaining < Lifetime / 5;

    public bool IsPast => Remaining <= TimeSpan.Zero;

    public static Expiry Of(NodeCertificate own, TrustedAuthorities authorities, DateTimeOffset now)
    {
        List<X509Certificate2> chain = [own.Certificate, .. own.Context.IntermediateCertificates];
        var roots = authorities.Certificates.Where(root => root.Subject == chain[^1].Issuer);
        if (roots.MaxBy(root => root.NotAfter) is { } latest)
            chain.Add(latest);
        var first = chain.MinBy(certificate => certificate.NotAfter)!;
        return new(first, first.NotAfter.ToUniversalTime() - now.UtcDateTime);
    }

    public override string ToString() =>
        $"The certificate {NodeCertificate.Describe(Certificate)} in this node's chain {(IsPast ? "has expired" : "expires")} on "
        + $"{Certificate.NotAfter.ToUniversalTime():u}. Renew it: nodes that check it refuse new connections after that time.";
}
