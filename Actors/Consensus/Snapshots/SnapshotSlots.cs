namespace ActorUdp.Consensus;

/// <summary>
/// Decides which snapshots this node sends now. <b>A peer never waits for the snapshots of another.</b> It may always use its
/// equal share of the slots, and more while slots are free. The snapshots of one peer begin in the order of their requests.
/// Thread-safe.
/// </summary>
/// <remarks>
/// A running transfer can't give its slot back without losing its work. So the total may exceed the limit until it ends.
/// </remarks>
/// <param name="maximum">The number of slots.</param>
internal sealed class SnapshotSlots(int maximum)
{
    private readonly Lock _lock = new();

    // Each has a transfer that runs or waits.
    private readonly List<Peer> _peers = [];

    /// <summary>Asks for a slot. Dispose the result to give it back, or to stop waiting.</summary>
    public Slot Request(PeerAddress address)
    {
        lock (_lock)
        {
            var peer = _peers.Find(known => known.Address == address);
            if (peer is null)
            {
                peer = new(address);
                _peers.Add(peer);
            }
            var slot = new Slot(ended => End(peer, ended));
            peer.Waiting.Add(slot);
            GrantAll();
            return slot;
        }
    }

    private void End(Peer peer, Slot slot)
    {
        lock (_lock)
        {
            if (!peer.Waiting.Remove(slot))
                peer.Running--;
            if (peer is { Running: 0, Waiting: [] })
                _peers.Remove(peer);
            GrantAll();
        }
    }

    private void GrantAll()
    {
        while (_peers.Where(peer => peer.Waiting.Count > 0).MinBy(peer => peer.Running) is { } next)
        {
            var share = Math.Max(1, maximum / _peers.Count);
            var isSlotFree = _peers.Sum(peer => peer.Running) < maximum;
            if (next.Running >= share && !isSlotFree)
                return;
            next.Running++;
            next.Waiting[0].Grant();
            next.Waiting.RemoveAt(0);
        }
    }

    /// <summary>The right to send one snapshot.</summary>
    public sealed class Slot(Action<Slot> onDisposed) : IDisposable
    {
        private readonly TaskCompletionSource _granted = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Granted => _granted.Task;

        public void Grant() => _granted.SetResult();

        public void Dispose() => onDisposed(this);
    }

    private sealed record Peer(PeerAddress Address)
    {
        public int Running { get; set; }

        public List<Slot> Waiting { get; } = [];
    }
}
