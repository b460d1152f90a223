using ActorUdp.Configuration;
using ActorUdp.Security;
using ActorUdp.Sockets;

namespace ActorUdp.Remote.Settings;

/// <summary>
/// Finds what protects Akka's messages over TCP, and wouldn't over UDP. <see cref="PathRule"/> says what follows.
/// </summary>
internal static class TcpProtection
{
    private const string Adapters = "akka.remote.adapters";

    /// <summary>Describes the protection that makes a node use only TCP; null if there is none.</summary>
    /// <param name="config">The result of <see cref="TransportSections.Resolve"/>.</param>
    /// <param name="settings">The chosen settings.</param>
    /// <param name="mode">The mode of TLS in force.</param>
    /// <param name="network">Where to look for a service mesh; null: nowhere.</param>
    public static string? Find(Config config, UdpSettings settings, TlsMode mode, IDatagramNetwork? network)
    {
        if (settings.Path != PathKind.Auto)
            return null;
        if (InTransports(config) is { } own)
            return own;
        if (network is null || !PathRule.YieldsToMesh(settings, mode))
            return null;
        return ServiceMesh.Find(network, config.GetInt($"{TransportSections.Names(config)[0]}.port"), settings.FastFailoverPort);
    }

    /// <summary>The setting that needs UDP; null if there is none.</summary>
    public static string? FindNeedForUdp(Config config, UdpSettings settings, bool hasCluster)
    {
        if (!RemoteDefaults.IsTcp(config.GetConfig(TransportSections.Names(config)[0])))
            return $"{nameof(UdpAddressTransport)} in {TransportSections.Enabled}";
        if (settings.FastFailover && hasCluster)
            return "actor-udp.fast-failover = on";
        return settings.BusyNodePatience > TimeSpan.Zero ? "actor-udp.busy-node-patience" : null;
    }

    /// <summary>Whether an adapter is one of Akka's two for tests, which also apply to UDP.</summary>
    public static bool IsTestAdapter(Config config, string name) => config.GetValue($"{Adapters}.{name}") is { } type
        && ((string[])["trttl", "gremlin"]).Any(known => AkkaReference.Core.IsDefault($"{Adapters}.{known}", type));

    /// <summary>Whether a transport is neither DotNetty's TCP nor the one that only provides an address.</summary>
    public static bool IsUnknown(Config config, string section) =>
        RemoteDefaults.IsTcp(config.GetConfig(section)) && !TransportSections.IsDotNetty(config, section);

    private static string? InTransports(Config config)
    {
        var sections = TransportSections.Names(config);
        foreach (var section in sections)
        {
            if (IsUnknown(config, section))
                return $"the transport {section}";
            var adapters = config.GetStringList($"{section}.applied-adapters", []);
            if (adapters.FirstOrDefault(name => !IsTestAdapter(config, name)) is { } adapter)
                return $"the adapter {adapter} in {section}.applied-adapters";

            // UDP has the TLS of the first transport.
            if (section != sections[0] && TransportSections.HasSsl(config, section)
                && !TransportSections.HasSsl(config, sections[0]))
            {
                return $"the TLS of {section}";
            }
        }
        return null;
    }
}
