using System.Reflection;

namespace ActorUdp.Remote.Messages;

/// <summary>The entry point of the package ActorUdp.FastMessages.</summary>
internal interface IFormatPackage : IMessageFormats
{
    private const string Name = "ActorUdp.FastMessages";

    /// <summary>The package, if the configuration selects types for it.</summary>
    static IFormatPackage? Of(ExtendedActorSystem system)
    {
        if (MessageSelection.In(system.Settings.Config).Count == 0)
            return null;

        // The package depends on this assembly.
        return Type.GetType($"{Name}.FastFormats, {Name}") is { } type
            ? (IFormatPackage)Activator.CreateInstance(type, BindingFlags.DoNotWrapExceptions, null, [system], null)!
            : throw new ConfigurationException(
                $"{MessageSelection.Key} needs the package {Name}. Reference it, or remove the setting.");
    }

    /// <summary>Called once, before other nodes can connect.</summary>
    void Start(RemoteRefs refs, RemotePeers peers, MessageEncoder encoder, MessageSender sender);
}
