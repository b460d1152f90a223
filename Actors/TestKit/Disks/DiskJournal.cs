namespace ActorUdp.TestKit.Disks;

/// <summary>
/// Knows the files and folders that were created on a disk, and from when on their content and their names are durable. Content
/// needs a flush of its file, and a name needs one of its folder. Files only grow, and a removal is durable at once. Used in
/// turns.
/// </summary>
internal sealed class DiskJournal
{
    private readonly Dictionary<string, Entry> _entries = [];

    // The application may have removed files since they were counted. Null: files have grown without being counted.
    private long? _usedAtMost;

    /// <summary>The size of the files that are still there. The application may have moved others.</summary>
    public long UsedBytes => _entries.Keys.Select(path => new FileInfo(path)).Where(file => file.Exists).Sum(file => file.Length);

    /// <summary>Whether a write fits. The files are only counted again if the disk may be full.</summary>
    /// <param name="length">The bytes to write.</param>
    /// <param name="growth">By how much that lengthens the file.</param>
    /// <param name="capacity">Null: there is no limit.</param>
    public bool TryTakeSpace(int length, long growth, long? capacity)
    {
        if (capacity is null)
        {
            _usedAtMost = null;
            return true;
        }
        if (_usedAtMost is null || length > capacity - _usedAtMost)
            _usedAtMost = UsedBytes;
        if (length > Math.Max(0, capacity.Value - _usedAtMost.Value))
            return false;
        _usedAtMost += growth;
        return true;
    }

    public void OnCreated(string path) => _entries[path] = new(path);

    public void OnRenamed(string path, string newPath)
    {
        if (!_entries.Remove(path, out var entry))
            return;
        entry.Path = newPath;
        _entries[newPath] = entry;
    }

    public void OnDeleted(string path)
    {
        var below = path + Path.DirectorySeparatorChar;
        foreach (var known in _entries.Keys.Where(known => known == path || known.StartsWith(below, StringComparison.Ordinal)))
            _entries.Remove(known);
    }

    public void OnFileFlushed(string path, long length, DateTimeOffset end) =>
        _entries.GetValueOrDefault(path)?.Lengths.Add((end, length));

    public void OnFolderFlushed(string folder, DateTimeOffset end)
    {
        foreach (var entry in _entries.Values.Where(entry => Path.GetDirectoryName(entry.Path) == folder))
        {
            if (entry.Names.LastOrDefault().Path != entry.Path)
                entry.Names.Add((end, entry.Path));
        }
    }

    /// <summary>Undoes what no flush has confirmed until now. All files must be closed.</summary>
    public void LoseUnflushed(DateTimeOffset now)
    {
        // A folder comes before its content, which is lost with it.
        Entry[] entries = [.. _entries.Values.OrderBy(entry => entry.Path.Length)];
        _entries.Clear();
        foreach (var entry in entries.Where(entry => Path.Exists(entry.Path)))
        {
            entry.Names.RemoveAll(flush => flush.End > now);
            entry.Lengths.RemoveAll(flush => flush.End > now);
            if (entry.Names is [.., var name])
                Restore(entry, name.Path);
            else if (Directory.Exists(entry.Path))
                Directory.Delete(entry.Path, recursive: true);
            else
                File.Delete(entry.Path);
        }
    }

    private void Restore(Entry entry, string path)
    {
        if (File.Exists(entry.Path))
        {
            var length = entry.Lengths.LastOrDefault().Length;
            if (new FileInfo(entry.Path).Length > length)
            {
                using var file = File.OpenHandle(entry.Path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
                RandomAccess.SetLength(file, length);
            }
            if (path != entry.Path)
                File.Move(entry.Path, path, overwrite: true);
        }
        entry.Path = path;
        _entries[path] = entry;
    }

    private sealed class Entry(string path)
    {
        public string Path { get; set; } = path;

        /// <summary>The flushes of its folder, with the path that it had then.</summary>
        public List<(DateTimeOffset End, string Path)> Names { get; } = [];

        public List<(DateTimeOffset End, long Length)> Lengths { get; } = [];
    }
}
