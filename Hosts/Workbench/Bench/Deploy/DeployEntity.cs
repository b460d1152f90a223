using System.Diagnostics;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;
using Akka.Persistence;

namespace ActorUdp.Workbench.Bench.Deploy;

/// <summary>A numbered command. <see cref="Processed"/> explains the fields.</summary>
internal sealed record EntityCommand(string Entity, int Sender, int Number, long SentAt);

/// <summary>A request that an entity answers after it has persisted all earlier commands.</summary>
internal sealed record EntityProbe(string Entity);

/// <summary>Persists an event for each command, and then replies.</summary>
/// <param name="id">The ID of the entity.</param>
internal sealed class DeployEntity(string id) : UntypedPersistentActor
{
    public const string IdPrefix = "order-";

    /// <summary>
    /// Reported for a write that the database has refused because of a sequence number. The journal can't show that later.
    /// </summary>
    public const string ConflictEvent = "WriteRefused";

    public override string PersistenceId => id;

    // Reads only the highest sequence number, as after a recent snapshot. A replay would take longer with each replacement.
    public override Recovery Recovery => Recovery.None;

    protected override void OnRecover(object message)
    {
    }

    protected override void OnCommand(object message)
    {
        if (message is EntityCommand command)
        {
            var processed = new Processed(command.Sender, command.Number, command.SentAt, Stopwatch.GetTimestamp());
            Persist(processed.ToBytes(), _ => Sender.Tell(command.Number));
        }
        else if (message is EntityProbe)
        {
            Sender.Tell(message);
        }
    }

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr)
    {
        if (PostgresStore.IsConflict(cause))
        {
            var (sender, number, _, _) = Processed.Parse((byte[])@event);
            ProcessCommands.Tell(
                new JsonObject { ["event"] = ConflictEvent, ["text"] = id, ["sender"] = sender, ["number"] = number });
        }
        base.OnPersistFailure(cause, @event, sequenceNr);
    }
}
