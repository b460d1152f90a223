using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Configuration;

namespace ActorUdp.Security;

/// <summary>
/// Finds this node's certificate: in code, in the operating system's store, or in files. Of several valid ones it takes the one
/// that was issued last. One thread at a time may use it.
/// </summary>
internal sealed class CertificateSource(UdpSettings settings, TlsOptions options, TimeProvider time)
{
    private readonly UnchangedFiles _files = new(settings.TlsCertificatePath, time);
    private string[]? _problemsAtStart;

    /// <summary>Finds the certificate.</summary>
    /// <exception cref="ConfigurationException">There is no usable one. The message says why for each candidate.</exception>
    public Loaded<NodeCertificate> Load()
    {
        if (options.Certificate is not null)
        {
            const string Origin = "TlsOptions.Certificate";
            return Choose([(FromCode(options.Certificate), Origin)], [], [], Origin);
        }
        if (settings.TlsUseThumbprintOverFile)
        {
            List<string> problems = [];
            return Choose(ReadStore(problems), [], problems, SettingKeys.Of(nameof(UdpSettings.TlsThumbprint)).LineIn(settings));
        }
        return _files.Load(ReadFiles);
    }

    private (Loaded<NodeCertificate>, IEnumerable<X509Certificate2>) ReadFiles()
    {
        var path = SettingKeys.Of(nameof(UdpSettings.TlsCertificatePath)).LineIn(settings);
        var files = CertificateFiles.Read(settings.TlsCertificatePath, settings.TlsCertificatePassword)
            ?? throw new ConfigurationException($"{path}: there is no such file or folder");
        var chosen = Choose(files.Candidates, files.Others, files.Problems, path);
        return (chosen, files.Candidates.Select(found => found.Certificate));
    }

    private Loaded<NodeCertificate> Choose(
        List<(X509Certificate2 Certificate, string File)> candidates,
        X509Certificate2Collection others, List<string> problems, string origin)
    {
        List<(X509Certificate2 Certificate, string File)> valid = [], outOfDate = [];
        List<string> dates = [];
        foreach ((var certificate, var file) in candidates)
        {
            var problem = NodeCertificate.ProblemOfKey(certificate);
            if (!settings.TlsSuppressValidation)
                problem ??= NodeCertificate.ProblemOfPurpose(certificate, settings.TlsRequireMutualAuthentication);
            if (problem is not null)
            {
                problems.Add($"{file}: {NodeCertificate.Describe(certificate)}: {problem}");
            }
            else if (NodeCertificate.ProblemOfDates(certificate, time.GetUtcNow()) is { } date)
            {
                dates.Add($"{file}: {NodeCertificate.Describe(certificate)}: {date}");
                outOfDate.Add((certificate, file));
            }
            else
            {
                valid.Add((certificate, file));
            }
        }

        // Peers that don't validate certificates accept these, too.
        valid = valid.Count == 0 && settings.TlsSuppressValidation ? outOfDate : valid;
        if (valid.Count == 0)
        {
            var reasons = string.Join("; ", problems.Concat(dates).DefaultIfEmpty("nothing found"));
            throw new ConfigurationException($"{origin}: no usable certificate: {reasons}");
        }

        // Old certificates and those for later may stay beside the valid one.
        (var last, var from) =
            valid.MaxBy(item => (item.Certificate.NotBefore, item.Certificate.NotAfter, item.Certificate.Thumbprint));
        var warning = problems.Count == 0 ? null : $"{origin}: some files can't be used: {string.Join("; ", problems)}";

        // What was there at the start may have another purpose. What has appeared since is a renewal that has failed.
        var hasNewProblem = problems.Except(_problemsAtStart ??= [.. problems]).Any();
        return new(new NodeCertificate(last, others, from), warning) { Problem = hasNewProblem ? KeyProblem.Unusable : null };
    }

    private static X509Certificate2 FromCode(Func<X509Certificate2> get)
    {
        try
        {
            return get() ?? throw new InvalidOperationException("it returned null");
        }
        catch (Exception e)
        {
            throw new ConfigurationException($"TlsOptions.Certificate has failed: {e.Message}", e);
        }
    }

    private List<(X509Certificate2 Certificate, string File)> ReadStore(List<string> problems)
    {
        var name = settings.TlsStoreName.Length > 0 ? settings.TlsStoreName : nameof(StoreName.My);
        try
        {
            using var store = new X509Store(name, settings.TlsStoreLocation, OpenFlags.ReadOnly | OpenFlags.OpenExistingOnly);

            // Texts copied from Windows contain spaces and invisible characters.
            var thumbprint = string.Concat(settings.TlsThumbprint.Where(char.IsAsciiHexDigit));
            return [.. store.Certificates.Find(X509FindType.FindByThumbprint, thumbprint, validOnly: false).Select(certificate =>
                (certificate, $"store {name}"))];
        }
        catch (CryptographicException e)
        {
            problems.Add($"store {name}: {e.Message}");
            return [];
        }
    }
}
