using System.Data.Common;
using System.Text;
using Akka.Cluster.Sharding;
using Akka.Persistence;

namespace ActorUdp.Cli.Application;

/// <summary>Persists an event for each request, and then answers. It answers a text with the name of its node.</summary>
internal sealed class OrderEntity(OrderService service, string id) : UntypedPersistentActor
{
    public const string Type = "order";

    private const string UniqueViolation = "23505";
    private const int EventsUntilPassivation = 20;

    public override string PersistenceId => id;

    // Reads only the highest sequence number, as after a recent snapshot. A replay would take longer with each replacement.
    public override Recovery Recovery => Recovery.None;

    /// <summary>Reads an event. Journals store a byte array as it is, so this needs no actor system.</summary>
    public static Entry EntryOf(string persistenceId, long sequence, byte[] stored) =>
        Entry.Parse(Encoding.UTF8.GetString(stored)) with { Actor = persistenceId, Sequence = sequence };

    protected override void PreStart() => service.Note(Step.Started, id);

    protected override void PostStop() => service.Note(Step.Stopped, id);

    protected override void OnRecover(object message)
    {
    }

    protected override void OnCommand(object message)
    {
        if (message is string)
            Sender.Tell(service.Node);
        if (message is not Request request)
            return;
        Persist(Encoding.UTF8.GetBytes($"{new Entry(Step.Handled, service.Now, service.Node, id, request)}"), _ =>
        {
            service.Finish(id, request, Sender, LastSequenceNr);
            if (request.Kind == Traffic.Checkouts)
                service.Send(Traffic.OrderToStock, id, request.Number);
            if (request.Kind == Traffic.Passivation && LastSequenceNr % EventsUntilPassivation == 0)
                Context.Parent.Tell(new Passivate(PoisonPill.Instance));
        });
    }

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr)
    {
        if (cause.GetBaseException() is DbException { SqlState: UniqueViolation })
            service.Note(Step.Refused, id, EntryOf(id, sequenceNr, (byte[])@event).Request);
        base.OnPersistFailure(cause, @event, sequenceNr);
    }
}
