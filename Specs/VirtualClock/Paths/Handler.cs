using Akka.Actor;

namespace ActorUdp.Specs.VirtualClock.Paths;

/// <summary>Passes each message and its sender to a function.</summary>
internal sealed class Handler(Action<object, IActorRef> receive) : UntypedActor
{
    public static Props Of(Action<object, IActorRef> receive) => Props.Create(() => new Handler(receive));

    protected override void OnReceive(object message) => receive(message, Sender);
}
