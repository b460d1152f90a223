using System.Text.RegularExpressions;
using ActorUdp.Configuration;
using ActorUdp.Remote.Settings;
using ActorUdp.Security;
using Akka.Configuration;
using Microsoft.Extensions.Configuration;
using static ActorUdp.Configuration.DotNetSpelling;

namespace ActorUdp.Hosting;

/// <summary>
/// Reads settings from the configuration of .NET. Names may be written as in .NET or as in HOCON: <c>SendQueue:Overflow</c> or
/// <c>send-queue:overflow</c>. Problems name keys as they are written there.
/// </summary>
internal sealed partial class SettingsSection
{
    private const string NotASection = "must be a section: { … }";

    private static readonly Dictionary<string, UdpSettingKey> _keys = SettingKeys.All.ToDictionary(key => Simplify(key.Name));
    private static readonly HashSet<string> _sections = [.. SettingKeys.Sections.Select(Simplify)];

    private readonly string _path;
    private readonly Dictionary<UdpSettingKey, (string Path, string Hocon)> _found = [];
    private readonly List<ConfigurationProblem> _problems = [];
    private readonly List<ConfigurationProblem> _warnings = [];
    private readonly List<(string Path, string Meant)> _misspelt = [];
    private IConfigurationSection? _secret;

    /// <param name="section">The section. It may be absent.</param>
    /// <param name="options">Values from code, which replace those of the section.</param>
    public SettingsSection(IConfigurationSection? section, ActorUdpOptions? options = null)
    {
        _path = section?.Path ?? nameof(ActorUdp);
        if (section?.Value is { Length: > 0 } text)
            _problems.Add(Error(section, text, NotASection));
        foreach (var item in section?.GetChildren() ?? [])
            Read(item, item.Key);
        foreach (var (key, value) in options?.Values ?? [])
            _found[key] = ($"{nameof(ActorUdpOptions)}.{key.Property.Name}", key.Kind.Format(value));
        var found = ConfigurationFactory.ParseString(string.Join('\n', _found.Select(item => $"{item.Key.Name} = {item.Value.Hocon}")));
        List<ConfigurationProblem> problems = [];
        Settings = SettingsReader.Read(found, problems, RemoteDefaults.Settings);
        var inForce = _secret is null ? Settings : Settings with { TlsSecretFile = _secret.Path };
        _problems.AddRange(_misspelt.Where(key => MisspeltSecrets.IsMissing(key.Meant, inForce))
            .Select(key => MisspeltSecrets.Problem(key.Path, $"{_path}:{ToPascalCase(key.Meant)}")));
        Problems = [.. _problems, .. problems.Select(Translate)];
    }

    /// <summary>Invalid values. The program doesn't start with them.</summary>
    public IReadOnlyList<ConfigurationProblem> Problems { get; }

    /// <summary>The settings, with defaults for those that the section doesn't have.</summary>
    public UdpSettings Settings { get; }

    /// <summary>Unknown keys, with suggestions.</summary>
    public IReadOnlyList<ConfigurationProblem> Warnings => _warnings;

    /// <summary>Reads <c>Tls:Secret</c>, a text or a list. It never becomes HOCON. Null: there is no such key.</summary>
    public (Func<string?> Read, string Origin)? Secret => _secret is not { } item
        ? null
        : (() => string.Join('\n', [item.Value, .. item.GetChildren().Select(line => line.Value)]), item.Path);

    /// <summary>What the section contains, as HOCON.</summary>
    public string ToHocon() => string.Join('\n', _found.Keys.Select(key => $"{key.FullName} = {ValueOf(key)}"));

    /// <summary>The certificates for UDP and TCP. Null: the section doesn't turn TLS on.</summary>
    /// <exception cref="ConfigurationException">The section doesn't name a folder with them.</exception>
    public TlsOptions? CreateTls()
    {
        if (!Settings.TlsEnabled)
            return null;
        if (_secret is not null || Settings.TlsSecretFile.Length > 0)
            return new();
        if (File.Exists(Path.Combine(Settings.TlsCertificatePath, TlsOptions.CertificateFile)) && !Settings.TlsUseThumbprintOverFile)
            return TlsOptions.FromFolder(Settings.TlsCertificatePath);
        const string Message = "must be a folder with tls.crt, tls.key and ca.crt. For other certificates, call WithActorUdp(options => options.Tls = …).";
        var key = SettingKeys.Of(nameof(UdpSettings.TlsCertificatePath));
        throw new ConfigurationException($"{Translate(new(ProblemSeverity.Error, key.FullName, key.TextIn(Settings), Message, ProblemKind.Relation))}");
    }

