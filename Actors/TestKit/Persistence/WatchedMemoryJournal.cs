using ActorUdp.TestKit.Outcomes;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace ActorUdp.TestKit.Persistence;

/// <summary>
/// Akka's in-memory journal, which tells <see cref="MemoryJournals"/> about the application's events. If those are lost, a
/// recovery fails. If the application has chosen this journal, production loses them, too, so there is only a warning. Akka
/// creates it.
/// </summary>
internal sealed class WatchedMemoryJournal(Config config) : MemoryJournal
{
    private readonly ActorSystem _system = Context.System;
    private readonly string _plugin = Context.Self.Path.Name;

    private SimulatedNetwork Network => _system.Settings.Setup.Get<DatabaseSetup>().Value.Network;

    public override async Task<long> ReadHighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellationToken)
    {
        var highest =
            await base.ReadHighestSequenceNrAsync(persistenceId, fromSequenceNr, cancellationToken).ConfigureAwait(false);
        if (Network.MemoryJournals.FindLoss(_plugin, persistenceId, _system, Math.Max(highest, fromSequenceNr)) is not { } loss)
            return highest;
        if (!config.GetBoolean(MemoryJournals.IsChosen))
            throw new NotSupportedException(loss);
        Network.Noted.Add(loss);
        return highest;
    }

    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is WriteMessages write)
        {
            var events =
                write.Messages.OfType<AtomicWrite>().SelectMany(one => (IEnumerable<IPersistentRepresentation>)one.Payload);
            if (events.LastOrDefault() is { } last && Discards.IsOfApplication(PayloadOf(last).GetType()))
                Network.MemoryJournals.OnWrite(_plugin, last.PersistenceId, _system, write.PersistentActor, last.SequenceNr);
        }
        return base.AroundReceive(receive, message);
    }

    private static object PayloadOf(IPersistentRepresentation stored) =>
        stored.Payload is Tagged tagged ? tagged.Payload : stored.Payload;
}
