using System.Runtime.CompilerServices;
using ActorUdp.Configuration;

namespace ActorUdp.Remote;

/// <summary>
/// Puts the <see cref="TcpTransport"/> in DotNetty's place at a node with a secret or a mode. The configuration of the actor
/// system doesn't change, because programs create other systems with it.
/// </summary>
internal static class TcpReplacement
{
    private static readonly ConditionalWeakTable<UdpRemoting, StrongBox<int>> _created = [];

    /// <summary>Called before Akka's remoting starts.</summary>
    /// <exception cref="ConfigurationException">A transport can't be replaced, and would be a way around TLS.</exception>
    public static void Validate(UdpRemoting remoting) => Validate(remoting.Config, remoting.Tls!.Mode);

    /// <summary>Like the other overload, for the result of <see cref="TransportSections.Resolve"/>.</summary>
    public static void Validate(Config config, TlsMode mode)
    {
        foreach (var section in TransportSections.Names(config).Where(section => RemoteDefaults.IsTcp(config.GetConfig(section))))
        {
            var transport = config.GetConfig(section);
            if (transport.GetString("transport-class", "") is var type && !PduInternals.IsDotNetty(type))
            {
                throw new ConfigurationException(
                    $"{section}.transport-class = {type}: a secret or actor-udp.tls.mode can't protect this "
                    + "transport. Remove it from akka.remote.enabled-transports.");
            }
            AkkaTls.RequireNotWeaker(mode, transport, section);
            new TcpSettings(transport).Validate(section);
        }
        if (RemoteSettingsValidator.ProtocolsOf(config) is { } protocols)
            UdpSettings.ThrowIfAny([.. RemoteSettingsValidator.CheckSeedNodes(config, protocols)]);
    }

    /// <summary>Called for each new actor. Changes the one that creates Akka's transports.</summary>
    public static Props Apply(UdpRemoting remoting, Props props, ActorPath path)
    {
        if (remoting.Tls?.Keys is null || !RemotingInternals.IsEndpointManager(path) || !Replaced(remoting).Any())
            return props;
        var type = typeof(TcpTransport).AssemblyQualifiedName;
        var own = ConfigurationFactory.ParseString($"transport-class = \"{type}\"");
        return Replaced(remoting).Aggregate(props, (changed, one) =>
            RemotingInternals.WithSettings(changed, TransportSections.At(one.Section, own.WithFallback(one.Transport.Config))));
    }

    public static void OnCreated(UdpRemoting remoting) => _created.GetOrCreateValue(remoting).Value++;

    /// <summary>Whether Akka's remoting has started without a port that ignores the mode.</summary>
    public static bool IsComplete(UdpRemoting remoting) =>
        _created.GetOrCreateValue(remoting).Value == Replaced(remoting).Count();

    private static IEnumerable<(string Section, RemoteSettings.TransportSettings Transport)> Replaced(UdpRemoting remoting) =>
        remoting.Provider.RemoteSettings.TransportNames.Zip(remoting.Provider.RemoteSettings.Transports)
            .Where(one => remoting.Tls?.Keys is not null && RemoteDefaults.IsTcp(one.Second.Config));
}
