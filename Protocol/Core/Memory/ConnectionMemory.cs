using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>What one inbound connection uses of the <see cref="ReceiveMemory"/>. Thread-safe. Sizes are in bytes.</summary>
internal sealed class ConnectionMemory
{
    private readonly Lock _lock = new();
    private readonly LaneMemory[] _lanes;
    private long _windows;
    private long _admitted;
    private volatile bool _isClosed;

    public ConnectionMemory(ReceiveMemory node, int lanes)
    {
        Node = node;
        _lanes = new LaneMemory[lanes];
        for (var lane = 0; lane < lanes; lane++)
            _lanes[lane] = new(this, isControl: lane == LaneIds.Control);
    }

    public ReceiveMemory Node { get; }

    /// <summary>Asks the connection's owner to poll messages, because a lane has memory again. Any thread calls it.</summary>
    public Action? Wake { get; set; }

    /// <summary>The size of the messages that its lanes have begun, or may begin.</summary>
    public long Admitted => Volatile.Read(ref _admitted);

    public bool IsClosed => _isClosed;

    public LaneMemory this[int lane] => _lanes[lane];

    public void AddAdmitted(long bytes) => Interlocked.Add(ref _admitted, bytes);

    public void AddWindows(long bytes)
    {
        lock (_lock)
        {
            if (_isClosed)
                return;
            _windows += bytes;
            Node.AddWindows(bytes);
        }
    }

    /// <summary>
    /// No more data arrives. Windows and begun messages no longer count, and complete messages no longer wait. They still count
    /// until their delivery. May be called again.
    /// </summary>
    public void Close()
    {
        lock (_lock)
        {
            Node.AddWindows(-_windows);
            _windows = 0;
            _isClosed = true;
        }
        foreach (var lane in _lanes)
            Node.Dismiss(lane);
    }
}
