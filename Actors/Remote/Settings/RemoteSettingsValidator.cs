using ActorUdp.Configuration;
using Akka.Configuration.Hocon;

namespace ActorUdp.Remote.Settings;

/// <summary>Finds settings of Akka.Remote and Akka.Cluster that don't work with ActorUdp.</summary>
internal static class RemoteSettingsValidator
{
    private const string QuarantineAfterSilence = RemotingInternals.QuarantineAfterSilence;
    private const string TlsEnabled = "actor-udp.tls.enabled";
    public const string SeedNodes = "akka.cluster.seed-nodes";

    /// <summary>Checks everything that is known before Akka's transport has started.</summary>
    /// <param name="config">The configuration with the defaults of Akka.Remote.</param>
    /// <param name="transports">The names of Akka's transports.</param>
    public static IEnumerable<ConfigurationProblem> Check(Config config, IList<string> transports)
    {
        if (transports.Count == 0)
        {
            yield return Wrong(TransportSections.Enabled, "[]", "must name a transport, because it has the address of this node");
            yield break;
        }
        foreach (var name in transports.Where(name => string.IsNullOrWhiteSpace(config.GetString($"{name}.transport-class", ""))))
        {
            yield return Wrong(
                TransportSections.Enabled,
                name,
                $"this section has no transport-class. Akka's transport is {TransportSections.Default}");
        }
        var silence = config.GetTimeSpan(QuarantineAfterSilence);
        if (silence < RemotingInternals.Never)
        {
            const string Problem = "doesn't work with ActorUdp, which leaves Akka's TCP connections idle. Remove the setting.";
            yield return Wrong(QuarantineAfterSilence, config.GetString(QuarantineAfterSilence), Problem);
        }
        var section = transports[0];
        var choices = OwnSection.In(config);
        foreach (var key in OwnSection.ChosenAddressKeys(config))
        {
            if (Agrees(choices.GetValue(key), config.GetValue($"{section}.{key}")))
                continue;
            var problem = $"is not allowed with Akka.Remote, which uses the address of {section}. Remove the setting.";
            yield return Wrong($"{OwnSection.Name}.{key}", choices.GetString(key), problem);
        }

        // Before Akka opens its port without TLS.
        UdpSettings Own() =>
            SettingsReader.Read(SettingKeys.SectionOf(config), [], AkkaTls.Add(RemoteDefaults.Settings, config, section));
        foreach (var problem in MisspeltSecrets.BesideSection(config, Own))
            yield return problem;
        var transport = config.GetConfig(section);
        var isEnabled = transport.GetBoolean("enable-ssl", false);
        if (RemoteDefaults.IsTcp(transport)
            && OwnSection.Sets(choices, ProtectionKeys.Enabled)
            && SettingsReader.Read(SettingKeys.SectionOf(config), []) is { TlsMode: TlsMode.Auto, TlsSecretFile: "" } own
            && own.TlsEnabled != isEnabled)
        {
            var akka = $"{section}.enable-ssl";
            var problem = $"{akka} = {(isEnabled ? "on" : "off")} applies to TCP and UDP. Set only {akka}.";
            yield return Wrong(TlsEnabled, choices.GetString(ProtectionKeys.Enabled), problem);
        }
    }

    /// <summary>Checks the seed nodes. Akka logs an error for wrong ones that doesn't say what to do, and never joins.</summary>
    /// <param name="config">The configuration of the actor system.</param>
    /// <param name="protocols">The protocols of this node's addresses.</param>
    public static IEnumerable<ConfigurationProblem> CheckSeedNodes(Config config, IReadOnlyCollection<string> protocols) => config
        .GetStringList(SeedNodes, [])
        .Where(seed => !protocols.Contains(seed.Split("://")[0]))
        .Select(seed => Wrong(SeedNodes, seed, AdviceFor(seed, protocols)));

    /// <summary>Finds seed nodes that a node starts with, but never joins.</summary>
    public static IEnumerable<ConfigurationProblem> CheckSeedNames(Config config)
    {
        var seeds = config.GetStringList(SeedNodes, []).Where(seed => seed.Contains("://", StringComparison.Ordinal)).ToList();
        Address?[] addresses = [.. seeds.Select(seed => Address.TryParse(seed, out var address) ? address : null)];
        if (Array.FindIndex(addresses, address => address?.Port is null) is >= 0 and var wrong)
            yield return Wrong(SeedNodes, seeds[wrong], "must be an address such as akka.tcp://SYSTEM@HOST:PORT");
        else if (addresses.DistinctBy(address => address!.System).Count() > 1)
            yield return Wrong(SeedNodes, string.Join(", ", seeds), "all seed nodes must have the name of the same actor system");
    }

    /// <summary>
    /// The protocols that a node's addresses will have. Null: adapters or transports of the application decide that.
    /// </summary>
    /// <param name="config">The result of <see cref="TransportSections.Resolve"/>.</param>
    public static string[]? ProtocolsOf(Config config)
    {
        List<string> protocols = [];
        foreach (var section in TransportSections.Names(config))
        {
            var transport = config.GetConfig(section);
            var isTcp = RemoteDefaults.IsTcp(transport);
            if (transport.GetStringList("applied-adapters", []).Count > 0
                || (isTcp && !TransportSections.IsDotNetty(config, section)))
            {
                return null;
            }
            protocols.Add(isTcp && transport.GetBoolean("enable-ssl", false) ? "akka.ssl.tcp" : "akka.tcp");
        }
        return [.. protocols];
    }

    public static ConfigurationProblem Wrong(string key, string value, string message) =>
        new(ProblemSeverity.Error, key, value, message, ProblemKind.Relation);

    // Settings from code keep each choice. Port 0 and an empty name leave the choice to the node.
    private static bool Agrees(HoconValue own, HoconValue? akka) =>
        SettingText.IsChosen(own) && (own.GetString() is "" or "0" || own.GetString() == akka?.GetString());

    private static string AdviceFor(string seed, IReadOnlyCollection<string> protocols)
    {
        var own = protocols.First();
        if (seed.Split("://", 2) is not [var protocol, var node] || !node.Contains('@', StringComparison.Ordinal))
            return $"must be an address such as {own}://SYSTEM@HOST:PORT";
        return protocols.Any(other => WithoutTls(other) == WithoutTls(protocol))
            ? $"the address of this node begins with {own}://. Use TLS on all nodes or on none."
            : $"the address of this node begins with {own}://, also when messages use UDP. Write {own}://{node}";

        static string WithoutTls(string protocol) => protocol.Replace(".ssl.", ".", StringComparison.Ordinal);
    }
}
