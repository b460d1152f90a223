namespace ActorUdp.Streams;

/// <summary>What a store keeps of its incomplete content.</summary>
/// <param name="Folder">The full path of the store's folder. It needn't exist yet.</param>
/// <param name="AreFolders">Whether each part is a folder, or a file.</param>
/// <param name="Keep">For how long a part is kept while nobody continues it.</param>
internal sealed record PartRules(string Folder, bool AreFolders, TimeSpan Keep);

/// <summary>
/// The parts in a store's folder that no transfer uses. Removes those that are useless, and old ones whose space is needed. A
/// transfer that needs no removal never waits for one. Thread-safe.
/// </summary>
internal sealed class IdleParts(PartRules rules, TimeProvider time, Disk disk)
{
    private const int BlockSize = 4_096;

    private static readonly TimeSpan _scanInterval = TimeSpan.FromHours(1);

    private readonly Lock _lock = new();

    // Held while parts are removed, so that their space is either seen as free, or as that of an idle part.
    private readonly Lock _removing = new();
    private readonly Dictionary<string, Idle> _parts = [];

    // What couldn't be removed. Its flush may have failed, so nobody may continue or confirm it.
    private readonly HashSet<string> _discarded = [];
    private DateTimeOffset _scanned = DateTimeOffset.MinValue;

    public Disk Disk => disk;

    public DiskRoom Room => disk.Room;

    public TimeProvider Time => time;

    /// <summary>Whether <see cref="RemoveExpired"/> has something to do.</summary>
    public bool HasExpired => Find(IsExpired).Length > 0;

    /// <summary>
    /// The space that a file takes on common file systems. For many small files, that is far more than their content.
    /// </summary>
    public static long SpaceFor(long length) => (length + BlockSize - 1) / BlockSize * BlockSize;

