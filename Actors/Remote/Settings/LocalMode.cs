using Akka.Actor.Setup;

namespace ActorUdp.Remote.Settings;

/// <summary>
/// Says that <c>WithActorUdp</c> has chosen the provider. If nothing gives the node an address, it would have no port
/// without ActorUdp. So it listens only on loopback, until the program itself uses the network.
/// </summary>
internal sealed class LocalMode : Setup
{
    private static readonly string[] _sections = [TransportSections.Default, TransportSections.Legacy, "actor-udp"];

    public static bool Applies(ActorSystemSetup setup)
    {
        if (!setup.Get<LocalMode>().HasValue)
            return false;

        // Without Akka's defaults, so that port = 2552 counts, too.
        var written = setup.Get<BootstrapSetup>().FlatSelect(bootstrap => bootstrap.Config).GetOrElse(Config.Empty);
        return written.IsEmpty || !ConfiguresRemoting(written);
    }

    /// <summary>The settings of Akka's TCP transport in that mode. The address stays the same.</summary>
    public static Config Confine(Config transport) =>
        ConfigurationFactory.ParseString("hostname = 127.0.0.1, public-hostname = 0.0.0.0").WithFallback(transport);

    private static bool ConfiguresRemoting(Config written)
    {
        if (written.HasPath(TransportSections.Enabled) || written.GetStringList(RemoteSettingsValidator.SeedNodes, []).Count > 0)
            return true;
        return _sections.Any(section => TransportSections.AddressKeys.Any(key => written.HasPath($"{section}.{key}")));
    }
}
