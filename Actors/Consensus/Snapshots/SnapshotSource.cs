using System.Security.Cryptography;
using System.Text;
using ActorUdp.Streams;

namespace ActorUdp.Consensus;

/// <summary>The files of a snapshot that this node sends, with their paths at the receiver.</summary>
internal sealed class SnapshotSource
{
    private static readonly EnumerationOptions _everything = new() { AttributesToSkip = 0, IgnoreInaccessible = false };

    private readonly List<SnapshotFile> _entries = [];
    private readonly List<SourceFile> _files = [];

    /// <summary>The files and the empty folders.</summary>
    public IReadOnlyList<SnapshotFile> Entries => _entries;

    /// <summary>Whether everybody may read all files, and all folders that the receiver gets.</summary>
    public bool IsPublic { get; private set; } = true;

    /// <summary>
    /// The files get their bare names. If two have the same, all get their paths below the folder that contains them all.
    /// </summary>
    /// <exception cref="IOException">A file doesn't exist.</exception>
    public static SnapshotSource OfFiles(string[] paths, CancellationToken cancellationToken)
    {
        var source = new SnapshotSource();
        var areBare = paths.DistinctBy(Path.GetFileName).Count() == paths.Length;
        var rootLength = areBare ? 0 : CommonFolderLength(paths);
        foreach (var path in paths.Take(FileList.MaximumFiles + 1))
        {
            cancellationToken.ThrowIfCancellationRequested();
            source.AddFile(
                path, areBare ? Path.GetFileName(path) : path[rootLength..].Replace(Path.DirectorySeparatorChar, '/'));
        }
        if (!areBare && source.IsPublic)
            source.IsPublic = SubfoldersOf(paths, rootLength).All(folder => Readers.IsPublic(new DirectoryInfo(folder)));
        return source;
    }

    /// <summary>Everything in a folder, in the ordinal order of the names. Links are followed.</summary>
    /// <exception cref="IOException">Something can't be read.</exception>
    /// <exception cref="UnauthorizedAccessException">A folder can't be read.</exception>
    public static SnapshotSource OfFolder(string folder, CancellationToken cancellationToken)
    {
        var source = new SnapshotSource();
        source.AddFolder(new DirectoryInfo(folder), prefix: "", cancellationToken);
        return source;
    }

    /// <summary>After a restart, the sender gets the same ID from the same files, and continues where it ended.</summary>
    public Guid IdWith(byte[] metadata, byte[] list)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(metadata);
        hash.AppendData(list);
        var separator = "";
        foreach (var file in _files)
        {
            hash.AppendData(Encoding.UTF8.GetBytes($"{separator}{file.Path}\n{file.Length}\n{file.Changed.Ticks}"));
            separator = "\n";
        }
        return new Guid(hash.GetHashAndReset().AsSpan(0, 16));
    }

    /// <summary>Many files would exceed the system's limit for open ones.</summary>
    public FileSequence Open(byte[] list) => new(list, _files, keepsOpen: _files.Count <= SnapshotFormat.FewFiles);

    private static int CommonFolderLength(string[] paths)
    {
        var common = paths.Min(path => path.AsSpan().CommonPrefixLength(paths[0]));
        return paths[0].AsSpan(0, common).LastIndexOf(Path.DirectorySeparatorChar) + 1;
    }

    private static HashSet<string> SubfoldersOf(string[] paths, int rootLength)
    {
        HashSet<string> folders = [];
        foreach (var path in paths)
        {
            for (var parent = Path.GetDirectoryName(path); parent?.Length > rootLength; parent = Path.GetDirectoryName(parent))
                folders.Add(parent);
        }
        return folders;
    }

    private void AddFile(string path, string name)
    {
        var file = SourceFile.At(path);
        IsPublic &= file.IsPublic;
        _files.Add(file);
        _entries.Add(new SnapshotFile(name, file.Length));
    }

    private void AddFolder(DirectoryInfo folder, string prefix, CancellationToken cancellationToken)
    {
        // A path that is too long is an entry, so that the limit names it.
        var children = prefix.Length > FileList.MaximumPath ? [] : folder.GetFileSystemInfos("*", _everything);
        IsPublic &= Readers.IsPublic(folder);
        if (children.Length == 0 && prefix.Length > 0)
            _entries.Add(new SnapshotFile(prefix, Length: 0));
        foreach (var child in children.OrderBy(child => child.Name, StringComparer.Ordinal))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (_entries.Count > FileList.MaximumFiles)
                return;
            if (child is DirectoryInfo below)
                AddFolder(below, $"{prefix}{child.Name}/", cancellationToken);
            else
                AddFile(child.FullName, prefix + child.Name);
        }
    }
}
