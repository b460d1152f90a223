using ActorUdp.Configuration;
using ActorUdp.Remote;
using Akka.Actor.Setup;
using static ActorUdp.Remote.RemoteSettingsValidator;

namespace ActorUdp.Cli.Checks;

/// <summary>Checks the configuration of a node as its start would, without starting it.</summary>
internal static class NodeFile
{
    private const string Provider = "akka.actor.provider";

    private static readonly Lazy<Config> _akka =
        new(() => ConfigurationFactory.FromResource("Akka.Remote.Configuration.Remote.conf", typeof(Akka.Remote.RemoteSettings).Assembly));

    /// <summary>
    /// Like <see cref="SettingsValidator.CheckFile(string)"/>. If messages of Akka use ActorUdp, also checks the settings of Akka
    /// that apply to it.
    /// </summary>
    /// <param name="path">The path of the file.</param>
    /// <returns>All problems. Empty if there are none.</returns>
    public static IReadOnlyList<ConfigurationProblem> CheckFile(string path) => SettingsValidator.CheckFile(path, file => CheckContent(file, path));

    /// <summary>Like <see cref="CheckFile"/>, for text that is already read.</summary>
    /// <param name="file">The content of the file.</param>
    /// <param name="path">Its path.</param>
    public static IReadOnlyList<ConfigurationProblem> CheckContent(Config file, string path) => SettingsValidator.OrMissing(
        UsesActorUdp(file) ? CheckNode(file, path) : SettingsValidator.CheckNode(file),
        !file.IsEmpty && (file.HasPath("akka") || file.HasPath(SettingKeys.Section)));

    /// <summary>Finds seed nodes that a node starts with, but never joins.</summary>
    private static IEnumerable<ConfigurationProblem> CheckSeedNames(Config config)
    {
        var seeds = config.GetStringList(SeedNodes, []).Where(seed => seed.Contains("://", StringComparison.Ordinal)).ToList();
        Address?[] addresses = [.. seeds.Select(seed => Address.TryParse(seed, out var address) ? address : null)];
        if (Array.FindIndex(addresses, address => address?.Port is null) is >= 0 and var wrong)
            yield return Wrong(SeedNodes, seeds[wrong], "must be an address such as akka.tcp://SYSTEM@HOST:PORT");
        else if (addresses.DistinctBy(address => address!.System).Count() > 1)
            yield return Wrong(SeedNodes, string.Join(", ", seeds), "all seed nodes must have the name of the same actor system");
    }

    /// <summary>
    /// With Akka.Hosting, <c>WithActorUdp</c> replaces Akka's providers. A program that sets the address of ActorUdp uses channels beside
    /// Akka.Remote.
    /// </summary>
    public static bool UsesActorUdp(Config file) => !file.IsEmpty && (file.GetString(Provider, "") is { Length: > 0 } provider && !IsOfAkka(provider)
        ? provider.Contains("Udp", StringComparison.Ordinal)
        : (file.HasPath(Provider) || file.HasPath("akka.remote") || file.HasPath("akka.cluster")) && !AddressKeys.Any(file.HasPath));

    private static bool IsOfAkka(string provider) =>
        provider is "cluster" or "remote" || provider.StartsWith("Akka.Cluster.", StringComparison.Ordinal) || provider.StartsWith("Akka.Remote.", StringComparison.Ordinal);

