using ActorUdp.Specs.Applications.Support;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace ActorUdp.Specs.Applications;

/// <summary>The journal and snapshot store that all nodes share.</summary>
public sealed class DatabaseSpec : NetworkSpec
{
    private const string Settings = """
        akka.loggers = []
        akka.persistence.journal.plugin = akka.persistence.journal.sql
        akka.persistence.journal.sql {
          class = "Akka.Persistence.Sql.Journal.SqlWriteJournal, Akka.Persistence.Sql"
          event-adapters.upper = "ActorUdp.Specs.Applications.DatabaseSpec+Upper, ActorUdp.Specs.Applications"
          event-adapter-bindings { "System.String" = upper }
        }
        """;

    private readonly SimulatedDatabase _database;

    public DatabaseSpec() => _database = Network.CreateDatabase();

    [Fact]
    public async Task Another_node_recovers_from_a_snapshot_and_adapted_events()
    {
        var first = await Open("a");
        await Until(first.Ask("x"));
        await Until(first.Ask<DeleteMessagesSuccess>(new Compact()));
        await Until(first.Ask("y"));
        await Network.Crash("a");

        Assert.Equal("xYz", await Until((await Open("b")).Ask("z")));
        Assert.Equal(["Y", "Z"], _database.Events("diary"));
    }

    [Fact]
    public async Task A_second_event_with_the_same_number_is_refused()
    {
        var (first, second) = (await Open("a"), await Open("b"));
        await Until(first.Ask("x"));

        await Assert.ThrowsAsync<InvalidOperationException>(() => Until(second.Ask("y")));
        Assert.Equal(["X"], _database.Events("diary"));
    }

    [Theory]
    [InlineData(0.9, 0)]
    [InlineData(1.1, 1)]
    public async Task A_crash_loses_a_write_that_has_not_arrived(double seconds, int stored)
    {
        var diary = await Open("a");
        _database.Delay = S(2);
        var answer = diary.Ask("x");
        await Network.Advance(S(seconds));
        await Network.Crash("a");
        await Network.Advance(S(5));

        Assert.Equal((stored, false), (_database.Events("diary").Count, answer.IsCompleted));
    }

    [Fact]
    public async Task Calls_fail_during_an_outage_and_time_out_on_the_virtual_clock()
    {
        var (first, second) = (await Open("a"), await Open("b"));
        _database.IsAvailable = false;
        await Assert.ThrowsAsync<IOException>(() => Until(first.Ask("x")));

        (_database.IsAvailable, _database.Delay, var began) = (true, S(60), Network.Elapsed);
        await Assert.ThrowsAsync<TimeoutException>(() => Until(second.Ask("y")));

        Assert.Equal(S(10), Network.Elapsed - began);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public async Task A_write_can_fail_before_or_after_its_commit(bool isAfter, int stored)
    {
        var diary = await Open("a");
        _database.FailuresBeforeCommit = isAfter ? 0 : 1;
        _database.FailuresAfterCommit = isAfter ? 1 : 0;

        await Assert.ThrowsAsync<IOException>(() => Until(diary.Ask("x")));

        Assert.Equal(stored, _database.Events("diary").Count);
        Assert.Throws<ArgumentOutOfRangeException>(() => _database.FailuresAfterCommit = double.NaN);
    }

    [Fact]
    public async Task Events_shows_what_the_serializer_of_the_journal_has_stored()
    {
        var diary = await Open("a", $$"""
            {{Settings}}
            akka.actor.serializers.short = "{{typeof(FirstLetter).AssemblyQualifiedName}}"
            akka.persistence.journal.sql.serializer = short
            """);
        await Until(diary.Ask(new Entry("secret")));
        await Network.Crash("a");

        Assert.Equal([new Entry("s")], _database.Events("diary"));
        Assert.Empty(Network.Warnings);
    }

    [Fact]
    public async Task A_journal_in_memory_is_replaced_with_a_warning()
    {
        var diary = await Open("a", settings: "akka.loggers = []");
        Assert.Empty(Network.Warnings);

        await Until(diary.Ask("x"));

        Assert.Equal(["x"], _database.Events("diary"));
        Assert.Contains(
            "akka.persistence.journal.inmem, which loses it", Assert.Single(Network.Warnings), StringComparison.Ordinal);
    }

    private async Task<IActorRef> Open(string name, string settings = Settings)
    {
        var diary = Start(name, akka => akka.AddHocon(settings, HoconAddMode.Prepend)).System.ActorOf(Props.Create<Diary>());
        await Network.Advance(S(1));
        return diary;
    }

    private sealed record Compact;

    private sealed record Entry(string Text);

    private sealed class FirstLetter(ExtendedActorSystem system) : Akka.Serialization.Serializer(system)
    {
        public override int Identifier => 4711;

        public override bool IncludeManifest => false;

        public override byte[] ToBinary(object obj) => [(byte)((Entry)obj).Text[0]];

        public override object FromBinary(byte[] bytes, Type type) => new Entry($"{(char)bytes[0]}");
    }

    private sealed class Upper : IWriteEventAdapter
    {
        public string Manifest(object evt) => "";

        public object ToJournal(object evt) => new Tagged($"{evt}".ToUpperInvariant(), new[] { "text" });
    }

    private sealed class Diary : ReceivePersistentActor
    {
        private IActorRef _caller = ActorRefs.Nobody;
        private string _text = "";

        public Diary()
        {
            Recover<SnapshotOffer>(offer => _text = (string)offer.Snapshot);
            Recover<string>(line => _text += line);
            Command<string>(line => Persist(line, _ => Sender.Tell(_text += line)));
            Command<Entry>(entry => Persist(entry, stored => Sender.Tell(stored)));
            Command<Compact>(_ =>
            {
                _caller = Sender;
                SaveSnapshot(_text);
            });
            Command<SaveSnapshotSuccess>(saved => DeleteMessages(saved.Metadata.SequenceNr));
            Command<DeleteMessagesSuccess>(deleted => _caller.Tell(deleted));
        }

        public override string PersistenceId => "diary";

        protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
            Sender.Tell(new Status.Failure(cause));
    }
}
