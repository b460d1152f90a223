namespace ActorUdp.Protocol;

/// <summary>
/// Raises an event when a send queue reaches a watermark. After a message was refused because the queue was full, both events
/// follow, however soon the queue has room again.
/// </summary>
internal sealed class QueueWatch
{
    private readonly SendLanes _lanes;
    private readonly long[] _high;
    private readonly long[] _low;
    private readonly bool[] _isHigh;
    private readonly bool[] _wasFull;

    public QueueWatch(ProtocolSettings settings, SendLanes lanes)
    {
        _lanes = lanes;
        _high = new long[lanes.Count];
        _low = new long[lanes.Count];
        _isHigh = new bool[lanes.Count];
        _wasFull = new bool[lanes.Count];
        for (var i = 0; i < lanes.Count; i++)
        {
            _high[i] = (long)(settings.SendQueueOf(i) * settings.HighWatermark);
            _low[i] = (long)(settings.SendQueueOf(i) * settings.LowWatermark);
        }
    }

    /// <summary>A message was refused because a queue is full. Any thread.</summary>
    /// <returns>Whether the owner must be woken to raise the events.</returns>
    public bool OnFull(int lane) => !Interlocked.Exchange(ref _wasFull[lane], true);

    public void Collect(StructRing<ConnectionEvent> events)
    {
        for (var i = 0; i < _high.Length; i++)
        {
            var queued = _lanes[i].Log.QueuedBytes;
            if (!_isHigh[i] && (queued >= _high[i] || Volatile.Read(ref _wasFull[i])))
                Raise(events, i, isHigh: true);
            if (!_isHigh[i] || queued > _low[i])
                continue;

            // While the node has little memory, a queue is full below its low watermark.
            if (_lanes[i].Log.IsFull)
                continue;

            // A message that is refused after this line wakes the owner again. For earlier ones, this is the event.
            Volatile.Write(ref _wasFull[i], false);
            Raise(events, i, isHigh: false);
        }
    }

    private void Raise(StructRing<ConnectionEvent> events, int lane, bool isHigh)
    {
        _isHigh[lane] = isHigh;
        events.Enqueue(new ConnectionEvent { Kind = ConnectionEventKind.Watermark, Lane = lane, IsHighWatermark = isHigh });
    }
}