    private static IReadOnlyList<ConfigurationProblem> CheckNode(Config file, string path)
    {
        List<ConfigurationProblem> problems = [.. SettingsValidator.Check(file, RemoteDefaults.Settings)];
        if (file.GetString(Provider, "") is { Length: > 0 } provider && CheckProvider(provider) is { } wrong)
            problems.Insert(0, wrong);
        try
        {
            var config = file.WithFallback(RemoteDefaults.Fallback).WithFallback(_akka.Value);
            var akka = new Akka.Remote.RemoteSettings(config);
            problems.InsertRange(0, Check(config, akka.TransportNames));

            // Adapters change the protocol. With Akka.Hosting, code may turn on TLS.
            if (akka.Transports.Length > 0
                && akka.Transports.All(transport => transport.Adapters.Count == 0)
                && (file.HasPath(Provider) || file.HasPath($"{akka.TransportNames[0]}.enable-ssl")))
            {
                problems.InsertRange(0, CheckSeedNodes(config, [.. akka.Transports.Select(ProtocolOf)]));
            }
            if (!HasErrors(problems))
                problems.InsertRange(0, CheckSeedNames(config));
            if (!HasErrors(problems))
            {
                var transport = akka.Transports[0].Config;
                problems.InsertRange(0, RemoteDefaults.CheckAddress(RemoteDefaults.AddressOf(transport, AddressOf(transport)), akka.TransportNames[0]));
                problems.InsertRange(0, ProgramFolder.CheckFastMessages(path, SettingKeys.SectionOf(file)));

                // Code may add a cluster and a certificate.
                problems.AddRange(UnusedSettings.Find(file, RemoteDefaults.IsTcp(transport), hasCluster: true, hasCertificate: true));
            }

            // Code may set the certificate instead.
            if (!HasErrors(problems)
                && (file.HasPath($"{akka.TransportNames[0]}.ssl.certificate") || file.HasPath("actor-udp.tls.certificate")
                    || file.HasPath("actor-udp.tls.secret-file")))
            {
                problems.InsertRange(0, CheckCertificates(config, akka.TransportNames[0]));
            }
        }
        catch (Exception e)
        {
            // Akka, which would throw the same when it starts, has no exception type for values of the wrong type.
            problems.Insert(0, new(ProblemSeverity.Error, "akka.remote", null, e.Message, ProblemKind.WrongValue));
        }
        return problems;
    }

    private static ConfigurationProblem? CheckProvider(string provider)
    {
        var own = NameOf(typeof(UdpClusterActorRefProvider));
        if (IsOfAkka(provider))
        {
            var problem = $"messages use Akka's own transport, unless the program calls WithActorUdp(). Without Akka.Hosting, set {own}.";
            return new(ProblemSeverity.Warning, Provider, provider, problem, ProblemKind.Unverified);
        }

        // Akka looks for types without an assembly in its own one.
        return Type.GetType(provider, null, (assembly, name, _) => (assembly ?? typeof(ActorSystem).Assembly).GetType(name)) is null
            ? Wrong(Provider, provider, $"there is no such type. Set {own}, or {NameOf(typeof(UdpRemoteActorRefProvider))} for a node without Akka.Cluster.")
            : null;

        static string NameOf(Type type) => $"\"{type.FullName}, {type.Assembly.GetName().Name}\"";
    }

    private static bool HasErrors(List<ConfigurationProblem> problems) => problems.Any(problem => problem.Severity == ProblemSeverity.Error);

    /// <summary>The address that a node will have. The operating system chooses a missing part.</summary>
    private static Address AddressOf(Config transport)
    {
        string[] hosts = [transport.GetString("public-hostname", ""), transport.GetString("hostname", ""), "localhost"];
        int[] ports = [transport.GetInt("public-port"), transport.GetInt("port"), 1];
        return new Address("akka.tcp", "check", hosts.First(host => !string.IsNullOrEmpty(host)), ports.First(port => port != 0));
    }

    private static IEnumerable<ConfigurationProblem> CheckCertificates(Config config, string transport)
    {
        string? problem;
        try
        {
            // Akka starts with certificates that other nodes refuse.
            using var tls = AkkaTls.Create(ActorSystemSetup.Empty, config, transport, NoLogger.Instance, TimeProvider.System);
            problem = tls?.Shared is null ? null : tls.Warning;
        }
        catch (ConfigurationException e)
        {
            problem = e.Message;
        }

        // The message begins with the key.
        var section = problem?.StartsWith(transport, StringComparison.Ordinal) == true ? $"{transport}.ssl" : $"{SettingKeys.Section}.tls";
        return problem is null ? [] : [new(ProblemSeverity.Error, section, null, problem.Replace($"{section}.", "", StringComparison.Ordinal), ProblemKind.Certificate)];
    }

    private static string ProtocolOf(Akka.Remote.RemoteSettings.TransportSettings transport) =>
        RemoteDefaults.IsTcp(transport.Config) && transport.Config.GetBoolean("enable-ssl", false) ? "akka.ssl.tcp" : "akka.tcp";
}
