namespace ActorUdp.Remote.Messages;

/// <summary>
/// The objects that wait for a peer that confirms nothing. They count together until the last one has left, because they may
/// share their parts. Thread-safe.
/// </summary>
internal sealed class LimitedObjects(WaitingMemory memory)
{
    private readonly Lock _lock = new();
    private ObjectSizes? _sizes;
    private int _count;

    // The part of the sizes that the node's memory knows about.
    private long _reported;

    /// <summary>Whether a message fits. If it then waits, it must be passed to <see cref="Count"/>.</summary>
    public bool Admits(object message)
    {
        lock (_lock)
        {
            if (_count == 0 || _sizes is null)
                _sizes = new();
            return _sizes.TryAdd(message, memory.RoomForObjects - (_sizes.Bytes - _reported));
        }
    }

    /// <summary>An object begins to wait (1), or has left (-1).</summary>
    public void Count(int change)
    {
        lock (_lock)
        {
            _count += change;
            if (_count == 0)
                _sizes = null;
            var bytes = _sizes?.Bytes ?? 0;
            memory.AddObjects(bytes - _reported);
            _reported = bytes;
        }
    }
}
