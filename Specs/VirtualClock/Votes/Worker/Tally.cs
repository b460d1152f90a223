using Akka.Actor;
using Akka.Pattern;
using Akka.Persistence;
using Akka.Persistence.Query;
using Akka.Persistence.Sql.Query;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace Votes;

/// <summary>A projection that counts the votes of each poll. Its answer to the name of a poll is that count.</summary>
public sealed class Tally : ReceivePersistentActor
{
    private readonly Dictionary<string, int> _counts = [];
    private long _offset;

    /// <param name="storesOffsetFirst">A mistake: a failure between the two writes loses a vote.</param>
    public Tally(bool storesOffsetFirst)
    {
        Recover<Progress>(Apply);
        Recover<RecoveryCompleted>(_ => Follow());
        Command<string>(poll => Sender.Tell(_counts.GetValueOrDefault(poll)));
        Command<Status.Failure>(_ => Context.Stop(Self));
        Command<EventEnvelope>(read =>
        {
            var progress = new Progress(((Sequence)read.Offset).Value, ((Vote)read.Event).Poll);
            if (storesOffsetFirst)
                Persist(progress with { Poll = null }, _ => Persist(progress, Apply));
            else
                Persist(progress, Apply);
        });
    }

    public override string PersistenceId => "tally";

    public static Props Supervised(bool storesOffsetFirst) => BackoffSupervisor.Props(
        Props.Create<Tally>(storesOffsetFirst), "projection", TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(2), randomFactor: 0);

    private void Follow() => Context.System.ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier)
        .EventsByTag("vote", Offset.Sequence(_offset))
        .RunWith(
            Sink.ActorRef<EventEnvelope>(Self, PoisonPill.Instance, cause => new Status.Failure(cause)), Context.Materializer());

    private void Apply(Progress progress)
    {
        _offset = progress.Offset;
        if (progress.Poll is { } poll)
            _counts[poll] = _counts.GetValueOrDefault(poll) + 1;
    }

    private sealed record Progress(long Offset, string? Poll);
}
