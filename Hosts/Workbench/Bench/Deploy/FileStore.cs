using ActorUdp.Cli.Application;

namespace ActorUdp.Workbench.Bench.Deploy;

/// <summary>A temporary folder for the <see cref="FileJournal"/>s of a run.</summary>
internal sealed class FileStore : IJournalStore
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("actorudp-deploy-");

    public string Settings => $$"""
        akka.persistence.journal.plugin = file-journal
        akka.persistence.snapshot-store.local.dir = "{{PathOf("snapshots")}}"
        file-journal { class = "{{typeof(FileJournal).AssemblyQualifiedName}}", folder = "{{PathOf("journal")}}" }

        """;

    public Task<List<Entry>> ReadAsync(CancellationToken cancelled) => Task.FromResult<List<Entry>>(
    [
        .. from entity in _folder.CreateSubdirectory("journal").EnumerateDirectories($"{OrderEntity.Type}*")
           from line in FileJournal.Read(entity.FullName)
           select OrderEntity.EntryOf(entity.Name, line.SequenceNumber, line.Payload),
    ]);

    public ValueTask DisposeAsync()
    {
        _folder.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }

    private string PathOf(string name) => Path.Combine(_folder.FullName, name).Replace('\\', '/');
}
