namespace ActorUdp.Specs.Remote;

/// <summary>A subscriber that isn't an actor. It runs on the thread that publishes, also when no actor runs any more.</summary>
internal sealed class Subscriber(IActorRefProvider provider, Action<object> handle) : MinimalActorRef
{
    public override ActorPath Path { get; } = provider.TempPath();

    public override IActorRefProvider Provider => provider;

    public static void Add<T>(RemoteNode node, Action<T> handle) =>
        node.System.EventStream.Subscribe(new Subscriber(node.Provider, happened => handle((T)happened)), typeof(T));

    protected override void TellInternal(object message, IActorRef sender) => handle(message);
}
