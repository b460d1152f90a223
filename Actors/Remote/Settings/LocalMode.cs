using ActorUdp.Configuration;
using Akka.Actor.Setup;

namespace ActorUdp.Remote.Settings;

/// <summary>
/// If no setting gives a node an address, it only listens on loopback. Akka's default would open port 2552 to all machines,
/// which nobody has asked for. The node can still dial others, which answer over its connections.
/// </summary>
/// <remarks>Only specs add this setup to an actor system.</remarks>
internal sealed class LocalMode : Setup
{
    private static readonly string[] _sections = [TransportSections.Default, TransportSections.Legacy];

    /// <summary>The settings of Akka's TCP transport in that mode. The node's address stays the same.</summary>
    private static Config Confinement => ConfigurationFactory.ParseString("hostname = 127.0.0.1, public-hostname = 0.0.0.0");

    /// <summary>The keys that give a node an address. Specs leave out the port, which they must set.</summary>
    public IEnumerable<string> AddressKeys { get; init; } = OwnSection.AddressKeys;

    /// <param name="setup">The setup of the actor system.</param>
    /// <param name="config">Its configuration, with the defaults of Akka.Remote.</param>
    public static bool Applies(ActorSystemSetup setup, Config config) =>
        !setup.Get<LocalMode>().GetOrElse(new()).ConfiguresRemoting(config);

    /// <summary>Called for each new actor. Changes the one that creates Akka's transports.</summary>
    public static Props Confine(Props props, ActorPath path) => RemotingInternals.IsEndpointManager(path)
        ? RemotingInternals.WithSettings(props, TransportSections.At(TransportSections.Default, Confinement))
        : props;

    private bool ConfiguresRemoting(Config config)
    {
        if (TransportSections.Names(config) is not [TransportSections.Default])
            return true;
        if (config.GetStringList(RemoteSettingsValidator.SeedNodes, []).Count > 0)
            return true;
        return _sections.Any(section => AddressKeys.Any(key => AkkaReference.IsWritten(config, $"{section}.{key}")));
    }
}
