using Akka;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using Akka.Util;

namespace ActorUdp.TestKit.Persistence;

/// <summary>The queries of <see cref="SimulatedDatabase"/>. As with SQL, a live query polls, and fails if a call does.</summary>
internal sealed class SimulatedReadJournal :
    IPersistenceIdsQuery, ICurrentPersistenceIdsQuery, IEventsByPersistenceIdQuery, ICurrentEventsByPersistenceIdQuery,
    IEventsByTagQuery, ICurrentEventsByTagQuery, IAllEventsQuery, ICurrentAllEventsQuery
{
    private readonly DatabaseConnection _database;
    private readonly EventAdapters _adapters;
    private readonly TimeProvider _clock;
    private readonly TimeSpan _interval;

    /// <param name="system">The node's system.</param>
    /// <param name="plugin">The ID of the read journal that this one replaces.</param>
    public SimulatedReadJournal(ActorSystem system, string plugin)
    {
        var persistence = Akka.Persistence.Persistence.Instance.Apply(system);
        var config = system.Settings.Config;
        var journal = config.GetString($"{plugin}.write-plugin") is { Length: > 0 } named
            ? named
            : config.GetString("akka.persistence.journal.plugin");
        if (!config.HasPath($"{journal}.{DatabaseConfig.CallTimeout}"))
        {
            throw new NotSupportedException(
                $"{plugin} reads {journal}, which isn't in the simulated database. Set its write-plugin to the default journal.");
        }
        _database = new(system, journal, config.GetConfig(journal));
        _adapters = persistence.AdaptersFor(journal);
        _clock = Time.VirtualTime.Of(config).Turns.Clock;
        _interval = config.GetTimeSpan($"{plugin}.refresh-interval", TimeSpan.FromSeconds(1));
    }

    public Source<string, NotUsed> PersistenceIds() => IdsOf(Rows(_ => true, Offset.NoOffset(), isLive: true));

    public Source<string, NotUsed> CurrentPersistenceIds() => IdsOf(Rows(_ => true, Offset.NoOffset(), isLive: false));

    public Source<EventEnvelope, NotUsed> EventsByPersistenceId(string persistenceId, long fromSequenceNr, long toSequenceNr) =>
        ById(persistenceId, fromSequenceNr, toSequenceNr, isLive: fromSequenceNr <= toSequenceNr && toSequenceNr > 0);

    public Source<EventEnvelope, NotUsed> CurrentEventsByPersistenceId(
        string persistenceId, long fromSequenceNr, long toSequenceNr) =>
        ById(persistenceId, fromSequenceNr, toSequenceNr, isLive: false);

    public Source<EventEnvelope, NotUsed> EventsByTag(string tag, Offset offset) =>
        Rows(row => row.Event.Tags.Contains(tag), offset, isLive: true).SelectMany(Adapt);

    public Source<EventEnvelope, NotUsed> CurrentEventsByTag(string tag, Offset offset) =>
        Rows(row => row.Event.Tags.Contains(tag), offset, isLive: false).SelectMany(Adapt);

    public Source<EventEnvelope, NotUsed> AllEvents(Offset offset) => Rows(_ => true, offset, isLive: true).SelectMany(Adapt);

    public Source<EventEnvelope, NotUsed> CurrentAllEvents(Offset offset) =>
        Rows(_ => true, offset, isLive: false).SelectMany(Adapt);

    private static Source<string, NotUsed> IdsOf(Source<Row, NotUsed> rows) => rows.StatefulSelectMany<Row, string, NotUsed>(() =>
    {
        HashSet<string> seen = [];
        return row => seen.Add(row.Id) ? [row.Id] : [];
    });

    private static IEnumerable<Row> After(long offset, string id, Table table) =>
        table.Events.Skip(table.Events.FindLastIndex(stored => stored.Offset <= offset) + 1).Select(stored =>
            new Row(id, stored));

    private Source<EventEnvelope, NotUsed> ById(string id, long from, long to, bool isLive) =>
        Rows(row => row.Id == id && row.Event.SequenceNr >= from, Offset.NoOffset(), isLive)
            .TakeWhile(row => row.Event.SequenceNr < to, inclusive: true)
            .Where(row => row.Event.SequenceNr <= to)
            .SelectMany(Adapt);

    private Source<Row, NotUsed> Rows(Func<Row, bool> isWanted, Offset? start, bool isLive)
    {
        if (start is not (null or NoOffset or Sequence or FromEnd))
            throw new NotSupportedException($"The simulated database has no offset like {start}. Use a Sequence or NoOffset.");
        var first = new Poll((start as Sequence)?.Value ?? 0, IsFirst: true);
        return Source.UnfoldAsync(first, PollAsync).SelectMany(rows => rows);

        async Task<Option<(Poll, Row[])>> PollAsync(Poll poll)
        {
            if (!poll.IsFirst && !isLive)
                return Option<(Poll, Row[])>.None;
            if (!poll.IsFirst)
                await Task.Delay(_interval, _clock).ConfigureAwait(false);
            var added = await _database.Query(tables => tables.SelectMany(one => After(poll.Offset, one.Id, one.Table)).ToList())
                .ConfigureAwait(false);
            IEnumerable<Row> rows = added.Where(isWanted).OrderBy(row => row.Event.Offset);
            if (poll.IsFirst && start is FromEnd last)
                rows = rows.TakeLast(last.Count);
            var next = new Poll(added.Select(row => row.Event.Offset).Append(poll.Offset).Max(), IsFirst: false);
            return (next, rows.ToArray());
        }
    }

    private IEnumerable<EventEnvelope> Adapt(Row row)
    {
        var stored = row.Event;
        var payload = stored.Payload.Read(_database.System);
        return _adapters.Get(payload.GetType()).FromJournal(payload, stored.Manifest).Events.Select(adapted =>
            new EventEnvelope(
                new Sequence(stored.Offset), row.Id, stored.SequenceNr, adapted, stored.Timestamp, [.. stored.Tags]));
    }

    private sealed record Row(string Id, StoredEvent Event);

    private sealed record Poll(long Offset, bool IsFirst);
}
