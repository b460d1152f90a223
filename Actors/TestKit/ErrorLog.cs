namespace ActorUdp.TestKit;

/// <summary>Receives the errors that an actor system logs, until it ends.</summary>
internal sealed class ErrorLog(ExtendedActorSystem system, Action<Error> seen) : MinimalActorRef
{
    public override ActorPath Path { get; } = system.Provider.RootPath / "simulated-network-errors";

    public override IActorRefProvider Provider => system.Provider;

    public static void Watch(ActorSystem system, Action<Error> seen) =>
        system.EventStream.Subscribe(new ErrorLog((ExtendedActorSystem)system, seen), typeof(Error));

    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is Error error)
            seen(error);
    }
}
