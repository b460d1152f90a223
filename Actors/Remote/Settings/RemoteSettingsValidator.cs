using ActorUdp.Configuration;

namespace ActorUdp.Remote;

/// <summary>Finds settings of Akka.Remote and Akka.Cluster that don't work with ActorUdp.</summary>
internal static class RemoteSettingsValidator
{
    private const string Transports = "akka.remote.enabled-transports";
    private const string QuarantineAfterSilence = RemotingInternals.QuarantineAfterSilence;
    private const string TlsEnabled = "actor-udp.tls.enabled";
    public const string SeedNodes = "akka.cluster.seed-nodes";

    public static readonly string[] AddressKeys =
        ["actor-udp.hostname", "actor-udp.port", "actor-udp.public-hostname", "actor-udp.public-port"];

    /// <summary>Checks everything that is known before Akka's transport has started.</summary>
    /// <param name="config">The configuration with the defaults of Akka.Remote.</param>
    /// <param name="transports">The names of Akka's transports.</param>
    public static IEnumerable<ConfigurationProblem> Check(Config config, IList<string> transports)
    {
        if (transports.Count == 0)
        {
            yield return Wrong(Transports, "[]", "must name a transport, because it has the address of this node");
            yield break;
        }
        var silence = config.GetTimeSpan(QuarantineAfterSilence);
        if (silence < RemoteDefaults.Never)
        {
            const string Problem = "doesn't work with ActorUdp, which leaves Akka's TCP connections idle. Remove the setting.";
            yield return Wrong(QuarantineAfterSilence, config.GetString(QuarantineAfterSilence), Problem);
        }
        var section = transports[0];
        foreach (var key in AddressKeys.Where(config.HasPath))
        {
            var problem = $"is not allowed with Akka.Remote, which uses the address of {section}. Remove the setting.";
            yield return Wrong(key, config.GetString(key), problem);
        }

        // Before Akka opens its port without TLS.
        UdpSettings Own() =>
            SettingsValidator.Read(SettingKeys.SectionOf(config), [], AkkaTls.Add(RemoteDefaults.Settings, config, section));
        foreach (var problem in MisspeltSecrets.BesideSection(config, Own))
            yield return problem;
        var transport = config.GetConfig(section);
        var isEnabled = transport.GetBoolean("enable-ssl", false);
        if (RemoteDefaults.IsTcp(transport)
            && config.HasPath(TlsEnabled)
            && SettingsValidator.Read(SettingKeys.SectionOf(config), []) is { TlsMode: TlsMode.Auto, TlsSecretFile: "" } own
            && own.TlsEnabled != isEnabled)
        {
            var akka = $"{section}.enable-ssl";
            var problem = $"{akka} = {(isEnabled ? "on" : "off")} applies to TCP and UDP. Set only {akka}.";
            yield return Wrong(TlsEnabled, config.GetString(TlsEnabled), problem);
        }
    }

    /// <summary>Checks the seed nodes. Akka logs an error for wrong ones that doesn't say what to do, and never joins.</summary>
    /// <param name="config">The configuration of the actor system.</param>
    /// <param name="protocols">The protocols of this node's addresses.</param>
    public static IEnumerable<ConfigurationProblem> CheckSeedNodes(Config config, IReadOnlyCollection<string> protocols) => config
        .GetStringList(SeedNodes, [])
        .Where(seed => !protocols.Contains(seed.Split("://")[0]))
        .Select(seed => Wrong(SeedNodes, seed, seed.StartsWith("akka.", StringComparison.Ordinal)
            ? $"the address of this node begins with {protocols.First()}://. Use TLS on all nodes or on none."
            : $"must be an address such as {protocols.First()}://SYSTEM@HOST:PORT"));

    public static ConfigurationProblem Wrong(string key, string value, string message) =>
        new(ProblemSeverity.Error, key, value, message, ProblemKind.Relation);
}