    /// <summary>The bytes of a part on the disk; 0 if it doesn't exist.</summary>
    public static long SizeOf(string part)
    {
        if (Directory.Exists(part))
            return new DirectoryInfo(part).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => SpaceFor(file.Length));
        return new FileInfo(part) is { Exists: true } file ? file.Length : 0;
    }

    /// <summary>Null if nothing has the path. <see cref="Path.Exists"/> also says that after an error of the disk.</summary>
    /// <exception cref="IOException">The disk doesn't tell.</exception>
    public static FileAttributes? AttributesOf(string path)
    {
        try
        {
            return File.GetAttributes(path);
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Removes a part that the caller has taken. If that fails, it is never continued.</summary>
    /// <inheritdoc cref="Disk.Delete" path="/exception"/>
    public void Discard(string part)
    {
        lock (_lock)
            _discarded.Add(part);
        disk.Delete(part);
        lock (_lock)
            _discarded.Remove(part);
    }

    /// <summary>Whether <see cref="Discard"/> has failed, and the file or folder is still there.</summary>
    public bool IsDiscarded(string path)
    {
        lock (_lock)
        {
            if (!_discarded.Contains(path))
                return false;
        }
        if (AttributesOf(path) is not null)
            return true;
        lock (_lock)
            _discarded.Remove(path);
        return false;
    }

    public string PathOf(string name, Guid id) => Path.Combine(rules.Folder, FileName.Partial(name, id));

    /// <summary>Whether a file has the name already. Files are never replaced, so no part for it can be completed.</summary>
    public bool IsStored(string name) => !rules.AreFolders && Path.Exists(Path.Combine(rules.Folder, name));

    /// <summary>A transfer has left a part that can be continued.</summary>
    /// <param name="part">The part.</param>
    /// <param name="name">The name of its content.</param>
    /// <param name="lifetime">For how long its sender may continue; null: for ever.</param>
    public void Add(string part, string name, TimeSpan? lifetime)
    {
        var now = time.GetUtcNow();
        var idle = new Idle(part, name, now, now + (lifetime < rules.Keep ? lifetime.Value : rules.Keep));
        lock (_lock)
            _parts[part] = idle;
    }

    /// <summary>A transfer has taken a part.</summary>
    public void Forget(string part)
    {
        lock (_lock)
            _parts.Remove(part);
    }

    /// <summary>
    /// Removes the parts that are too old. Now and then, it also looks for those that other processes have left.
    /// </summary>
    public void RemoveUseless()
    {
        if (IsScanDue())
            Scan();
        RemoveExpired();
    }

    /// <summary>Never throws.</summary>
    public void RemoveExpired() => RemoveAll(IsExpired);

    public void RemoveAllOf(string name, string? except = null) => RemoveAll(idle => idle.Name == name && idle.Path != except);

    public void Remove(string part) => RemoveAll(idle => idle.Path == part);

    /// <summary>Removes the oldest parts to free some bytes. Removes none if all together wouldn't be enough.</summary>
    /// <param name="bytes">The bytes to free.</param>
    /// <param name="left">The bytes that could still be freed, if the result is false.</param>
    public bool TryGiveWay(long bytes, out long left)
    {
        using var removing = _removing.EnterScope();
        Scan();
        var sizes = Find(idle => !Room.IsTaken(idle.Path))
            .OrderBy(idle => idle.Since)
            .Select(idle => (idle.Path, Size: TrySizeOf(idle.Path)))
            .ToArray();
        left = sizes.Sum(part => part.Size);
        if (left < bytes)
            return false;
        left = 0;
        foreach (var (path, size) in sizes)
        {
            if (bytes > 0 && TryRemove(path))
                bytes -= size;
        }
        return bytes <= 0;
    }

    private static bool IsOfDisk(Exception e) => e is IOException or UnauthorizedAccessException;

    private static long TrySizeOf(string part)
    {
        try
        {
            return SizeOf(part);
        }
        catch (Exception e) when (IsOfDisk(e))
        {
            return 0;
        }
    }

    private bool IsExpired(Idle idle) => idle.Expires < time.GetUtcNow();

    private bool IsScanDue()
    {
        var now = time.GetUtcNow();
        lock (_lock)
        {
            var isDue = now - _scanned >= _scanInterval;
            if (isDue)
                _scanned = now;
            return isDue;
        }
    }

    private void Scan()
    {
        var folder = new DirectoryInfo(rules.Folder);
        if (!folder.Exists)
            return;
        foreach (var found in folder.EnumerateFileSystemInfos(".*.part"))
        {
            if (found is DirectoryInfo != rules.AreFolders || !FileName.IsPartial(found.Name) || Room.IsTaken(found.FullName))
                continue;

            // The time of a folder doesn't tell when its files were written.
            var since = rules.AreFolders ? time.GetUtcNow() : found.LastWriteTimeUtc;
            var idle = new Idle(found.FullName, FileName.NameOf(found.Name), since, since + rules.Keep);
            lock (_lock)
                _parts.TryAdd(idle.Path, idle);
            if (idle.Name is { } name && IsStored(name))
                TryRemove(idle.Path);
        }
    }

    private Idle[] Find(Func<Idle, bool> matches)
    {
        lock (_lock)
            return [.. _parts.Values.Where(matches)];
    }

    private void RemoveAll(Func<Idle, bool> matches) => Array.ForEach(Find(matches), idle => TryRemove(idle.Path));

    private bool TryRemove(string part)
    {
        using var removing = _removing.EnterScope();

        // If a transfer uses the part, that one adds it again. If it can't be removed, the next scan does.
        Forget(part);
        if (!Room.TryTake(part))
            return false;
        try
        {
            disk.Delete(part);
            lock (_lock)
                _discarded.Remove(part);
            return true;
        }
        catch (Exception e) when (IsOfDisk(e))
        {
            // That must not fail the transfer of other content.
            return false;
        }
        finally
        {
            Room.Release(part);
        }
    }

    /// <param name="Path">The full path of the part.</param>
    /// <param name="Name">The name of its content; null if it isn't known.</param>
    /// <param name="Since">When it was last used.</param>
    /// <param name="Expires">When it becomes useless.</param>
    private sealed record Idle(string Path, string? Name, DateTimeOffset Since, DateTimeOffset Expires);
}
