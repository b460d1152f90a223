using ActorUdp.Endpoints;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Whether the objects of this process stay below a part of its heap. Only a collection tells them from garbage, so one runs when
/// both together have reached that level. Thread-safe.
/// </summary>
internal sealed class HeapLevel(TransportEnvironment environment, double part)
{
    // The level is exceeded by at most this part of the heap, until the next collection shows that.
    private const int PartBetweenCollections = 16;

    // A heap that stays full must not be collected all the time. .NET has to collect it about this often, too.
    private const int PartWhileFull = 4;

    private readonly Lock _lock = new();
    private readonly long _level = (long)(environment.Heap * part);

    // What the last collection has left.
    private long _live;
    private bool _wasBelow;

    // The allocated bytes of the process from which that is too old.
    private long _validUntil;

    /// <param name="room">How many bytes must still fit below the level.</param>
    public bool IsBelow(long room = 0) => environment.Collector.InUse + room < _level || LiveBytes(room) + room < _level;

    /// <summary>Whether the heap is below the level if so many bytes don't count. It collects nothing.</summary>
    public bool IsBelowWithout(long bytes) => environment.Collector.InUse - bytes < _level;

    /// <summary>Many objects have become garbage.</summary>
    public void OnReleased()
    {
        lock (_lock)
            _validUntil = _wasBelow ? _validUntil : 0;
    }

    private long LiveBytes(long room)
    {
        lock (_lock)
        {
            if (environment.Collector.Allocated < _validUntil)
                return _live;
            environment.Collector.Collect();
            _live = environment.Collector.InUse;
            _wasBelow = _live + room < _level;
            _validUntil = environment.Collector.Allocated
                + (environment.Heap / (_wasBelow ? PartBetweenCollections : PartWhileFull));
            return _live;
        }
    }
}
