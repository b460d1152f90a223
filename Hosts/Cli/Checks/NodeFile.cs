using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Remote;
using ActorUdp.Remote.Settings;
using ActorUdp.Remote.Sharding;
using ActorUdp.Security;
using Akka.Actor.Setup;
using static ActorUdp.Remote.Settings.RemoteSettingsValidator;

namespace ActorUdp.Cli.Checks;

/// <summary>Checks the configuration of a node as its start would, without starting it.</summary>
internal static class NodeFile
{
    private const string Provider = "akka.actor.provider";

    private static readonly Lazy<Config> _akka =
        new(() => ConfigurationFactory.FromResource(
            "Akka.Remote.Configuration.Remote.conf", typeof(Akka.Remote.RemoteSettings).Assembly));

    /// <summary>
    /// Like <see cref="SettingsValidator.CheckFile(string)"/>. If messages of Akka use ActorUdp, also checks the settings of Akka
    /// that apply to it.
    /// </summary>
    /// <param name="path">The path of the file.</param>
    /// <returns>All problems. Empty if there are none.</returns>
    public static IReadOnlyList<ConfigurationProblem> CheckFile(string path) =>
        SettingsValidator.CheckFile(path, file => CheckContent(file, path));

    /// <summary>Like <see cref="CheckFile"/>, for text that is already read.</summary>
    /// <param name="file">The content of the file.</param>
    /// <param name="path">Its path.</param>
    public static IReadOnlyList<ConfigurationProblem> CheckContent(Config file, string path)
    {
        List<ConfigurationProblem> problems =
            [.. CheckProvider(file), .. UsesActorUdp(file) ? CheckNode(file, path) : SettingsValidator.CheckNode(file)];
        if (!HasErrors(problems))
            problems.AddRange(MissingUnits.InSection(SettingKeys.SectionOf(file), () => SettingKeys.All));
        return SettingsValidator.OrMissing(
            [.. problems.OrderBy(problem => problem.Severity != ProblemSeverity.Error)],
            !file.IsEmpty && (file.HasPath("akka") || file.HasPath(SettingKeys.Section)));
    }

    /// <summary>
    /// With Akka.Hosting, <c>WithActorUdp</c> replaces Akka's providers. A program that sets the address of ActorUdp uses
    /// channels beside Akka.Remote.
    /// </summary>
    public static bool UsesActorUdp(Config file) =>
        !file.IsEmpty && (file.GetString(Provider, "") is { Length: > 0 } provider && !IsOfAkka(provider)
            ? provider.Contains("Udp", StringComparison.Ordinal)
            : (file.HasPath(Provider) || file.HasPath("akka.remote") || file.HasPath("akka.cluster")) && !HasOwnAddress(file));

    /// <summary>Without a provider in the file, Akka.Hosting sets one that has Akka.Cluster.</summary>
    public static bool HasCluster(Config file) =>
        file.GetString(Provider, "")?.Split(',', StringSplitOptions.TrimEntries) switch
        {
            ["remote"] => false,
            [var type, _, ..] => !type.EndsWith("RemoteActorRefProvider", StringComparison.Ordinal),
            _ => true,
        };

    /// <summary>A provider as the value of <c>akka.actor.provider</c>.</summary>
    public static string NameOf(Type provider) => $"\"{provider.FullName}, {provider.Assembly.GetName().Name}\"";

    private static bool HasOwnAddress(Config file) => OwnSection.ChosenAddressKeys(file).Length > 0;

    private static bool IsOfAkka(string provider) =>
        provider is "cluster" or "remote" || provider.StartsWith("Akka.Cluster.", StringComparison.Ordinal)
        || provider.StartsWith("Akka.Remote.", StringComparison.Ordinal);

