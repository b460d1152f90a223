using ActorUdp.Remote.Messages;

namespace ActorUdp.FastMessages;

/// <summary>References to actors inside messages. Thread-safe.</summary>
internal sealed class ActorPaths(ExtendedActorSystem system) : IServiceProvider
{
    /// <summary>Null until the transport starts.</summary>
    public MessageEncoder? Encoder { get; private set; }

    /// <summary>Called before the first message.</summary>
    public void Start(MessageEncoder encoder) => Encoder = encoder;

    /// <summary>The path as UTF-8; empty for <see cref="Nobody"/>, which has no address.</summary>
    public ReadOnlySpan<byte> PathOf(IActorRef actor) => actor is Nobody ? [] : Encoder!.PathOf(actor);

    public IActorRef Resolve(string path) => path.Length == 0 ? ActorRefs.Nobody : system.Provider.ResolveActorRef(path);

    /// <summary>MemoryPack's options contain only a service provider.</summary>
    object? IServiceProvider.GetService(Type serviceType) => serviceType == typeof(ActorPaths) ? this : null;
}
