using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ActorUdp.Security;

/// <summary>The certificate in this node's chain that expires first.</summary>
internal sealed record Expiry(string Certificate, DateTime End, TimeSpan Lifetime, TimeSpan Remaining)
{
    public bool IsNear => Remaining < Lifetime / 5;

    public bool IsPast => Remaining <= TimeSpan.Zero;

    /// <returns>Null if the application has disposed a certificate.</returns>
    public static Expiry? Of(NodeCertificate own, TrustedAuthorities authorities, DateTimeOffset now)
    {
        try
        {
            List<X509Certificate2> chain = [own.Certificate, .. own.Context.IntermediateCertificates];
            var roots = authorities.Certificates.Where(root => root.Subject == chain[^1].Issuer);
            if (roots.MaxBy(root => root.NotAfter) is { } latest)
                chain.Add(latest);
            var first = chain.MinBy(certificate => certificate.NotAfter)!;
            var (start, end) = (first.NotBefore.ToUniversalTime(), first.NotAfter.ToUniversalTime());
            return new(NodeCertificate.Describe(first), end, end - start, end - now.UtcDateTime);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    public override string ToString() =>
        $"The certificate {Certificate} in this node's chain {(IsPast ? "has expired" : "expires")} on "
        + $"{End:u}. Renew it: nodes that check it refuse new connections after that time.";
}
