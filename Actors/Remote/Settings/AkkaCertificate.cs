using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Security;
using Akka.Remote.Transport.DotNetty;
using TlsCertificateSource = Akka.IO.TlsCertificateSource;

namespace ActorUdp.Remote.Settings;

/// <summary>
/// The certificate that the configuration of Akka's TCP transport names: by a common name, a thumbprint, a folder or a file. If
/// several are set, the first one of these applies, as in Akka.
/// </summary>
internal sealed class AkkaCertificate
{
    /// <summary>As long as Akka waits when it starts.</summary>
    private static readonly TimeSpan _lookUpTimeout = TimeSpan.FromSeconds(30);

    private readonly Config _config;
    private readonly string _section;
    private readonly string _key;
    private readonly Func<X509Certificate2> _find;

    /// <summary>Reads the settings, and waits until Akka has looked through the store or folder.</summary>
    /// <param name="config">The configuration of the actor system.</param>
    /// <param name="transport">The path of the settings of Akka's transport.</param>
    /// <param name="isMutual">Whether this node also needs the certificate to dial.</param>
    /// <exception cref="ConfigurationException">A setting is invalid.</exception>
    public AkkaCertificate(Config config, string transport, bool isMutual)
    {
        _config = config;
        _section = $"{transport}.ssl.certificate";
        var path = Get("path");
        if (!string.IsNullOrWhiteSpace(Get("common-name")))
        {
            _key = "common-name";
            var store = string.IsNullOrWhiteSpace(Get("store-name")) ? nameof(StoreName.My) : Get("store-name");
            _find = LookUp(TlsCertificateSource.FromStore(Get("common-name"), store, Location), isMutual);
        }
        else if (IsOn("use-thumprint-over-file") || IsOn("use-thumbprint-over-file"))
        {
            _key = "thumbprint";
            _find = FindByThumbprint;
        }
        else
        {
            _key = "path";
            _find = Directory.Exists(path)
                ? LookUp(
                    TlsCertificateSource.FromFolder(path, Get("password") is { Length: > 0 } password ? password : null, Flags),
                    isMutual)
                : ReadFile;
        }
    }

    /// <summary>The setting that names the certificate, and its value.</summary>
    public string Origin => $"{_section}.{_key} = \"{Get(_key)}\"";

    /// <summary>The file with the certificate; null if Akka looks for it in a folder or store.</summary>
    public string? SingleFile => _key == "path" && File.Exists(Get("path")) ? Get("path") : null;

    private StoreLocation Location => Get("store-location") switch
    {
        "current-user" => StoreLocation.CurrentUser,
        "local-machine" => StoreLocation.LocalMachine,
        string other =>
            throw new ConfigurationException($"{_section}.store-location = \"{other}\": must be current-user or local-machine"),
    };

    private X509KeyStorageFlags Flags => _config.GetStringList($"{_section}.flags", []).Aggregate(
        X509KeyStorageFlags.DefaultKeySet,
        (all, flag) =>
            Enum.TryParse(flag.Replace("-", "", StringComparison.Ordinal), ignoreCase: true, out X509KeyStorageFlags one)
                ? all | one
                : throw new ConfigurationException($"{_section}.flags: there is no flag \"{flag}\""));

    /// <summary>Finds the certificate, with its private key.</summary>
    /// <exception cref="ConfigurationException">There is none. The message contains the setting and the reason.</exception>
    public X509Certificate2 Find()
    {
        try
        {
            var certificate = _find();
            return NodeCertificate.ProblemOfKey(certificate) is { } problem
                ? throw new CryptographicException(problem)
                : certificate;
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or CryptographicException or InvalidOperationException)
        {
            throw new ConfigurationException($"{Origin}: {e.Message}", e);
        }
    }

    /// <summary>Certificates in the same files that may belong to its chain.</summary>
    public X509Certificate2Collection FindOthers() =>
        _key == "path" && CertificateFiles.Read(Get("path"), Get("password")) is { } files ? files.Others : [];

    private string Get(string key) => _config.GetString($"{_section}.{key}", "");

    private bool IsOn(string key) => _config.GetBoolean($"{_section}.{key}", false);

    private X509Certificate2 FindByThumbprint()
    {
        // The second spelling only has an effect without Akka's defaults.
        var thumbprint = _config.GetString($"{_section}.thumbprint", null) ?? Get("thumpbrint");
        using var store = new X509Store(Get("store-name"), Location, OpenFlags.ReadOnly);
        var isValid = !_config.GetBoolean($"{_section[.._section.LastIndexOf('.')]}.suppress-validation", false);
        return store.Certificates.Find(X509FindType.FindByThumbprint, thumbprint, isValid) is [var found, ..]
            ? found
            : throw new CryptographicException(
                $"the store \"{Get("store-name")}\" has no {(isValid ? "valid " : "")}certificate with this thumbprint");
    }

    private X509Certificate2 ReadFile()
    {
        var path = Get("path");
        if (!File.Exists(path))
            throw new FileNotFoundException(path.Length == 0 ? "TLS needs a certificate" : "there is no such file or folder");
        try
        {
            return X509CertificateLoader.LoadPkcs12FromFile(path, Get("password"), Flags);
        }
        catch (CryptographicException e)
        {
            throw new CryptographicException(
                $"{e.Message} Akka.Remote needs a PKCS#12 file and its password, or a folder, which may also contain PEM files.",
                e);
        }
    }

    /// <summary>
    /// Waits for the first look-up. Akka makes it on another thread, and has no public method that waits. Until it has ended,
    /// each attempt fails with the same message.
    /// </summary>
    private static Func<X509Certificate2> LookUp(TlsCertificateSource source, bool isMutual)
    {
        var setup = DotNettySslSetup.FromSource(source, false, isMutual, false, null);
        string? pending = null;
        SpinWait.SpinUntil(
            () =>
            {
                try
                {
                    return setup.Certificate is not null;
                }
                catch (InvalidOperationException e)
                {
                    pending ??= e.Message;
                    return e.Message != pending;
                }
            },
            _lookUpTimeout);
        return () => setup.Certificate;
    }
}
