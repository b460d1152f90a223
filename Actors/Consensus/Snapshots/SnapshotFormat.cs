using System.Text;
using ActorUdp.Protocol.Wire;
using ActorUdp.Streams;

namespace ActorUdp.Consensus;

/// <summary>
/// The metadata of a snapshot's stream (docs/internals/wire.md). The content of the stream is that of the files, one after
/// another. The metadata names a few simple files itself, which all releases understand. Otherwise, a <see cref="FileList"/>
/// precedes the files. The format is frozen.
/// </summary>
internal static class SnapshotFormat
{
    public const int MaximumData = 2_048;

    /// <summary>How many files the metadata can name.</summary>
    public const int FewFiles = byte.MaxValue;

    private const int MaximumLength = 4_096;

    // The sum of 255 such lengths doesn't overflow.
    private const long MaximumSpace = 1L << 54;
    private const int HeaderLength = (5 * sizeof(ulong)) + sizeof(byte);

    /// <exception cref="ArgumentException">The snapshot has too much data.</exception>
    public static void Check(Snapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        if (snapshot.Data.Length > MaximumData)
            throw new ArgumentException($"The snapshot has {snapshot.Data.Length} bytes of data; allowed are {MaximumData}.");
    }

    /// <summary>Whether the metadata can name the files itself.</summary>
    public static bool CanName(Snapshot snapshot, IReadOnlyList<SnapshotFile> files) =>
        files.Count is > 0 and <= FewFiles
        && files.All(file => !file.Name.Contains('/') && Encoding.UTF8.GetByteCount(file.Name) <= byte.MaxValue)
        && HaveDifferentNames(files)
        && Write(snapshot, files).Length <= MaximumLength;

    /// <param name="snapshot">The snapshot.</param>
    /// <param name="files">Those of which <see cref="CanName"/> holds. A single file may have an unknown length.</param>
    public static byte[] Write(Snapshot snapshot, IReadOnlyList<SnapshotFile> files)
    {
        var target = new byte[HeaderLength + snapshot.Data.Length + (files.Count * (1 + byte.MaxValue + VarInt.MaximumLength))];
        var writer = new SpanWriter(target);
        WriteHeader(ref writer, snapshot, files.Count);
        foreach (var file in files)
        {
            writer.WriteShortBytes(Encoding.UTF8.GetBytes(file.Name));
            writer.WriteVarInt((ulong)(file.Length + 1 ?? 0));
        }
        writer.WriteBytes(snapshot.Data.Span);
        return target[..writer.Position];
    }

    /// <summary>For content that begins with a list of the files, which has the given length.</summary>
    public static byte[] WriteForList(Snapshot snapshot, IReadOnlyList<SnapshotFile> files, int listLength)
    {
        var target = new byte[HeaderLength + (2 * VarInt.MaximumLength) + snapshot.Data.Length];
        var writer = new SpanWriter(target);
        WriteHeader(ref writer, snapshot, files: 0);
        writer.WriteVarInt((ulong)listLength);
        writer.WriteVarInt((ulong)(IdleParts.SpaceFor(listLength) + SpaceFor(files)));
        writer.WriteBytes(snapshot.Data.Span);
        return target[..writer.Position];
    }

    /// <summary>Reads metadata. Any bytes are allowed.</summary>
    /// <returns>Null if it isn't valid.</returns>
    public static SnapshotMetadata? TryRead(ReadOnlySpan<byte> metadata)
    {
        var reader = new SpanReader(metadata);
        var snapshot = new Snapshot(
            reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadUInt64());
        var files = new SnapshotFile[reader.ReadByte()];
        for (var i = 0; i < files.Length; i++)
        {
            var name = Encoding.UTF8.GetString(reader.ReadShortBytes());
            var length = (long)reader.ReadVarInt() - 1;
            files[i] = new SnapshotFile(name, length < 0 ? null : length);
        }
        var hasList = files.Length == 0;
        var listLength = hasList ? reader.ReadVarInt() : 0;
        var space = hasList ? reader.ReadVarInt() : 0;
        var isValid = !reader.Failed
            && listLength <= FileList.MaximumLength
            && space <= MaximumSpace
            && HaveDifferentNames(files)
            && files.All(file => file.Length is { } length ? length <= MaximumSpace : files.Length == 1);
        if (!isValid)
            return null;
        snapshot = snapshot with { Data = reader.Rest.ToArray() };
        return hasList
            ? new(snapshot, Files: null, (int)listLength, (long)space)
            : new(snapshot, files, ListLength: 0, SpaceFor(files));
    }

    private static long SpaceFor(IEnumerable<SnapshotFile> files) => files.Sum(file => IdleParts.SpaceFor(file.Length ?? 0));

    private static bool HaveDifferentNames(IReadOnlyList<SnapshotFile> files) =>
        files.DistinctBy(file => file.Name, StringComparer.OrdinalIgnoreCase).Count() == files.Count;

    private static void WriteHeader(ref SpanWriter writer, Snapshot snapshot, int files)
    {
        writer.WriteUInt64(snapshot.Shard);
        writer.WriteUInt64(snapshot.From);
        writer.WriteUInt64(snapshot.To);
        writer.WriteUInt64(snapshot.Term);
        writer.WriteUInt64(snapshot.Index);
        writer.WriteByte((byte)files);
    }
}

/// <summary>What the metadata of a snapshot's stream says.</summary>
/// <param name="Snapshot">The snapshot.</param>
/// <param name="Files">Its files; null if the content begins with their list.</param>
/// <param name="ListLength">The length of that list in bytes.</param>
/// <param name="Space">The bytes that list and files take on a disk, as far as their lengths are known.</param>
internal sealed record SnapshotMetadata(Snapshot Snapshot, SnapshotFile[]? Files, int ListLength, long Space);

/// <summary>A file of a snapshot.</summary>
/// <param name="Name">Its path in the snapshot, with slashes. That of an empty folder ends with one.</param>
/// <param name="Length">Its length in bytes; null if the sender doesn't know it.</param>
internal readonly record struct SnapshotFile(string Name, long? Length)
{
    public bool IsFolder => Name.EndsWith('/');
}