    private static ConfigurationProblem Error(IConfigurationSection item, string? value, string message) =>
        new(ProblemSeverity.Error, item.Path, value is null ? null : SecretText.Mask(value), message,
            ProblemKind.WrongValue);

    /// <summary>The usual spelling in .NET.</summary>
    private static string ToPascalCase(string name) => string.Join(':', name.Split('.').Select(
        part => string.Concat(part.Split('-').Select(word => $"{char.ToUpperInvariant(word[0])}{word[1..]}"))));

    /// <param name="item">The value or section.</param>
    /// <param name="name">Its path below section <c>actor-udp</c>, as it is written.</param>
    private void Read(IConfigurationSection item, string name)
    {
        if (Simplify(name) == "tls.secret")
        {
            _secret = item;
        }
        else if (!_sections.Contains(Simplify(name)) && item.AsEnumerable().Any(entry => SecretText.IsIn(entry.Value)))
        {
            _problems.Add(Error(item, null, $"a secret doesn't belong here. Its key is {_path}:Tls:Secret"));
        }
        else if (_keys.TryGetValue(Simplify(name), out var key))
        {
            // Remoting has the address. Users look for it here.
            if (OwnSection.IsAddress(key.Name))
                _problems.Add(Error(item, item.Value, "is not allowed, because ActorUdp uses the address of WithRemoting. Remove the setting."));
            else if (!_found.TryAdd(key, (item.Path, HoconOf(key.Kind, item))))
                _problems.Add(Error(item, key.Kind.Masked(item.Value ?? ""), $"is also set as {_found[key].Path}. Use one spelling."));
            else if (MissingUnits.Check(key, item.Path, item.Value) is { } unit)
                _warnings.Add(unit);
        }
        else if (_sections.Contains(Simplify(name)))
        {
            if (item.Value is { Length: > 0 } text)
                _problems.Add(Error(item, text, NotASection));
            foreach (var child in item.GetChildren())
                Read(child, $"{name}.{child.Key}");
        }
        else
        {
            foreach (var (entry, value) in item.AsEnumerable().Where(entry => entry.Value is not null))
            {
                if (MisspeltSecrets.Meant(name + entry[item.Path.Length..].Replace(':', '.'), value) is { } meant)
                    _misspelt.Add((entry, meant));
            }
            var path = string.Join('.', name.Split('.').Select(part => SettingKind.Quote(ToKebabCase(part))));
            _warnings.AddRange(UnknownKeys.InSection(ConfigurationFactory.ParseString($"{path} = 0")).Select(problem => Translate(problem) with { Key = item.Path }));
        }
    }

    private static string HoconOf(SettingKind kind, IConfigurationSection item)
    {
        IConfigurationSection[] children = [.. item.GetChildren()];
        if (children.Length == 0)
            return item.Value is null && !kind.IsList ? "null" : DotNetSpelling.ToHocon(kind, item.Value ?? "");
        var isList = children.All(child => child.Value is not null && int.TryParse(child.Key, out _));
        return isList ? DotNetSpelling.ToHocon(children.Select(child => child.Value!)) : "{ is-section = on }";
    }

    // The node may have another default than this class knows.
    private string ValueOf(UdpSettingKey key) =>
        _found[key].Hocon == SettingKind.Auto ? SettingKind.Auto : key.Kind.Format(key.ValueIn(Settings));

    /// <summary>Replaces the names of HOCON.</summary>
    private ConfigurationProblem Translate(ConfigurationProblem problem) => problem with
    {
        Key = NameOf(problem.Key),
        Message = NamePattern().Replace(problem.Message, match => NameOf(match.Value)).Replace("on or off", "true or false", StringComparison.Ordinal),
    };

    /// <param name="name">A name of HOCON, with or without the one of the section.</param>
    private string NameOf(string name)
    {
        const string Prefix = $"{SettingKeys.Section}.";
        var relative = name.StartsWith(Prefix, StringComparison.Ordinal) ? name[Prefix.Length..] : name;
        return _keys.TryGetValue(Simplify(relative), out var key) && relative != name && _found.TryGetValue(key, out (string Path, string) written) ? written.Path
            : !SettingKeys.Names.Contains(relative) && !SettingKeys.Sections.Contains(relative) ? name
            : relative == name ? ToPascalCase(name)
            : $"{_path}:{ToPascalCase(relative)}";
    }

    [GeneratedRegex(@"(?<![\w.-])[a-z]+([.-][a-z]+)+")]
    private static partial Regex NamePattern();
}
