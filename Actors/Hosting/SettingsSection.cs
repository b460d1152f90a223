using ActorUdp.Configuration;
using ActorUdp.Remote.Settings;
using ActorUdp.Security;
using Akka.Configuration;
using Microsoft.Extensions.Configuration;

namespace ActorUdp.Hosting;

/// <summary>The settings of an Akka node in a section of .NET's configuration, and in the properties of its options.</summary>
internal sealed class SettingsSection
{
    private readonly IConfigurationSection? _section;
    private readonly SettingsBinder _binder;

    /// <param name="section">The section. It may be absent.</param>
    /// <param name="options">Values from code, which replace those of the section.</param>
    /// <param name="hasRemoting">False for a node that only has channels. It has its own address, and other defaults.</param>
    public SettingsSection(IConfigurationSection? section, ActorUdpOptions? options = null, bool hasRemoting = true)
    {
        _section = section;
        _binder = new(section?.Path ?? nameof(ActorUdp), section?.AsEnumerable(makePathsRelative: true) ?? []);
        List<ConfigurationProblem> problems = [];
        if (section?.Value is { Length: > 0 } text)
            problems.Add(Error(section.Path, text, "must be a section: { … }"));

        // Remoting has the address. Users look for it here.
        const string OfRemoting = "is not allowed, because ActorUdp uses the address of WithRemoting. Remove the setting.";
        var address = OwnSection.AddressKeys.Select(name => _binder.PathOf(SettingKeys.Named(name))).OfType<string>();
        foreach (var path in hasRemoting ? address : [])
            problems.Add(Error(path, ItemAt(path).Value, OfRemoting));
        foreach (var (key, value) in options?.Values ?? [])
            _binder.Override(key, $"{nameof(ActorUdpOptions)}.{key.Property.Name}", value);
        Settings = _binder.Read(hasRemoting ? RemoteDefaults.Settings.AsDefaults() : new(), problems);
        Problems = problems;
    }

    /// <summary>Invalid values. The program doesn't start with them.</summary>
    public IReadOnlyList<ConfigurationProblem> Problems { get; }

    /// <summary>The settings, with defaults for those that nobody has chosen.</summary>
    public UdpSettings Settings { get; }

    /// <summary>Unknown keys, with suggestions.</summary>
    public IReadOnlyList<ConfigurationProblem> Warnings => _binder.Warnings;

    /// <summary>Reads <c>Tls:Secret</c>, a text or a list. It never becomes HOCON. Null: there is no such key.</summary>
    public (Func<string?> Read, string Origin)? Secret
    {
        get
        {
            if (_binder.SecretPath is not { } path)
                return null;
            var item = ItemAt(path);
            return (() => string.Join('\n', [item.Value, .. item.GetChildren().Select(line => line.Value)]), path);
        }
    }

    /// <summary>The certificates for UDP and TCP. Null: the section doesn't turn TLS on.</summary>
    /// <exception cref="ConfigurationException">The section doesn't name a folder with them.</exception>
    public TlsOptions? CreateTls()
    {
        if (!Settings.TlsEnabled)
            return null;
        if (_binder.SecretPath is not null || Settings.TlsSecretFile.Length > 0)
            return new();
        if (File.Exists(Path.Combine(Settings.TlsCertificatePath, TlsOptions.CertificateFile))
            && !Settings.TlsUseThumbprintOverFile)
        {
            return TlsOptions.FromFolder(Settings.TlsCertificatePath);
        }
        const string Message = "must be a folder with tls.crt, tls.key and ca.crt. "
            + "For other certificates, call WithActorUdp(options => options.Tls = …).";
        var key = SettingKeys.Of(nameof(UdpSettings.TlsCertificatePath));
        ConfigurationProblem problem = new(
            ProblemSeverity.Error, key.FullName, key.TextIn(Settings), Message, ProblemKind.Relation);
        throw new ConfigurationException($"{_binder.Translate(problem)}");
    }

    private static ConfigurationProblem Error(string path, string? value, string message) =>
        new(ProblemSeverity.Error, path, value is null ? null : SecretText.Mask(value), message, ProblemKind.WrongValue);

    private IConfigurationSection ItemAt(string path) => _section!.GetSection(path[(_section.Path.Length + 1)..]);
}
