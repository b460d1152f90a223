using ActorUdp.Configuration;
using Akka.Cluster;

namespace ActorUdp.Remote.Settings;

/// <summary>
/// What is doubtful in the configuration of an Akka node that starts. The node logs this list, and <c>actorudp check</c> prints
/// it. <see cref="SettingsReader.ReadRoot"/> does the same for what concerns every node.
/// </summary>
internal static class NodeWarnings
{
    /// <param name="config">The configuration as it is written, with the defaults of Akka.Remote.</param>
    /// <param name="settings">The settings of ActorUdp that result from it.</param>
    /// <param name="hasCluster">Whether the provider has Akka.Cluster.</param>
    /// <param name="hasCertificate">Whether the node has a secret or a certificate.</param>
    /// <param name="isHosted">Whether the configuration may contain the options of Akka.Hosting.</param>
    public static IEnumerable<ConfigurationProblem> Find(
        Config config, UdpSettings settings, bool hasCluster, bool hasCertificate, bool isHosted = false)
    {
        var resolved = TransportSections.Resolve(config);
        var hasTcp = RemoteDefaults.IsTcp(resolved.GetConfig(TransportSections.Names(config)[0]));
        return
        [
            .. hasCluster ? RemoteSettingsValidator.CheckSeedNames(config) : [],
            .. AkkaKeys.Find(config, isHosted),
            .. RiskySettings.Find(config, settings, hasCluster),
            .. new RaisedLimits(resolved).FindStricter(settings).Select(problem => TransportSections.AsWritten(config, problem)),
            .. UnusedSettings.Find(config, hasTcp, hasCluster, hasCertificate),
            .. TcpOnlySettings.Find(config, settings.Path),
        ];
    }

    /// <summary>Logs the list. Nothing in it prevents the start.</summary>
    public static void Log(LocalNode local, UdpSettings settings)
    {
        var (config, log) = (local.System.Settings.Config, local.MessageLog);
        try
        {
            // Reading such a value would overflow the stack.
            if (Substitutions.FindProblem(config.Root) is { } substitution)
                throw new ConfigurationException(substitution);

            // WithActorUdp sets the provider in this way.
            var isHosted = local.System.Settings.Setup.Get<BootstrapSetup>()
                is { HasValue: true, Value.ActorRefProvider.HasValue: true };
            foreach (var problem in Find(
                config, settings, local.Provider is ClusterActorRefProvider, local.Tls is not null, isHosted))
            {
                if (problem.Severity == ProblemSeverity.Note)
                    log.Info("{Problem}", problem);
                else
                    log.Warning("{Problem}", problem);
            }
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // Akka has no exception type for values of the wrong type.
            log.Warning("The settings weren't checked: {Cause}", e.Message);
        }
    }
}
