using ActorUdp.Workbench.Bench.Records;
using Google.Protobuf.WellKnownTypes;

namespace ActorUdp.Workbench.Bench.Subjects.Actors;

/// <summary>An actor or an entity that counts messages, and grants their sender more.</summary>
/// <param name="arrivals">Counts the messages. Several actors may share it.</param>
/// <param name="grant">After this number of messages, the sender may send as many again; 0: there is no limit.</param>
internal sealed class CountingActor(ArrivalTally arrivals, int grant) : UntypedActor
{
    /// <summary>Its name.</summary>
    public const string Recipient = "count";

    /// <summary>The message that grants more.</summary>
    public static readonly byte[] Granted = [0];

    protected override void OnReceive(object message)
    {
        // Counts all runs. Otherwise, the sender would never get the rest of a run granted.
        var total = arrivals.AddShared(message switch
        {
            PeerMessage received => received.Payload[0] == ArrivalTally.Last,
            byte[] bytes => bytes[0] == ArrivalTally.Last,
            IOrder order => OrderNumber.IsLast(order.Number),
            _ => message is StringValue text && ProtobufMessages.IsLast(text),
        });
        OrderNumber.Sample(message, total - 1);
        if (grant == 0 || total % grant != 0)
            return;
        if (message is PeerMessage { ReplyTo: { } sender })
            sender.TrySend(Granted);
        else
            Sender.Tell(Granted, Self);
    }
}
