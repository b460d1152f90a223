using System.Runtime.CompilerServices;
using ActorUdp.Streams;
using Microsoft.Win32.SafeHandles;

namespace ActorUdp.TestKit.Disks;

/// <summary>
/// A <see cref="SimulatedDisk"/> as one incarnation of its node uses it. Calls change the real files at once, but take virtual
/// time one after another, and only the <see cref="DiskJournal"/> learns of flushes. Used in the node's turns.
/// </summary>
internal sealed class NodeDisk(SimulatedDisk disk, TimeProvider clock) : Disk(new(_ => SpaceOf(disk), _ => nameof(SimulatedDisk)))
{
    // ERROR_DISK_FULL, which StorageFault knows on all systems.
    private const int DiskFull = 112;

    private const long Unlimited = 1L << 60;

    private readonly ConditionalWeakTable<SafeFileHandle, string> _paths = [];
    private DateTimeOffset _busyUntil;
    private bool _isUnmounted;

    public override async Task WhenDone(CancellationToken cancellationToken)
    {
        // Timers only count whole milliseconds.
        var rest = Math.Ceiling((_busyUntil - clock.GetUtcNow()).TotalMilliseconds);
        if (rest > 0)
            await Task.Delay(TimeSpan.FromMilliseconds(rest), clock, cancellationToken).ConfigureAwait(true);
        ThrowIfUnmounted();
    }

    public override SafeFileHandle OpenFile(string path, FileMode mode, bool isPublic)
    {
        ThrowIfUnmounted();
        var isNew = !File.Exists(path);
        var file = base.OpenFile(path, mode, isPublic);
        if (isNew)
            disk.Journal.OnCreated(path);
        return Opened(file, path);
    }

    public override SafeFileHandle OpenForFlush(string path, FileShare share)
    {
        ThrowIfUnmounted();
        return Opened(base.OpenForFlush(path, share), path);
    }

    public override void Write(SafeFileHandle file, ReadOnlySpan<byte> bytes, long offset)
    {
        ThrowIfUnmounted();
        var growth = Math.Max(0, offset + bytes.Length - RandomAccess.GetLength(file));
        if (!disk.Journal.TryTakeSpace(bytes.Length, growth, disk.Capacity))
            throw new IOException("The simulated disk is full.", DiskFull);
        base.Write(file, bytes, offset);
        if (disk.BytesPerSecond is { } rate)
            Take(TimeSpan.FromSeconds((double)bytes.Length / rate));
    }

    public override void Flush(SafeFileHandle file)
    {
        var end = BeginFlush();
        disk.Journal.OnFileFlushed(PathOf(file), RandomAccess.GetLength(file), end);
    }

    public override void FlushFolder(string folder) => disk.Journal.OnFolderFlushed(folder, BeginFlush());

    public override void StartFlush(Action flush) => flush();

    // Whether the machine of the test has that call must not change a run.
    public override WholeDisk? TryOpenWhole(string folder) => null;

    public override void CreateFolder(string path, bool isPublic)
    {
        ThrowIfUnmounted();
        if (Directory.Exists(path))
            return;
        CreateFolder(Path.GetDirectoryName(path)!, isPublic);
        base.CreateFolder(path, isPublic);
        disk.Journal.OnCreated(path);
    }

    public override void Replace(string path, string newPath)
    {
        ThrowIfUnmounted();
        base.Replace(path, newPath);
        disk.Journal.OnRenamed(path, newPath);
    }

    public override bool TryRename(string path, string newPath)
    {
        ThrowIfUnmounted();
        var isRenamed = base.TryRename(path, newPath);
        if (isRenamed)
            disk.Journal.OnRenamed(path, newPath);
        return isRenamed;
    }

    public override void Delete(string path)
    {
        if (_isUnmounted)
            return;
        base.Delete(path);
        disk.Journal.OnDeleted(path);
    }

    /// <summary>The process has ended. Its files are closed, and code that still runs changes nothing any more.</summary>
    public void Unmount()
    {
        _isUnmounted = true;
        foreach (var (file, _) in _paths)
            file.Dispose();
    }

    public void Crash()
    {
        Unmount();
        if (disk.LosesUnflushed)
            disk.Journal.LoseUnflushed(clock.GetUtcNow());
    }

    private static DiskSpace SpaceOf(SimulatedDisk disk) =>
        disk.Capacity is { } size ? new(size, Math.Max(0, size - disk.Journal.UsedBytes)) : new(Unlimited, Unlimited);

    private SafeFileHandle Opened(SafeFileHandle file, string path)
    {
        _paths.Add(file, path);
        return file;
    }

    private string PathOf(SafeFileHandle file) =>
        _paths.TryGetValue(file, out var path) ? path : throw new InvalidOperationException("The file is of another disk.");

    /// <returns>When the flush ends.</returns>
    private DateTimeOffset BeginFlush()
    {
        ThrowIfUnmounted();
        Take(disk.FlushTime);
        return disk.TakeFailure() ? throw new IOException("The simulated disk has failed a flush.") : _busyUntil;
    }

    private void Take(TimeSpan time)
    {
        var now = clock.GetUtcNow();
        _busyUntil = (_busyUntil > now ? _busyUntil : now) + time;
    }

    // Any other exception would be logged as an error of the node.
    private void ThrowIfUnmounted()
    {
        if (_isUnmounted)
            throw new StreamRefusedException(StreamRefusal.StorageFailed, "the node has ended");
    }
}
