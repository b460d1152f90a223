using ActorUdp.TestKit.Disks;

namespace ActorUdp.TestKit;

/// <summary>
/// The disk of a node, on which ActorUdp stores the streams and snapshots that the node receives. It outlives restarts. Its files
/// are real, so the application reads them as usual. Faults don't affect what the application writes itself. Thread-safe.
/// </summary>
/// <example>
/// <code>
/// var disk = network.DiskOf("b");
/// disk.BytesPerSecond = 50_000;
/// disk.LosesUnflushed = true;
/// await network.Advance(TimeSpan.FromSeconds(5));
/// await network.Crash("b");
/// </code>
/// </example>
public sealed class SimulatedDisk
{
    private readonly Lazy<DirectoryInfo> _folder = new(() => Directory.CreateTempSubdirectory("actorudp-disk-"));
    private int _failingFlushes;

    internal SimulatedDisk()
    {
    }

    /// <summary>
    /// An empty folder for the node's files, which is deleted with the network. The faults also apply in other folders.
    /// </summary>
    public string Folder => _folder.Value.FullName;

    /// <summary>How fast the disk writes. Null: writes take no time.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The rate isn't positive.</exception>
    public long? BytesPerSecond
    {
        get;
        set => field = value <= 0 ? throw new ArgumentOutOfRangeException(nameof(value), value, "It must be positive.") : value;
    }

    /// <summary>How long the flush of a file or a folder takes.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The time is negative.</exception>
    public TimeSpan FlushTime
    {
        get;
        set
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value, TimeSpan.Zero);
            field = value;
        }
    }

    /// <summary>The bytes that the received files may take together. Null: there is no limit. 0: the disk is full.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The size is negative.</exception>
    public long? Capacity
    {
        get;
        set => field = value < 0 ? throw new ArgumentOutOfRangeException(nameof(value), value, "The size is negative.") : value;
    }

    /// <summary>
    /// Whether a crash of the node is a loss of power: content, new files and renames that weren't flushed are undone. By
    /// default, only the process ends, and the system still writes its data.
    /// </summary>
    public bool LosesUnflushed { get; set; }

    /// <summary>Whether a node has had this disk, or the test has been told that none has.</summary>
    internal bool IsAccountedFor { get; set; }

    internal DiskJournal Journal { get; } = new();

    /// <summary>Lets the next flushes fail with an <see cref="IOException"/>.</summary>
    /// <param name="count">Their number. 0 ends the fault.</param>
    /// <exception cref="ArgumentOutOfRangeException">The number is negative.</exception>
    public void FailFlushes(int count = 1)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        Volatile.Write(ref _failingFlushes, count);
    }

    /// <summary>Returns whether this flush fails. Only the node's turns call it.</summary>
    internal bool TakeFailure() => Volatile.Read(ref _failingFlushes) > 0 && Interlocked.Decrement(ref _failingFlushes) >= 0;

    internal void DeleteFolder()
    {
        if (_folder.IsValueCreated && Directory.Exists(Folder))
            Directory.Delete(Folder, recursive: true);
    }
}
