using Akka.Persistence;
using Akka.Persistence.Snapshot;

namespace ActorUdp.TestKit.Persistence;

/// <summary>The snapshot plugin of <see cref="SimulatedDatabase"/>. Akka creates it.</summary>
internal sealed class SimulatedSnapshotStore(Config config) : SnapshotStore
{
    private readonly DatabaseConnection _database = new(Context.System, Context.Self.Path.Name, config);

    protected override Task<SelectedSnapshot?> LoadAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken) =>
        _database.Call(persistenceId, table =>
            table.Snapshots.Where(stored => Matches(stored, criteria)).MaxBy(stored => stored.SequenceNr) is { } latest
                ? new SelectedSnapshot(
                    new(persistenceId, latest.SequenceNr, latest.Timestamp), latest.Payload.Read(_database.System))
                : null);

    protected override Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken)
    {
        var saved = new StoredSnapshot(metadata.SequenceNr, metadata.Timestamp, _database.Serialize(snapshot));
        return _database.Write(metadata.PersistenceId, table =>
        {
            table.Snapshots.RemoveAll(stored => stored.SequenceNr == saved.SequenceNr);
            table.Snapshots.Add(saved);
            return saved;
        });
    }

    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellationToken) =>
        _database.Write(metadata.PersistenceId, table => table.Snapshots.RemoveAll(stored =>
            stored.SequenceNr == metadata.SequenceNr
            && (metadata.Timestamp == default || stored.Timestamp <= metadata.Timestamp)));

    protected override Task DeleteAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken) =>
        _database.Write(persistenceId, table => table.Snapshots.RemoveAll(stored => Matches(stored, criteria)));

    private static bool Matches(StoredSnapshot stored, SnapshotSelectionCriteria criteria) =>
        stored.SequenceNr >= criteria.MinSequenceNr && stored.SequenceNr <= criteria.MaxSequenceNr
        && stored.Timestamp >= criteria.MinTimestamp && stored.Timestamp <= criteria.MaxTimeStamp;
}
