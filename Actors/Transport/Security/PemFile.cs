using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ActorUdp.Security;

/// <summary>
/// Reads files with certificates or keys in PEM format. Some editors save them in UTF-16 or with a byte-order mark, which .NET
/// doesn't accept in PEM texts.
/// </summary>
internal static class PemFile
{
    /// <summary>
    /// Reads a text file: UTF-8 unless its byte-order mark says otherwise. The result doesn't contain the mark.
    /// </summary>
    public static string Read(string path) => Decode(File.ReadAllBytes(path));

    /// <summary>Like <see cref="Read"/>, for the content of a file.</summary>
    public static string Decode(byte[] content)
    {
        using var reader = new StreamReader(new MemoryStream(content));

        // Files that were joined have a mark before each part.
        return reader.ReadToEnd().Replace('\uFEFF', '\n');
    }

    /// <summary>Whether a text has an incomplete or damaged block, which .NET would skip.</summary>
    public static bool IsDamaged(ReadOnlySpan<char> text)
    {
        for (; PemEncoding.TryFind(text, out var block); text = text[block.Location.End..])
        {
            if (text[..block.Location.Start].Contains("-----BEGIN", StringComparison.Ordinal))
                return true;
        }
        return text.TrimStart() is ['-', ..] || text.Contains("-----BEGIN", StringComparison.Ordinal);
    }

    /// <summary>Reads all certificates in a file.</summary>
    public static X509Certificate2Collection ReadCertificates(string path)
    {
        X509Certificate2Collection certificates = [];
        certificates.ImportFromPem(Read(path));
        return certificates;
    }
}
