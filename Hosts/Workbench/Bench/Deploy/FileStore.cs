using ActorUdp.Cli.Application;

namespace ActorUdp.Workbench.Bench.Deploy;

/// <summary>The folder for the <see cref="FileJournal"/>s of a run.</summary>
internal sealed class FileStore(string folder) : IJournalStore
{
    public string Settings => $$"""
        akka.persistence.journal.plugin = file-journal
        akka.persistence.snapshot-store.local.dir = "{{folder}}/snapshots"
        file-journal { class = "{{typeof(FileJournal).AssemblyQualifiedName}}", folder = "{{folder}}/journal" }

        """;

    public Task<List<Entry>> ReadAsync(CancellationToken cancelled) => Task.FromResult<List<Entry>>(
    [
        .. from entity in Directory.CreateDirectory($"{folder}/journal").EnumerateDirectories($"{OrderEntity.Type}*")
           from line in FileJournal.Read(entity.FullName)
           select OrderEntity.EntryOf(entity.Name, line.SequenceNumber, line.Payload),
    ]);

    // The cluster deletes the folder.
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