    private static IReadOnlyList<ConfigurationProblem> CheckNode(Config file, string path)
    {
        List<ConfigurationProblem> problems = [];
        var defaults = RemoteDefaults.Settings;
        IReadOnlyList<ConfigurationProblem>? own = null;
        bool IsValid() => !HasErrors(problems) && !HasErrors(own ??= SettingsValidator.Check(file, defaults));
        try
        {
            var written = file.WithFallback(RemoteDefaults.Fallback).WithFallback(_akka.Value);
            var config = TransportSections.Resolve(written);
            var akka = new Akka.Remote.RemoteSettings(config);
            void Add(IEnumerable<ConfigurationProblem> found) =>
                problems.AddRange(found.Select(problem => TransportSections.AsWritten(written, problem)));
            Add(Check(config, akka.TransportNames));
            if (akka.TransportNames is not [var section, ..])
                return [.. problems, .. SettingsValidator.Check(file, defaults)];
            defaults = new RaisedLimits(config).Apply(defaults);
            var resolved = TransportSections.Resolve(file);

            // With Akka.Hosting, code may turn on TLS.
            if (ProtocolsOf(config) is { } protocols)
            {
                var isKnown = file.HasPath(Provider) || resolved.HasPath($"{section}.enable-ssl");
                Add(CheckSeedNodes(config, isKnown ? protocols : [.. protocols, "akka.ssl.tcp"]));
            }
            if (IsValid())
            {
                var transport = config.GetConfig(section);
                Add(RemoteDefaults.CheckAddress(RemoteDefaults.AddressOf(transport, AddressOf(transport)), section));
                Add(ProgramFolder.CheckFastMessages(path, SettingKeys.SectionOf(file)));
            }

            // Code may set the certificate instead.
            string[] certificates = [$"{section}.ssl.certificate", "actor-udp.tls.certificate", "actor-udp.tls.secret-file"];
            var hasCertificate = certificates.Any(resolved.HasPath);
            if (IsValid() && hasCertificate)
                Add(CheckCertificates(config, section));
            if (!HasErrors(own ??= SettingsValidator.Check(file, defaults))
                && problems.All(problem => problem.Kind != ProblemKind.WrongValue))
            {
                var settings = SettingsReader.Read(SettingKeys.SectionOf(file), [], AkkaTls.Add(defaults, config, section));
                Add(CheckPath(config, settings, HasCluster(file)));
                problems.AddRange([.. NodeWarnings.Find(written, settings, HasCluster(file), hasCertificate: true)
                    .Where(warning => !problems.Any(problem => problem.Key == warning.Key))]);
                problems.AddRange(CheckCoordinator(file));
            }
        }
        catch (Exception e)
        {
            // Akka, which would throw the same when it starts, has no exception type for values of the wrong type.
            problems.Insert(0, new(ProblemSeverity.Error, "akka.remote", null, e.Message, ProblemKind.WrongValue));
        }
        return [.. problems, .. own ?? SettingsValidator.Check(file, defaults)];
    }

    /// <summary>Only a running node can see a service mesh.</summary>
    private static IEnumerable<ConfigurationProblem> CheckPath(Config config, UdpSettings settings, bool hasCluster)
    {
        const string Key = "actor-udp.path";
        if (TcpProtection.Find(config, settings, settings.TlsMode, network: null) is not { } protection)
            return [];
        return TcpProtection.FindNeedForUdp(config, settings, hasCluster) is { } need
            ? [Wrong(Key, "auto", PathRule.Conflict(protection, need))]
            : [ConfigurationProblem.Warning(Key, "auto", PathRule.Explain(protection))];
    }

