using RegionState = ActorUdp.Remote.Internals.HandOffInternals.RegionState;

namespace ActorUdp.Remote.Holding;

/// <summary>
/// The room that held messages take in a region's own buffer, while their shard has no home. A full buffer refuses new messages,
/// which Akka alone would have had room for. So the held ones give way, the oldest first. Owned by the region.
/// </summary>
/// <param name="bufferSize">The region's <c>buffer-size</c>.</param>
/// <param name="drop">Makes a dead letter of a message.</param>
internal sealed class BorrowedRoom(int bufferSize, Action<Envelope> drop)
{
    // Each is before all other messages of its shard.
    private readonly Queue<(string Shard, Envelope Envelope)> _borrowers = new();

    // So many further messages fit for certain. Counting the buffer takes long.
    private int _free;

    public bool Exists => _borrowers.Count > 0;

    /// <summary>The region is about to process a message that was held.</summary>
    public void BeforeReleased(RegionState region, string shard, Envelope envelope)
    {
        var isBuffered = !region.Homes.ContainsKey(shard);
        if (!isBuffered && !Exists)
            return;

        // Without borrowers, nobody has counted the messages that the region has buffered.
        if (!Exists)
            _free = 0;
        MakeRoom(region);
        if (isBuffered)
            _borrowers.Enqueue((shard, envelope));
    }

    /// <summary>The region is about to process a message of the application, which it may have to buffer.</summary>
    public void MakeRoom(RegionState region)
    {
        if (_free == 0)
        {
            ForgetDelivered(region);
            _free = Math.Max(0, bufferSize - region.Buffered);
        }
        if (_free > 0)
        {
            _free--;
        }
        else if (_borrowers.TryDequeue(out var oldest))
        {
            region.RemoveFirstBuffered(oldest.Shard);
            drop(oldest.Envelope);
        }
    }

    /// <summary>The region may have found a home for a shard.</summary>
    public void ForgetDelivered(RegionState region)
    {
        while (_borrowers.TryPeek(out var oldest)
            && !ReferenceEquals(region.FirstBuffered(oldest.Shard), oldest.Envelope.Message))
        {
            _borrowers.Dequeue();
        }
        _free = 0;
    }
}
