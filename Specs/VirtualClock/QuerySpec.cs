using ActorUdp.Specs.Applications.Support;
using ActorUdp.TestKit;
using Akka;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Persistence.Sql.Query;
using Akka.Streams.Dsl;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>Persistence queries read the simulated database.</summary>
public sealed class QuerySpec : NetworkSpec
{
    private readonly SimulatedDatabase _database;
    private readonly ActorSystem _system;
    private readonly SqlReadJournal _journal;

    public QuerySpec()
    {
        _database = Network.CreateDatabase();
        _system = Network.CreateNode("a", $$"""
            akka.persistence.journal.inmem {
              event-adapters.fruit = "{{typeof(Adapter).AssemblyQualifiedName}}"
              event-adapter-bindings { "System.String" = fruit }
            }
            """).System;
        _journal = _system.ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier);
    }

    [Fact]
    public async Task Current_queries_end_and_have_offsets_and_adapted_events()
    {
        await Store("x", "apple");
        await Store("y", "banana");
        await Store("x", "apricot+cherry");

        Assert.Equal("1:apple 2:banana 3:apricot 3:cherry", await Until(Read(_journal.CurrentAllEvents(Offset.NoOffset()))));
        Assert.Equal("3:apricot 3:cherry", await Until(Read(_journal.CurrentEventsByTag("a", Offset.Sequence(1)))));
        Assert.Equal("2:banana", await Until(Read(_journal.CurrentEventsByTag("b", Offset.FromEnd(1)))));
        Assert.Equal("1:apple", await Until(Read(_journal.CurrentEventsByPersistenceId("x", 0, 1))));
        Assert.Equal("", await Until(Read(_journal.CurrentEventsByPersistenceId("z", 0, long.MaxValue))));
        var byInterface = PersistenceQuery.Get(_system).ReadJournalFor<ICurrentPersistenceIdsQuery>(SqlReadJournal.Identifier);
        Assert.Equal("x y", await Until(Read(byInterface.CurrentPersistenceIds())));
    }

    [Fact]
    public async Task Live_queries_get_later_events_once()
    {
        await Store("x", "apple");
        var results = Task.WhenAll(
            Read(_journal.AllEvents(Offset.Sequence(1)).Take(2)),
            Read(_journal.EventsByTag("a", Offset.NoOffset()).Take(2)),
            Read(_journal.EventsByPersistenceId("x", 1, 2)),
            Read(_journal.PersistenceIds().Take(2)));

        await Network.Advance(S(5));
        await Store("x", "banana");
        await Store("y", "apricot");

        Assert.Equal(["2:banana 3:apricot", "1:apple 3:apricot", "1:apple 2:banana", "x y"], await Until(results));
    }

    [Fact]
    public async Task A_live_query_fails_with_the_database()
    {
        var result = Read(_journal.AllEvents(Offset.NoOffset()));
        await Network.Advance(S(5));

        _database.IsAvailable = false;

        Assert.IsType<IOException>((await Assert.ThrowsAnyAsync<Exception>(() => Until(result))).GetBaseException());
    }

    private Task<string> Read(Source<EventEnvelope, NotUsed> events) =>
        Read(events.Select(read => $"{((Sequence)read.Offset).Value}:{read.Event}"));

    private Task<string> Read(Source<string, NotUsed> texts) =>
        texts.RunAggregate("", (all, text) => $"{all} {text}".Trim(), _system);

    private Task<string> Store(string id, string text) => Until(_system.ActorOf(Props.Create<Writer>(id)).Ask<string>(text));

    private sealed class Writer(string id) : UntypedPersistentActor
    {
        public override string PersistenceId => id;

        protected override void OnCommand(object message) => Persist(message, Sender.Tell);

        protected override void OnRecover(object message)
        {
            // It has no state.
        }
    }

    private sealed class Adapter : IEventAdapter
    {
        public string Manifest(object evt) => "+";

        public object ToJournal(object evt) => new Tagged(evt, [$"{evt}"[..1]]);

        public IEventSequence FromJournal(object evt, string manifest) =>
            EventSequence.Create($"{evt}".Split(manifest).AsEnumerable());
    }
}
