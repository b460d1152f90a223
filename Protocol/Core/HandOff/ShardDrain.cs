namespace ActorUdp.Protocol;

/// <summary>
/// Decides when a shard may stop its entities: when each has once been idle after the shard's last message to it. Pure.
/// </summary>
/// <typeparam name="TActor">A reference to an actor.</typeparam>
/// <param name="childrenOf">The children of an actor. An entity may pass its messages to them.</param>
/// <param name="isIdle">Whether an actor has processed all that it has got.</param>
/// <param name="since">When the shard was told to stop.</param>
internal sealed class ShardDrain<TActor>(
    Func<TActor, IEnumerable<TActor>> childrenOf, Func<TActor, bool> isIdle, MonotonicNanos since)
{
    // Timers and replies may keep them busy later, but those aren't messages of the region.
    private readonly HashSet<TActor> _done = [];

    /// <summary>The actors that the last <see cref="Poll"/> still waited for.</summary>
    public List<TActor> Busy { get; } = [];

    /// <summary>Whether the last <see cref="Poll"/> has ended the wait only because of its limit.</summary>
    public bool IsTimedOut { get; private set; }

    /// <summary>Returns whether the wait is over.</summary>
    /// <param name="shard">The shard.</param>
    /// <param name="keepsMessages">
    /// Whether it still keeps messages: while it starts, or for entities that start or passivate.
    /// </param>
    /// <param name="now">The current time.</param>
    public bool Poll(TActor shard, bool keepsMessages, MonotonicNanos now)
    {
        Busy.Clear();
        if (keepsMessages)
        {
            _done.Clear();
            Busy.Add(shard);
        }
        else
        {
            Examine(shard);
        }
        IsTimedOut = Busy.Count > 0 && now.Value - since.Value >= HandOffWait.Drain.Limit();
        return Busy.Count == 0 || IsTimedOut;
    }

    // From the top, because a parent that is idle has passed its messages on.
    private void Examine(TActor parent)
    {
        foreach (var child in childrenOf(parent))
        {
            if (_done.Contains(child) || isIdle(child))
            {
                _done.Add(child);
                Examine(child);
            }
            else
            {
                Busy.Add(child);
            }
        }
    }
}
