using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using ActorUdp.Configuration;
using ActorUdp.Hosting;
using ActorUdp.Remote.Settings;
using ActorUdp.Security;
using Akka.Hosting.Configuration;
using Microsoft.Extensions.Configuration;

namespace ActorUdp.Cli.Checks;

/// <summary>Checks appsettings.json and other JSON files that programs read with the configuration of .NET.</summary>
internal static partial class AppSettings
{
    private const string Name = "appsettings";
    private const string Section = "ActorUdp";
    private const string NoSection = "the file has no such section, so nothing was checked";

    public static bool Recognizes(string path, string text) => SectionPattern().IsMatch(text)
        || (Path.GetFileName(path).Contains(".json", StringComparison.OrdinalIgnoreCase)
            && (Path.GetFileName(path).StartsWith(Name, StringComparison.OrdinalIgnoreCase) || !HoconPattern().IsMatch(text)));

    public static IReadOnlyList<ConfigurationProblem> Check(string path, string text)
    {
        // Programs read appsettings.Production.json after appsettings.json.
        var general = Path.Combine(Path.GetDirectoryName(path) ?? "", $"{Name}.json");
        var isAddition = Path.GetFileName(path).StartsWith($"{Name}.", StringComparison.OrdinalIgnoreCase)
            && Path.GetFileName(path) != $"{Name}.json" && File.Exists(general);
        var builder = new ConfigurationBuilder();
        foreach (var file in isAddition ? [general, path] : (string[])[path])
        {
            try
            {
                var json = Encoding.UTF8.GetBytes(file == path ? text : ConfigurationFile.ReadText(file));
                builder.AddConfiguration(new ConfigurationBuilder().AddJsonStream(new MemoryStream(json)).Build());
            }
            catch (Exception e) when (e is FormatException or InvalidDataException or JsonException or IOException)
            {
                return [FileCheck.Refuse(file, Describe(e))];
            }
        }
        return Check(path, builder.Build());
    }

    private static List<ConfigurationProblem> Check(string path, IConfiguration configuration)
    {
        var sections = Sections(configuration).ToList();

        // A value with this name in another section is something else, such as a log level.
        var own = sections
            .Where(section => IsOwn(section.Key) && (section.Path == section.Key || section.GetChildren().Any())).ToList();
        List<ConfigurationProblem> problems = [.. own.SelectMany(section => CheckSection(path, section))];
        var akka = configuration.GetSection("Akka");
        var hasAkka = akka.GetChildren().Any(section => !IsOwn(section.Key));
        if (hasAkka)
            problems.AddRange(CheckAkka(path, akka));
        var texts = sections.Where(section => section.Value is { } value && TextPattern().IsMatch(value)).ToList();
        foreach (var section in texts)
        {
            problems.AddRange(FileCheck.CheckHocon(path, section.Value!).Select(
                problem => problem.Key == path ? problem with { Key = section.Path } : problem));
        }
        if (own.Count > 0)
            return problems;
        var similar = configuration.GetChildren()
            .FirstOrDefault(section => EditDistance.Nearest(Simplify(section.Key), [Simplify(Section)]) is not null);
        if (similar is not null)
            problems.Add(Unknown(similar.Key, $"unknown section. Did you mean {Section}?"));
        else if (!hasAkka && texts.Count == 0)
            problems.Add(Unknown(Section, NoSection) with { Kind = ProblemKind.Unverified });
        return problems;
    }

    /// <summary>Programs pass this section to AddHocon, or bind it to classes with other names, such as ClusterOptions.</summary>
    private static IEnumerable<ConfigurationProblem> CheckAkka(string path, IConfigurationSection akka)
    {
        var names = akka.GetChildren().Where(section => !IsOwn(section.Key))
            .SelectMany(section => Sections(section).Prepend(section)).Select(section => section.Key).ToList();
        var hasHoconName = names.Any(name => name.Contains('-', StringComparison.Ordinal) && AkkaKeys.IsName(name));
        if (!hasHoconName && names.Any(name => name.Any(char.IsUpper)))
        {
            const string Message = "not checked, because its names seem to belong to classes of the program, not to HOCON";
            return [new(ProblemSeverity.Warning, akka.Path, null, Message, ProblemKind.Unverified)];
        }
        return FileCheck.CheckHocon(path, akka.ToHocon()).Select(problem => problem.Kind == ProblemKind.UnknownKey
            ? problem with { Message = $"{problem.Message} This only applies if the program passes the section to AddHocon." }
            : problem);
    }

