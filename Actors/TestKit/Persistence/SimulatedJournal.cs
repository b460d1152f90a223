using System.Collections.Immutable;
using System.Data.Common;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace ActorUdp.TestKit.Persistence;

/// <summary>The journal plugin of <see cref="SimulatedDatabase"/>. Akka creates it, because the configuration names it.</summary>
internal sealed class SimulatedJournal(Config config) : AsyncWriteJournal
{
    private readonly DatabaseConnection _database = new(Context.System, Context.Self.Path.Name, config);

    public override Task<long> ReadHighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellationToken) =>
        _database.Call(persistenceId, table => table.HighestSequenceNr);

    // Akka has just read the highest number, so the recovery has had its delay.
    public override Task ReplayMessagesAsync(
        IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr, long max,
        Action<IPersistentRepresentation> recoveryCallback)
    {
        var events = _database.Use(persistenceId, table =>
            table.Events.FindAll(stored => stored.SequenceNr >= fromSequenceNr && stored.SequenceNr <= toSequenceNr));
        foreach (var stored in events.Take(int.CreateSaturating(max)))
        {
            recoveryCallback(new Persistent(
                stored.Payload.Read(_database.System), stored.SequenceNr, persistenceId, stored.Manifest,
                writerGuid: stored.Writer, timestamp: stored.Timestamp));
        }
        return Task.CompletedTask;
    }

    // All writes of a call come from one actor.
    protected override Task<IImmutableList<Exception?>> WriteMessagesAsync(
        IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken)
    {
        var (id, events, rejections) = ("", new List<StoredEvent>(), ImmutableList.CreateBuilder<Exception?>());
        foreach (var write in messages)
        {
            try
            {
                id = write.PersistenceId;
                events.AddRange(((IEnumerable<IPersistentRepresentation>)write.Payload).Select(Serialize).ToList());
                rejections.Add(null);
            }
            catch (Exception e)
            {
                rejections.Add(e);
            }
        }
        return _database.Write<IImmutableList<Exception?>>(id, table =>
        {
            if (events is [var first, ..] && first.SequenceNr <= table.HighestSequenceNr)
            {
                var problem = $"Another actor has stored event {first.SequenceNr} of '{id}' already.";
                throw new InvalidOperationException(problem, new UniqueViolationException(problem));
            }
            table.Events.AddRange(events.Select(stored => stored with { Offset = _database.NextOffset() }));
            table.HighestSequenceNr = events.LastOrDefault()?.SequenceNr ?? table.HighestSequenceNr;
            return rejections.ToImmutable();
        });
    }

    protected override Task DeleteMessagesToAsync(string persistenceId, long toSequenceNr, CancellationToken cancellationToken) =>
        _database.Write(persistenceId, table => table.Events.RemoveAll(stored => stored.SequenceNr <= toSequenceNr));

    private StoredEvent Serialize(IPersistentRepresentation written) => new(
        written.SequenceNr,
        _database.Serialize(written.Payload is Tagged tagged ? tagged.Payload : written.Payload),
        written.Manifest,
        written.WriterGuid,
        _database.System.Scheduler.Now.UtcTicks)
    {
        Tags = written.Payload is Tagged { Tags: var tags } ? [.. tags] : [],
    };

    /// <summary>What an SQL database throws, so that an application's <c>OnPersistFailure</c> can recognize it.</summary>
    private sealed class UniqueViolationException(string message) : DbException(message)
    {
        public override string SqlState => "23505";
    }
}
