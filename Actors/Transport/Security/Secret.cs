using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Configuration;

namespace ActorUdp.Security;

/// <summary>
/// Turns shared secrets into ordinary certificates. A secret is the private key of an authority: the numbers d, x and y of a
/// P-256 key. The first secret issues this node's certificate, and all are trusted.
/// </summary>
internal static class Secret
{
    private const string Prefix = SecretText.Prefix;
    private const int NumberSize = 32;
    private const int EncodedLength = 4 * NumberSize;
    private const int MaximumCount = 16;

    // Nothing expires, and a machine without a clock can connect.
    private static readonly DateTimeOffset _from = new(1960, 1, 1, 0, 0, 0, default), _until = new(2900, 1, 1, 0, 0, 0, default);

    public static string Create()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var numbers = key.ExportParameters(includePrivateParameters: true);
        return Prefix + Base64Url.EncodeToString([.. numbers.D!, .. numbers.Q.X!, .. numbers.Q.Y!]);
    }

    /// <param name="text">Secrets, separated by white space.</param>
    /// <param name="origin">Where they come from, for messages.</param>
    /// <exception cref="ConfigurationException">The text is invalid. The message contains no part of it.</exception>
    public static (NodeCertificate, TrustedAuthorities) Read(string text, string origin)
    {
        // A secret may have been appended to a file that didn't end with a line break.
        var lines = text.Replace('\uFEFF', ' ').Replace(Prefix, $" {Prefix}", StringComparison.Ordinal)
            .Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        if (lines.Length is 0 or > MaximumCount)
        {
            var problem = lines.Length == 0 ? "it is empty" : $"it has more than {MaximumCount} entries";
            throw new ConfigurationException($"{origin}: {problem}. It must contain a line that `actorudp secret` has printed");
        }
        X509Certificate2[] authorities = [.. lines.Select((line, index) => AuthorityOf(line, $"{origin}: entry {index + 1}"))];
        var own = new NodeCertificate(Issue(authorities[0], origin), [], origin) { LastingKey = authorities[0] };
        return (own, new([.. authorities.Select(authority => X509CertificateLoader.LoadCertificate(authority.RawData))]));
    }

    // Each node signs its own copy. The copies differ in their bytes, but have the same name and key.
    private static X509Certificate2 AuthorityOf(string line, string place)
    {
        if (!line.StartsWith(Prefix, StringComparison.Ordinal))
        {
            throw new ConfigurationException(
                $"{place} isn't a secret. Create one with `actorudp secret`. A password isn't allowed: it can be guessed");
        }
        if (line.Length != Prefix.Length + EncodedLength)
        {
            throw new ConfigurationException(
                $"{place} is incomplete or damaged: it has {line.Length} characters instead of {Prefix.Length + EncodedLength}");
        }
        try
        {
            var bytes = Base64Url.DecodeFromChars(line.AsSpan(Prefix.Length));
            var point = new ECPoint { X = bytes[NumberSize..(2 * NumberSize)], Y = bytes[(2 * NumberSize)..] };
            var curve = ECCurve.NamedCurves.nistP256;
            using var key = ECDsa.Create(new ECParameters { Curve = curve, D = bytes[..NumberSize], Q = point });

            // Not all systems check that the numbers belong together.
            if (!key.VerifyHash(new byte[NumberSize], key.SignHash(new byte[NumberSize])))
                throw new CryptographicException();
            var name = $"CN=secret {Issuer.KeyOf(new(key))[..Issuer.ShownDigits]}";
            var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
            request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(0));
            return request.CreateSelfSigned(_from, _until);
        }
        catch (Exception e) when (e is FormatException or CryptographicException or PlatformNotSupportedException)
        {
            throw new ConfigurationException($"{place} is damaged: it isn't a valid key. Copy it again");
        }
    }

    private static X509Certificate2 Issue(X509Certificate2 authority, string origin)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var issued = new CertificateRequest("CN=node", key, HashAlgorithmName.SHA256)
            .Create(authority, _from.AddDays(1), _until.AddDays(-1), RandomNumberGenerator.GetBytes(12));
        try
        {
            return KeyImport.ForTls(issued.CopyWithPrivateKey(key));
        }
        catch (CryptographicException e)
        {
            throw new ConfigurationException($"{origin}: {KeyImport.Explain(e)}", e);
        }
    }
}
