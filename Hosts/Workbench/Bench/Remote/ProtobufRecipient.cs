using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Subjects;
using ActorUdp.Workbench.Bench.Subjects.Actors;
using Google.Protobuf.WellKnownTypes;

namespace ActorUdp.Workbench.Bench.Remote;

/// <summary>Answers requests, and counts messages one way. All actors count together, and grant their sender more.</summary>
/// <param name="arrivals">Counts the messages.</param>
/// <param name="grant">As in <see cref="CountingActor"/>.</param>
internal sealed class ProtobufRecipient(ArrivalTally arrivals, int grant) : UntypedActor
{
    public static string NameOf(int recipient) => $"actor{recipient}";

    protected override void OnReceive(object message)
    {
        if (message is Int64Value)
            Sender.Tell(message, Self);
        else if (arrivals.AddShared(ProtobufMessages.IsLast((StringValue)message)) % grant == 0)
            Sender.Tell(CountingActor.Granted, Self);
    }
}
