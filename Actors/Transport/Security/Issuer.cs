using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Protocol;

namespace ActorUdp.Security;

/// <summary>Who has issued a certificate.</summary>
/// <param name="Name">The authority that has signed it, for operators. It is the same at all nodes.</param>
/// <param name="RootKey">The key of the trusted authority that its chain ends with; null if there is none.</param>
internal sealed record Issuer(string Name, string? RootKey)
{
    public const int ShownDigits = 8;

    /// <summary>In place of a name: the connection has no TLS.</summary>
    public const string None = "none";

    /// <summary>In place of a name: the peer has sent no certificate, or only Akka's transport has seen it.</summary>
    public const string Unknown = "unknown";

    private const int LongestName = 64;

    public static Issuer Of(X509Chain? chain)
    {
        if (chain?.ChainElements is not { Count: > 0 } elements)
            return new(Unknown, null);
        var root = elements[^1].Certificate;
        var isTrusted = chain.ChainStatus is [] || chain.ChainPolicy.CustomTrustStore.Contains(root);
        return new(
            elements.Count > 1 ? NameOf(elements[1].Certificate) : isTrusted ? NameOf(root) : SimpleName(root, forIssuer: true),
            isTrusted ? KeyOf(root.PublicKey) : null);
    }

    /// <summary>The hash of a public key.</summary>
    public static string KeyOf(PublicKey key) => Convert.ToHexString(SHA256.HashData(key.EncodedKeyValue.RawData));

    /// <summary>The name of an authority, with the beginning of its key. Its successor often has the same name.</summary>
    public static string NameOf(X509Certificate2 authority)
    {
        var (name, key) = (SimpleName(authority, forIssuer: false), KeyOf(authority.PublicKey)[..ShownDigits]);
        return name.EndsWith(key, StringComparison.Ordinal) ? name : $"{name} {key}";
    }

    private static string SimpleName(X509Certificate2 certificate, bool forIssuer) => string.Concat(
        certificate.GetNameInfo(X509NameType.SimpleName, forIssuer).Where(letter => !char.IsControl(letter)).Take(LongestName));
}

/// <summary>The issuers of both certificates of a handshake. Created when the handshake begins.</summary>
internal sealed class PeerCredentials(Issuer? own) : Credentials
{
    private static long _count;

    /// <summary>Later handshakes have higher numbers.</summary>
    public long Number { get; } = Interlocked.Increment(ref _count);

    /// <summary>Null without a mode.</summary>
    public Issuer? Own => own;

    /// <summary>The issuer of <see cref="NodeKeys.Next"/>, if the handshake has shown that certificate instead.</summary>
    public Issuer? Trial { get; init; }

    public Issuer Peer { get; set; } = Issuer.Of(null);

    /// <summary>When they were revoked, in nanoseconds on the transport's clock.</summary>
    public long RevokedAt { get; set; }
}
