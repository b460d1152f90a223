using System.Text.Json;

namespace ActorUdp.Samples.SmallRaft;

/// <summary>Keeps what a replica must not forget in a crash. A spec replaces it.</summary>
internal interface IStorage
{
    /// <summary>Null for a new replica.</summary>
    DurableState? Load(ulong shard);

    /// <summary>Returns when the state is durable. A crash leaves either the old state or the new one.</summary>
    void Save(ulong shard, DurableState state);
}

/// <summary>
/// Rewrites a file for each change. That is simple and slow: a real engine appends to a log, and also flushes its folder.
/// </summary>
internal sealed class FileStorage(string folder) : IStorage
{
    public DurableState? Load(ulong shard) =>
        File.Exists(PathOf(shard)) ? JsonSerializer.Deserialize<DurableState>(File.ReadAllBytes(PathOf(shard))) : null;

    public void Save(ulong shard, DurableState state)
    {
        Directory.CreateDirectory(folder);
        var next = PathOf(shard) + ".next";
        using (var file = File.Create(next))
        {
            JsonSerializer.Serialize(file, state);
            file.Flush(flushToDisk: true);
        }
        File.Move(next, PathOf(shard), overwrite: true);
    }

    private string PathOf(ulong shard) => Path.Combine(folder, $"shard-{shard}.json");
}
