namespace ActorUdp.Streams;

/// <summary>Whether a transfer has got the space that it asked for.</summary>
/// <param name="Missing">How many bytes it lacks; 0 if it has the space.</param>
/// <param name="SurelyMissing">
/// The same, without what others take that may be on another disk. Only that is worth a removal.
/// </param>
/// <param name="MayFitLater">Whether the space may become free when others end.</param>
/// <param name="Spare">How many bytes the others could free or leave unused at most.</param>
internal readonly record struct RoomAnswer(long Missing, long SurelyMissing, bool MayFitLater, long Spare);

/// <summary>
/// Knows which parts are in use in this process, and how much space is promised to each. No byte is promised twice, so transfers
/// that don't fit together take turns. It changes no files. Thread-safe.
/// </summary>
/// <param name="measure">Returns the space of a folder's disk, or null if it isn't known. May block.</param>
/// <param name="identify">Returns what identifies a folder's disk, or null if it isn't known. May block.</param>
internal sealed class DiskRoom(Func<string, DiskSpace?> measure, Func<string, string?>? identify = null)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Use> _uses = [];
    private TaskCompletionSource _changed = NewSignal();

    // All bytes that were ever written.
    private long _written;

    public static DiskRoom OfProcess { get; } = new(DiskSpace.Of, DiskSpace.DeviceOf);

    /// <summary>
    /// Completes when the next part is taken or released. What was found out about the space before is outdated then.
    /// </summary>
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
        Use use;
        long writtenBefore;
        lock (_lock)
        {
            use = _uses[part];
            if (use.Promised >= bytes)
                return default;
            writtenBefore = _written;
        }
        var folder = Path.GetDirectoryName(part)!;
        if (measure(folder) is not { } disk)
            return default;
        var place = new Place(folder, disk.Size, use.Place is { } known ? known.Device : identify?.Invoke(folder));
        lock (_lock)
        {
            use.Place = place;
            Use[] others = [.. _uses.Values.Where(other => other != use && place.MayShareDiskWith(other.Place))];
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
            var othersWillEnd = Array.Exists(others, other => !other.IsWaiting || (other.Stored > 0 && use.Stored == 0));

            // Unseen bytes may be on another disk, or already counted. The next measurement tells.
            var onlyLacksUnseen = bytes <= free + unseen;
            use.IsWaiting = othersWillEnd || onlyLacksUnseen;

            // What is promised may be on the disk already, in whole blocks.
            var held = others.Sum(other => other.IsCounted ? IdleParts.SpaceFor(other.Stored + other.Promised) : disk.Size);
            var surelyPromised = others.Where(other => place.SharesDiskWith(other.Place)).Sum(other => other.Promised);
            return new RoomAnswer(bytes - free, bytes - disk.Free + surelyPromised, use.IsWaiting, unseen + promised + held);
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

    /// <summary>Where a part is. Paths don't tell the disk, because of links and mounts.</summary>
    private sealed record Place(string Folder, long DiskSize, string? Device)
    {
        public bool SharesDiskWith(Place? other) => other?.Folder == Folder || (Device is not null && other?.Device == Device);

        /// <summary>If in doubt, two disks of the same size count as one. That can only make a transfer wait.</summary>
        public bool MayShareDiskWith(Place? other)
        {
            if (other is null || SharesDiskWith(other))
                return true;
            var areBothKnown = Device is not null && other.Device is not null;
            return !areBothKnown && other.DiskSize == DiskSize;
        }
    }

    private sealed class Use
    {
        /// <summary>Null until the disk is measured.</summary>
        public Place? Place { get; set; }

        /// <summary>Whether <see cref="Stored"/> includes what an earlier attempt has left.</summary>
        public bool IsCounted { get; set; }

        public long Stored { get; set; }

        public long Promised { get; set; }

        public bool IsWaiting { get; set; }
    }
}
