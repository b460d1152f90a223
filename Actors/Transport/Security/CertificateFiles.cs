using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ActorUdp.Security;

/// <summary>Certificates with their private keys, in files in PEM or PKCS#12 format.</summary>
internal sealed class CertificateFiles
{
    private const string KeyExtension = ".key";

    private static readonly string[] _extensions = [".pem", ".crt", ".cer", KeyExtension, ".pfx", ".p12"];

    private readonly string _password;

    private CertificateFiles(string password) => _password = password;

    /// <summary>The certificates that have a private key, and their files.</summary>
    public List<(X509Certificate2 Certificate, string File)> Candidates { get; } = [];

    /// <summary>Certificates that may belong to the chain of a candidate.</summary>
    public X509Certificate2Collection Others { get; } = [];

    /// <summary>Why files can't be used.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>Reads a file, or all files of a folder.</summary>
    /// <param name="path">The file or folder.</param>
    /// <param name="password">The password of PKCS#12 files and encrypted keys.</param>
    /// <returns>Null if there is no such file or folder.</returns>
    public static CertificateFiles? Read(string path, string password)
    {
        if (FilesOf(path) is not { } files)
            return null;
        var found = new CertificateFiles(password);
        found.Read(files);
        return found;
    }

    /// <summary>The files that <see cref="Read(string, string)"/> reads; null if there is no such file or folder.</summary>
    public static string[]? FilesOf(string path)
    {
        if (Directory.Exists(path))
        {
            return
            [
                .. Directory.EnumerateFiles(path)
                    .Where(file => _extensions.Contains(Path.GetExtension(file).ToLowerInvariant())).Order(),
            ];
        }
        var key = Path.ChangeExtension(path, KeyExtension);
        return !File.Exists(path) ? null : key != path && File.Exists(key) ? [path, key] : [path];
    }

    private void Read(string[] files)
    {
        List<(string File, string Text)> texts = [];
        foreach (var file in files)
        {
            var name = Path.GetFileName(file);
            try
            {
                var bytes = File.ReadAllBytes(file);
                var text = PemFile.Decode(bytes);
                if (text.Contains("-----BEGIN ", StringComparison.Ordinal))
                    texts.Add((name, text));
                else
                    AddPkcs12(bytes, name);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
            {
                Problems.Add($"{name}: {e.Message}");
            }
        }
        (string File, string Text)[] keys =
            [.. texts.Where(item => item.Text.Contains("PRIVATE KEY-----", StringComparison.Ordinal))];
        foreach ((var file, var text) in texts)
            AddPem(file, text, keys);
    }

    private void AddPkcs12(byte[] bytes, string file)
    {
        foreach (var certificate in KeyImport.Run(store => X509CertificateLoader.LoadPkcs12Collection(bytes, _password, store)))
        {
            if (certificate.HasPrivateKey)
                Candidates.Add((certificate, file));
            else
                _ = Others.Add(certificate);
        }
    }

    private void AddPem(string file, string text, (string File, string Text)[] keys)
    {
        try
        {
            X509Certificate2Collection certificates = [];
            certificates.ImportFromPem(text);
            Others.AddRange(certificates);
            if (certificates.Count == 0)
            {
                if (!keys.Contains((file, text)))
                    Problems.Add($"{file}: it contains no complete certificate");
                return;
            }

            // A file may hold its own key, and then needs no other.
            var problem = "there is no private key";
            foreach ((var keyFile, var key) in keys.OrderByDescending(item => item.File == file))
            {
                try
                {
                    Candidates.Add((Pair(text, key), file));
                    return;
                }
                catch (Exception e) when (e is CryptographicException or ArgumentException)
                {
                    problem = $"the private key in {keyFile} doesn't fit: {KeyImport.Explain(e)}";
                }
            }

            // Authorities are often in the same folder, without their keys.
            if (certificates[0].Extensions.OfType<X509BasicConstraintsExtension>().FirstOrDefault()?.CertificateAuthority != true)
                Problems.Add($"{file}: {problem}");
        }
        catch (CryptographicException e)
        {
            Problems.Add($"{file}: {e.Message}");
        }
    }

    private X509Certificate2 Pair(string certificate, string key) =>
        KeyImport.ForTls(key.Contains("ENCRYPTED PRIVATE KEY-----", StringComparison.Ordinal)
            ? X509Certificate2.CreateFromEncryptedPem(certificate, key, _password)
            : X509Certificate2.CreateFromPem(certificate, key));
}
