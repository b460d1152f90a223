namespace ActorUdp.Streams;

/// <summary>The size of a disk and its free space, in bytes.</summary>
internal readonly record struct DiskSpace(long Size, long Free);

/// <summary>Whether a transfer has got the space that it asked for.</summary>
/// <param name="Missing">How many bytes it lacks; 0 if it has the space.</param>
/// <param name="MayFitLater">Whether the space may become free when others end.</param>
/// <param name="Spare">How many bytes the others could free or leave unused at most.</param>
internal readonly record struct RoomAnswer(long Missing, bool MayFitLater, long Spare);

/// <summary>
/// Knows which parts are in use in this process, and how much space is promised to each. No byte is promised twice, so transfers that
/// don't fit together take turns. It changes no files. Thread-safe.
/// </summary>
/// <param name="measure">Returns the space of a folder's disk, or null if it isn't known. May block.</param>
internal sealed class DiskRoom(Func<string, DiskSpace?> measure)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Use> _uses = [];
    private TaskCompletionSource _changed = NewSignal();

    // All bytes that were ever written.
    private long _written;

    public static DiskRoom OfProcess { get; } = new(MeasureDisk);

    /// <summary>Completes when the next part is taken or released. What was found out about the space before is outdated then.</summary>
    public Task NextChange => Volatile.Read(ref _changed).Task;

    /// <summary>Takes a part, to write or to remove it. Returns false if it is in use.</summary>
    public bool TryTake(string part)
    {
        lock (_lock)
        {
            if (!_uses.TryAdd(part, new Use()))
                return false;
            OnChanged();
            return true;
        }
    }

    public bool IsTaken(string part)
    {
        lock (_lock)
            return _uses.ContainsKey(part);
    }

    public void Release(string part)
    {
        lock (_lock)
        {
            _uses.Remove(part);
            OnChanged();
        }
    }

    /// <summary>Notes bytes that are on the disk now, also those of an earlier attempt.</summary>
    public void OnStored(string part, long bytes)
    {
        lock (_lock)
        {
            var use = _uses[part];
            use.IsCounted = true;
            use.Stored += bytes;
            use.Promised = Math.Max(0, use.Promised - bytes);
            _written += bytes;
        }
    }

    /// <summary>Promises space for the next bytes of a part, if there is enough.</summary>
    public RoomAnswer TryPromise(string part, long bytes)
    {
        long writtenBefore;
        lock (_lock)
        {
            if (_uses[part].Promised >= bytes)
                return default;
            writtenBefore = _written;
        }
        if (measure(Path.GetDirectoryName(part)!) is not { } disk)
            return default;
        lock (_lock)
        {
            var use = _uses[part];
            use.Disk = disk.Size;
            Use[] others = [.. _uses.Values.Where(other => other != use && (other.Disk ?? disk.Size) == disk.Size)];
            var promised = others.Sum(other => other.Promised);

            // The measurement may not include what was written meanwhile.
            var unseen = _written - writtenBefore;
            var free = disk.Free - unseen - promised;
            if (bytes <= free)
            {
                use.Promised = bytes;
                use.IsWaiting = false;
                return default;
            }

            // If all others wait, too, one that takes up space must give up, so that they get it.
            use.IsWaiting = Array.Exists(others, other => !other.IsWaiting || (other.Stored > 0 && use.Stored == 0));

            // What is promised may be on the disk already, in whole blocks.
            var held = others.Sum(other => other.IsCounted ? IdleParts.SpaceFor(other.Stored + other.Promised) : disk.Size);
            return new RoomAnswer(bytes - free, use.IsWaiting, unseen + promised + held);
        }
    }

    // Each waiting transfer asks again, and may fit now.
    private void OnChanged()
    {
        foreach (var use in _uses.Values)
            use.IsWaiting = false;
        Interlocked.Exchange(ref _changed, NewSignal()).SetResult();
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static DiskSpace? MeasureDisk(string folder)
    {
        try
        {
            var drive = new DriveInfo(OperatingSystem.IsWindows() ? Path.GetPathRoot(folder)! : folder);
            return new DiskSpace(drive.TotalSize, drive.AvailableFreeSpace);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }

    private sealed class Use
    {
        /// <summary>
        /// The size of the disk, which stands for it: paths don't tell, because of links and mounts. Two disks of the same size
        /// count as one, which can only make a transfer wait. Null until it is measured.
        /// </summary>
        public long? Disk { get; set; }

        /// <summary>Whether <see cref="Stored"/> includes what an earlier attempt has left.</summary>
        public bool IsCounted { get; set; }

        public long Stored { get; set; }

        public long Promised { get; set; }

        public bool IsWaiting { get; set; }
    }
}
