using ActorUdp.Workbench.Bench.Records;

namespace ActorUdp.Workbench.Bench.Subjects.Actors;

/// <summary>Returns each message to its sender, and checks the content of some orders.</summary>
internal sealed class EchoActor : UntypedActor
{
    private long _received;

    protected override void OnReceive(object message)
    {
        OrderNumber.Sample(message, _received++);
        Sender.Tell(message, Self);
    }
}
