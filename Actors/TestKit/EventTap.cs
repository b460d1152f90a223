namespace ActorUdp.TestKit;

/// <summary>Receives events that an actor system publishes, until it ends. An actor would stop before the last ones.</summary>
internal sealed class EventTap(ExtendedActorSystem system, string name, Action<object> seen) : MinimalActorRef
{
    public override ActorPath Path { get; } = system.Provider.RootPath / name;

    public override IActorRefProvider Provider => system.Provider;

    /// <param name="system">The system.</param>
    /// <param name="seen">Called on the thread that publishes.</param>
    /// <param name="name">Null: that of the type. A system ignores a second tap with the same name.</param>
    public static void Watch<T>(ActorSystem system, Action<T> seen, string? name = null)
    {
        name ??= typeof(T).Name;
        var tap = new EventTap((ExtendedActorSystem)system, $"simulated-network-{name}", published => seen((T)published));
        system.EventStream.Subscribe(tap, typeof(T));
    }

    protected override void TellInternal(object message, IActorRef sender) => seen(message);
}