    private static IEnumerable<ConfigurationProblem> CheckSection(string path, IConfigurationSection section)
    {
        var settings = new SettingsSection(section);
        if (settings.Problems.Count > 0)
            return [.. settings.Problems, .. settings.Warnings];
        var misread = Sections(section).Where(item => item.Value is { } text && Typography.FindAround(text) is not null)
            .Select(item => new ConfigurationProblem(
                ProblemSeverity.Error, item.Path, null, Typography.FindAround(item.Value!)!, ProblemKind.WrongValue));
        try
        {
            var tls = (settings.CreateTls() ?? new()) with { Secret = settings.Secret };
            if (ModeRules.HasSecret(settings.Settings, tls)
                || settings.Settings is { TlsMode: not TlsMode.Auto, TlsCertificatePath: not "" })
            {
                TransportTls.Create(settings.Settings, tls, NoLogger.Instance, TimeProvider.System)?.Dispose();
            }
            var hocon = SettingKeys.SectionOf(settings.Settings.ToConfig());
            var types = ProgramFolder.CheckFastMessages(path, hocon)
                .Select(problem => problem with { Key = $"{section.Path}:{nameof(UdpSettings.FastMessages)}" });
            IConfigurationSection? ItemOf(string key) => Sections(section).FirstOrDefault(
                item =>
                    Simplify(item.Path[section.Path.Length..].Replace(':', '.')) == Simplify(key[SettingKeys.Section.Length..]));
            var units = SettingKeys.All
                .Select(key => ItemOf(key.FullName) is { } item ? MissingUnits.Check(key, item.Path, item.Value) : null)
                .OfType<ConfigurationProblem>();
            var risks = RiskySettings.OfTls(settings.Settings).Concat(FindMissingMode(settings.Settings, tls))
                .Select(problem => problem with { Key = ItemOf(problem.Key)?.Path ?? problem.Key });
            return [.. misread, .. types, .. risks, .. units.Union(settings.Warnings)];
        }
        catch (ConfigurationException e)
        {
            return [new(ProblemSeverity.Error, section.Path, null, e.Message, ProblemKind.Certificate), .. settings.Warnings];
        }
    }

    /// <summary>A warning, because the program may set the rest in code.</summary>
    private static IEnumerable<ConfigurationProblem> FindMissingMode(UdpSettings settings, TlsOptions tls)
    {
        const string Message = "a node only starts if the program also sets a mode, and a certificate if that is missing";
        if (ModeRules.ModeOf(settings, tls) != TlsMode.Auto || settings.TlsEnabled || settings.TlsAcceptPlain)
            return [];
        return ProtectionKeys.All.Where(key => ProtectionKeys.IsNamed(key, settings)).Take(1)
            .Select(key => ConfigurationProblem.Warning($"{SettingKeys.Section}.{key}", null, Message));
    }

    private static IEnumerable<IConfigurationSection> Sections(IConfiguration parent) =>
        parent.GetChildren().SelectMany(section => Sections(section).Prepend(section));

    private static string Describe(Exception e)
    {
        var cause = e.GetBaseException();
        return cause is JsonException json
            ? $"line {json.LineNumber + 1}: .NET can't read this JSON. {json.Message.Split(" LineNumber:")[0]}"
            : $".NET can't read this JSON. {cause.Message}";
    }

    private static ConfigurationProblem Unknown(string key, string message) =>
        new(ProblemSeverity.Warning, key, null, message, ProblemKind.UnknownKey);

    private static bool IsOwn(string name) => Simplify(name) == Simplify(Section);

    private static string Simplify(string name) =>
        name.Replace("-", "", StringComparison.Ordinal).Replace("_", "", StringComparison.Ordinal).ToLowerInvariant();

    /// <summary>JSON that Akka reads as HOCON.</summary>
    [GeneratedRegex("""^\s*\{?\s*"?(akka|actor-udp)\b""")]
    private static partial Regex HoconPattern();

    [GeneratedRegex(
        """^(\s|//[^\n]*\n)*\{.*"ActorUdp"\s*:""",
        RegexOptions.IgnoreCase | RegexOptions.Singleline | RegexOptions.NonBacktracking)]
    private static partial Regex SectionPattern();

    /// <summary>HOCON in a value. Addresses such as akka.tcp://shop@a:9000 and names such as akka.conf don't match.</summary>
    [GeneratedRegex("""^\s*"?(akka|actor-udp)"?(\.[\w"-]+)*\s*([{=]|:[\s{"\[])""")]
    private static partial Regex TextPattern();
}
