using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Limits the memory of the messages that wait for a peer outside the send queues. System messages are only counted, by the
/// sender's turn. Thread-safe.
/// </summary>
internal sealed class WaitingMessages(LocalNode local, KnownPeer peer, WaitingMemory memory, DeadLetterLog deadLetters)
{
    private long _bytes;
    private int _unpublished;

    /// <summary>What the limits count at the moment.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Whether messages were given up whose dead letters aren't published yet. The limits still count them.</summary>
    public bool HasDeadLetters => Volatile.Read(ref _unpublished) > 0;

    /// <param name="record">A record that begins to wait.</param>
    /// <param name="isForced">Whether it waits whatever the limits are.</param>
    /// <param name="extra">By how many bytes it may exceed them.</param>
    /// <returns>Why it can't wait; null if it can.</returns>
    public Rejection? TryReserve(in OutboundWireRecord record, bool isForced, long extra = 0)
    {
        if (!Counts(record))
            return null;
        var limit = local.Settings.OverflowQueue;
        var (own, all) = (Interlocked.Add(ref _bytes, record.Size) - extra, memory.Add(record.Size) - extra);
        if (isForced || (own <= limit && all <= local.Limits.Waiting))
            return null;
        Release(record);
        return new(UnsentReason.QueueFull, own > limit
            ? $"{SettingUnits.Format(limit)} of messages already wait for this node (actor-udp.send-queue.overflow)"
                + (HasDeadLetters ? ", or for the subscribers to dead letters" : "")
            : $"waiting messages already use half of this process's memory, "
                + SettingUnits.Format(local.Limits.Waiting));
    }

    /// <summary>A record no longer waits.</summary>
    public void Release(in OutboundWireRecord record)
    {
        if (!Counts(record))
            return;
        Interlocked.Add(ref _bytes, -record.Size);
        memory.Add(-record.Size);
    }

    /// <summary>
    /// Publishes dead letters for waiting records, on another thread and in this order. Each message keeps its share of the
    /// limits until then, because subscribers may be slow.
    /// </summary>
    public void GiveUp(List<Waiting<OutboundWireRecord>> records, Rejection why)
    {
        records.RemoveAll(waiting => waiting.Message is not { HasMessage: true, Payload: not null });
        if (records.Count == 0)
            return;
        records.ForEach(_ => local.Counters.Count(why.Reason));
        Interlocked.Increment(ref _unpublished);
        local.Services.Events.RunAlways(() =>
        {
            for (var i = 0; i < records.Count; i++)
            {
                (var record, records[i]) = (records[i].Message, default);
                Publish(record, why);
            }

            // The peer may be forgotten now.
            if (Interlocked.Decrement(ref _unpublished) == 0)
                peer.Wake();
        });
    }

    // Each message has at most one marker or latch for each lane.
    private static bool Counts(in OutboundWireRecord record) => record is { HasMessage: true, IsSystem: false, Payload: not null };

    private void Publish(in OutboundWireRecord record, Rejection why)
    {
        try
        {
            deadLetters.Publish(record.Message, record.Sender, record.Recipient, why);
        }
        catch (Exception)
        {
            // A subscriber that isn't an actor has failed. The other messages must still be published.
        }
        Release(record);
    }
}

/// <summary>The memory of the messages that wait for all peers together. Thread-safe.</summary>
internal sealed class WaitingMemory
{
    private long _bytes;

    public long Bytes => Volatile.Read(ref _bytes);

    /// <returns>The new sum.</returns>
    public long Add(long bytes) => Interlocked.Add(ref _bytes, bytes);
}