    /// <summary>A node with another provider doesn't run ActorUdp's code, so it may be unable to warn.</summary>
    private static IEnumerable<ConfigurationProblem> CheckProvider(Config file)
    {
        if (file.IsEmpty || file.GetString(Provider, "") is not { Length: > 0 } provider
            || provider == "local" || provider.StartsWith("Akka.Actor.", StringComparison.Ordinal))
        {
            yield break;
        }
        var (cluster, remote) = (NameOf(typeof(UdpClusterActorRefProvider)), NameOf(typeof(UdpRemoteActorRefProvider)));
        if (provider.Contains("Udp", StringComparison.Ordinal)
            || !(IsOfAkka(provider) || provider.Contains(',', StringComparison.Ordinal)))
        {
            // Akka looks for types without an assembly in its own one.
            if (Type.GetType(
                provider, null, (assembly, name, _) => (assembly ?? typeof(ActorSystem).Assembly).GetType(name)) is null)
            {
                yield return Wrong(
                    Provider, provider, $"there is no such type. Set {cluster}, or {remote} for a node without Akka.Cluster.");
            }
            yield break;
        }

        var wantsCluster = HasCluster(file) || file.HasPath(SeedNodes);
        var remedy = $"Without Akka.Hosting, set {(wantsCluster ? cluster : remote)}.";
        var resolved = TransportSections.Resolve(file);
        var hasSsl = TransportSections.Names(file).All(section => TransportSections.HasSsl(resolved, section));
        var unprotected = hasSsl ? null : Oversights.FindTlsBesideAkka(file);
        if (HasOwnAddress(file))
        {
            // Such a program only wants ActorUdp for its channels.
            if (unprotected is not null)
                yield return unprotected with { Severity = ProblemSeverity.Error, Kind = ProblemKind.Relation };
        }
        else if (unprotected is not null)
        {
            var message = $"{unprotected.Message}, and {Provider} is {provider}. {remedy} "
                + $"With Akka.Hosting, call WithActorUdp(), and remove {Provider}.";
            yield return unprotected with { Severity = ProblemSeverity.Error, Kind = ProblemKind.Relation, Message = message };
        }
        else
        {
            yield return ConfigurationProblem.Warning(Provider, provider, IsOfAkka(provider)
                ? $"messages use Akka's own transport, unless the program calls WithActorUdp(). {remedy}"
                : "with this provider, messages don't use ActorUdp. ActorUdp is a provider, too, "
                    + "and an actor system can only have one. "
                    + remedy);
        }
    }

    /// <summary>A note, because code may set the store. At a node, <see cref="CoordinatorCheck"/> warns.</summary>
    private static IEnumerable<ConfigurationProblem> CheckCoordinator(Config file)
    {
        const string Sharding = "akka.cluster.sharding", Mode = $"{Sharding}.state-store-mode",
            Memory = "akka.persistence.journal.inmem";
        string?[] journals =
            [file.GetString($"{Sharding}.journal-plugin-id", ""), file.GetString("akka.persistence.journal.plugin", ""), Memory];
        if (HasCluster(file) && file.HasPath(Sharding)
            && string.Equals(file.GetString(Mode, "persistence"), "persistence", StringComparison.OrdinalIgnoreCase)
            && journals.First(journal => !string.IsNullOrEmpty(journal)) == Memory)
        {
            yield return ConfigurationProblem.Note(
                Mode, "persistence",
                "unless the program sets another store, the shard coordinator keeps its state in the in-memory journal, "
                    + "and entities can run on two nodes at once. Set ddata, or use a shared journal "
                    + $"({Manual.At("docs/guide/deployments.md#prepare-sharding")})");
        }
    }

    private static bool HasErrors(IEnumerable<ConfigurationProblem> problems) =>
        problems.Any(problem => problem.Severity == ProblemSeverity.Error);

    /// <summary>The address that a node will have. The operating system chooses a missing part.</summary>
    private static Address AddressOf(Config transport)
    {
        string[] hosts = [transport.GetString("public-hostname", ""), transport.GetString("hostname", ""), "localhost"];
        int[] ports = [transport.GetInt("public-port"), transport.GetInt("port"), 1];
        return new Address(
            "akka.tcp", "check", hosts.First(host => !string.IsNullOrWhiteSpace(host)), ports.First(port => port != 0));
    }

    private static IEnumerable<ConfigurationProblem> CheckCertificates(Config config, string transport)
    {
        string? problem;
        try
        {
            // Akka starts with certificates that other nodes refuse.
            using var tls = AkkaTls.Create(ActorSystemSetup.Empty, config, transport, NoLogger.Instance, TimeProvider.System);
            if (tls is { Node.HasMode: true })
                TcpSettings.Validate(config, tls.Node.Mode);
            problem = tls?.Shared is null ? null : tls.Warning;
        }
        catch (ConfigurationException e)
        {
            problem = e.Message;
        }

        // The message begins with the key.
        var section = problem?.StartsWith($"{transport}.ssl", StringComparison.Ordinal) == true
            ? $"{transport}.ssl"
            : $"{SettingKeys.Section}.tls";
        return problem is null
            ? []
            : [new(
                ProblemSeverity.Error, section, null,
                problem.Replace($"{section}.", "", StringComparison.Ordinal), ProblemKind.Certificate)];
    }
}
