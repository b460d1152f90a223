using ActorUdp.Configuration;
using Akka.Actor.Setup;

namespace ActorUdp.Remote.Settings;

/// <summary>
/// Says that <c>WithActorUdp</c> has chosen the provider. If nothing gives the node an address, it would have no port
/// without ActorUdp. So it listens only on loopback, until the program itself uses the network.
/// </summary>
internal sealed class LocalMode : Setup
{
    private static readonly string[] _sections = [TransportSections.Default, TransportSections.Legacy];

    /// <summary>The settings of Akka's TCP transport in that mode. The node's address stays the same.</summary>
    private static Config Confinement => ConfigurationFactory.ParseString("hostname = 127.0.0.1, public-hostname = 0.0.0.0");

    /// <summary>The keys that give a node an address. Specs leave out the port, which they must set.</summary>
    public IEnumerable<string> AddressKeys { get; init; } = OwnSection.AddressKeys;

    public static bool Applies(ActorSystemSetup setup)
    {
        if (setup.Get<LocalMode>() is not { HasValue: true, Value: var mode })
            return false;

        // Without Akka's defaults, so that port = 2552 counts, too.
        var written = setup.Get<BootstrapSetup>().FlatSelect(bootstrap => bootstrap.Config).GetOrElse(Config.Empty);
        return written.IsEmpty || !mode.ConfiguresRemoting(written);
    }

    /// <summary>Called for each new actor. Changes the one that creates Akka's transports.</summary>
    public static Props Confine(Props props, ActorPath path) => RemotingInternals.IsEndpointManager(path)
        ? RemotingInternals.WithSettings(props, TransportSections.At(TransportSections.Default, Confinement))
        : props;

    private bool ConfiguresRemoting(Config written)
    {
        if (written.HasPath(TransportSections.Enabled) || written.GetStringList(RemoteSettingsValidator.SeedNodes, []).Count > 0)
            return true;
        if (OwnSection.ChosenAddressKeys(written).Length > 0)
            return true;
        return _sections.Any(section => AddressKeys.Any(key => written.HasPath($"{section}.{key}")));
    }
}
