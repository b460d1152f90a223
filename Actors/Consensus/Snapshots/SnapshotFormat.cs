using System.Text;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Consensus;

/// <summary>
/// The metadata of a snapshot's stream (docs/internals/wire.md). The content of the stream is that of the files, one after
/// another.
/// </summary>
internal static class SnapshotFormat
{
    public const int MaximumData = 2_048;

    private const int MaximumLength = 4_096;

    /// <param name="snapshot">The snapshot.</param>
    /// <param name="files">Names and lengths of its files. A single file may have an unknown length.</param>
    /// <exception cref="ArgumentException">The metadata is too long.</exception>
    public static byte[] Write(Snapshot snapshot, IReadOnlyList<SnapshotFile> files)
    {
        var length = (5 * sizeof(ulong)) + 1 + snapshot.Data.Length + files.Sum(file => 1 + Encoding.UTF8.GetByteCount(file.Name) + VarInt.MaximumLength);
        if (files.Count > byte.MaxValue || length > MaximumLength || snapshot.Data.Length > MaximumData)
        {
            throw new ArgumentException(
                $"The snapshot has {files.Count} files and {snapshot.Data.Length} bytes of data, which take {length} bytes with the names of the files; "
                + $"allowed are 255 files, {MaximumData} bytes of data, and {MaximumLength} bytes in total.");
        }
        var target = new byte[length];
        var writer = new SpanWriter(target);
        writer.WriteUInt64(snapshot.Shard);
        writer.WriteUInt64(snapshot.From);
        writer.WriteUInt64(snapshot.To);
        writer.WriteUInt64(snapshot.Term);
        writer.WriteUInt64(snapshot.Index);
        writer.WriteByte((byte)files.Count);
        foreach (var file in files)
        {
            writer.WriteShortBytes(Encoding.UTF8.GetBytes(file.Name));
            writer.WriteVarInt((ulong)(file.Length + 1 ?? 0));
        }
        writer.WriteBytes(snapshot.Data.Span);
        return target[..writer.Position];
    }

    /// <summary>Reads metadata. Any bytes are allowed.</summary>
    public static bool TryRead(ReadOnlySpan<byte> metadata, out Snapshot snapshot, out SnapshotFile[] files)
    {
        var reader = new SpanReader(metadata);
        snapshot = new Snapshot(reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadUInt64());
        files = new SnapshotFile[reader.ReadByte()];
        for (var i = 0; i < files.Length; i++)
        {
            var name = Encoding.UTF8.GetString(reader.ReadShortBytes());
            var length = (long)reader.ReadVarInt() - 1;
            files[i] = new SnapshotFile(name, length < 0 ? null : length);
        }
        snapshot = snapshot with { Data = reader.Rest.ToArray() };
        return !reader.Failed
            && files.Length > 0
            && files.DistinctBy(file => file.Name, StringComparer.OrdinalIgnoreCase).Count() == files.Length
            && (files.Length == 1 || files.All(file => file.Length is not null));
    }
}

/// <summary>A file of a snapshot.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Length">Its length in bytes; null if the sender doesn't know it.</param>
internal readonly record struct SnapshotFile(string Name, long? Length);
