using System.Text;
using ActorUdp.Configuration;
using ActorUdp.Protocol.Wire;
using ActorUdp.Streams;

namespace ActorUdp.Consensus;

/// <summary>
/// The paths and lengths of a snapshot's files, at the beginning of its content (docs/internals/wire.md). The format is frozen.
/// </summary>
internal static class FileList
{
    public const int MaximumFiles = 250_000;
    public const int MaximumPath = 1_024;
    public const int MaximumLength = 128 << 20;

    /// <summary>Returns which limit the files exceed, or null.</summary>
    public static string? FindExcess(IReadOnlyList<SnapshotFile> files)
    {
        if (files.Count > MaximumFiles)
            return $"the snapshot has more than {MaximumFiles} files";
        foreach (var file in files)
        {
            if (Encoding.UTF8.GetByteCount(file.Name) is > MaximumPath and var bytes)
                return $"the path {SettingKind.Quote(file.Name)} takes {bytes} bytes; allowed are {MaximumPath}";
        }
        var length = files.Sum(LengthOf);
        return length > MaximumLength ? $"the list of the files takes {length} bytes; allowed are {MaximumLength}" : null;
    }

    /// <param name="files">Those in which <see cref="FindExcess"/> finds nothing.</param>
    public static byte[] Write(IReadOnlyList<SnapshotFile> files)
    {
        var list = new byte[files.Sum(LengthOf)];
        var writer = new SpanWriter(list);
        foreach (var file in files)
        {
            var name = Encoding.UTF8.GetBytes(file.Name);
            writer.WriteVarInt((ulong)name.Length);
            writer.WriteBytes(name);
            writer.WriteVarInt((ulong)file.Length!.Value);
        }
        return list;
    }

    /// <summary>Reads a list. Any bytes are allowed.</summary>
    /// <param name="list">The list.</param>
    /// <param name="contentLength">The length of all files together, as the offer has it.</param>
    /// <exception cref="StreamRefusedException">The list is not valid.</exception>
    public static SnapshotFile[] Read(ReadOnlySpan<byte> list, long contentLength)
    {
        var reader = new SpanReader(list);
        List<SnapshotFile> files = [];
        while (!reader.Rest.IsEmpty && files.Count < MaximumFiles)
        {
            var name = reader.ReadBytes(reader.ReadVarInt());
            var length = reader.ReadVarInt();
            var longest = name is [.., (byte)'/'] ? 0 : (ulong)contentLength;
            if (reader.Failed || name.Length > MaximumPath || length > longest)
                throw Invalid();
            files.Add(new SnapshotFile(Encoding.UTF8.GetString(name), (long)length));
            contentLength -= (long)length;
        }
        if (!reader.Rest.IsEmpty || contentLength != 0)
            throw Invalid();
        CheckPaths(files);
        return [.. files];
    }

    public static StreamRefusedException Invalid() =>
        new(StreamRefusal.ProtocolViolation, "the list of the snapshot's files is not valid");

    public static StreamRefusedException BadName(string path, string fault) =>
        new(StreamRefusal.BadName, $"{fault}: {SettingKind.Quote(path)}");

    private static long LengthOf(SnapshotFile file)
    {
        var name = Encoding.UTF8.GetByteCount(file.Name);
        return VarInt.Length((ulong)name) + name + VarInt.Length((ulong)file.Length!.Value);
    }

    private static void CheckPaths(List<SnapshotFile> files)
    {
        HashSet<string> paths = new(files.Count);
        foreach (var file in files)
        {
            var path = file.IsFolder ? file.Name[..^1] : file.Name;
            foreach (var name in path.Split('/'))
            {
                if (FileName.Fault(name, OperatingSystem.IsWindows()) is { } fault)
                    throw BadName(path, fault);
            }
            if (!paths.Add(path))
                throw BadName(path, "two files have the same path");
        }
    }
}
