using Akka.Actor;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>Runs code inside a node, when it starts. It ignores all messages.</summary>
internal sealed class Starter(Action code) : UntypedActor
{
    public static Props Of(Action code) => Props.Create(() => new Starter(code));

    protected override void PreStart() => code();

    protected override void OnReceive(object message)
    {
    }
}
