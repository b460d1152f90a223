using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace ActorUdp.Security;

/// <summary>
/// Keeps a node's certificate while its files have the same content. Loading it costs more than a TLS handshake, and a machine
/// with many clients would do little else. One thread at a time may use it.
/// </summary>
/// <param name="path">The file or folder.</param>
/// <param name="time">The time at which certificates must be valid.</param>
internal sealed class UnchangedFiles(string path, TimeProvider time)
{
    private Loaded<NodeCertificate> _loaded;
    private string? _content;
    private DateTime[] _dates = [];
    private int _datesPassed;

    /// <summary>Loads it again if the files have changed, or one of their certificates has become valid or expired.</summary>
    /// <param name="load">Loads it, and returns all certificates that it was chosen from.</param>
    public Loaded<NodeCertificate> Load(Func<(Loaded<NodeCertificate>, IEnumerable<X509Certificate2>)> load)
    {
        var now = time.GetUtcNow().LocalDateTime;
        var content = HashContent();
        if (content is not null && content == _content && _dates.Count(date => date <= now) == _datesPassed)
            return _loaded;
        _content = null;
        (_loaded, var candidates) = load();
        _dates = [.. candidates.SelectMany(found => new[] { found.NotBefore, found.NotAfter })];
        _datesPassed = _dates.Count(date => date <= now);

        // The files may have changed while they were read.
        _content = content == HashContent() ? content : null;
        return _loaded;
    }

    /// <summary>Returns null if the files can't be read.</summary>
    private string? HashContent()
    {
        try
        {
            if (CertificateFiles.FilesOf(path) is not { } files)
                return null;
            using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            foreach (var file in files)
            {
                hash.AppendData(Encoding.UTF8.GetBytes(file));
                hash.AppendData(File.ReadAllBytes(file));
            }
            return Convert.ToHexString(hash.GetHashAndReset());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
