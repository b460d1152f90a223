using ActorUdp.Configuration;
using ActorUdp.Diagnostics;

namespace ActorUdp.Remote;

/// <summary>Limits the messages that wait for a node outside the send queues. Thread-safe.</summary>
internal sealed class WaitingMessages(UdpRemoting remoting, AkkaNode node)
{
    /// <summary>The maximum number of system messages. As many as in Akka.Remote.</summary>
    private const int MaximumSystem = 20_000;

    private long _bytes;
    private int _system;
    private int _unpublished;

    /// <summary>Whether messages were given up whose dead letters aren't published yet. The limits still count them.</summary>
    public bool HasDeadLetters => Volatile.Read(ref _unpublished) > 0;

    /// <returns>Why the message can't wait; null if it can.</returns>
    public Rejection? TryReserve(in OutboundRecord record)
    {
        if (!record.HasMessage)
        {
            // Each message has at most one for each lane.
            return null;
        }
        if (record.IsSystem)
        {
            if (Interlocked.Increment(ref _system) <= MaximumSystem)
                return null;
            Interlocked.Decrement(ref _system);
            node.Quarantine($"more than {MaximumSystem} system messages wait for it");
            return new(UnsentReason.Quarantined, ReasonText.NodeQuarantined);
        }
        var limit = remoting.Core.Settings.OverflowQueue;
        var problem = Interlocked.Add(ref _bytes, record.Size) > limit
            ? $"{SettingUnits.Format(limit)} of messages already wait for this node (actor-udp.send-queue.overflow)"
                + (HasDeadLetters ? ", or for the subscribers to dead letters" : "")
            : !remoting.TryReserve(record.Size)
            ? $"waiting messages already use half of this process's memory, {SettingUnits.Format(RemoteDefaults.MaximumWaiting)}"
            : null;
        if (problem is null)
            return null;
        Interlocked.Add(ref _bytes, -record.Size);
        return new(UnsentReason.QueueFull, problem);
    }

    /// <summary>A message waits that was accepted before, whatever the limits are.</summary>
    public void Reserve(in OutboundRecord record) => Add(record, 1);

    /// <summary>A message no longer waits.</summary>
    public void Release(in OutboundRecord record) => Add(record, -1);

    /// <summary>
    /// Publishes dead letters for waiting messages, on another thread and in the order of sending. Each message keeps its share
    /// of the limits until then, because subscribers may be slow.
    /// </summary>
    public void GiveUp(List<HeldRecord> messages, Rejection why)
    {
        if (messages.Count == 0)
            return;
        messages.ForEach(_ => remoting.Core.Counters.Count(why.Reason));
        Interlocked.Increment(ref _unpublished);
        remoting.Core.Events.RunAlways(() =>
        {
            messages.Sort(static (one, other) => one.Order.CompareTo(other.Order));
            for (var i = 0; i < messages.Count; i++)
            {
                (var record, messages[i]) = (messages[i].Record, default);
                Publish(record, why);
            }
            if (Interlocked.Decrement(ref _unpublished) == 0)
                node.Retire();
        });
    }

    private void Publish(in OutboundRecord record, Rejection why)
    {
        try
        {
            remoting.DeadLetters.Publish(record.Message, record.Sender, record.Recipient, why);
        }
        catch (Exception)
        {
            // A subscriber that isn't an actor has failed. The other messages must still be published.
        }
        Release(record);
    }

    private void Add(in OutboundRecord record, int count)
    {
        if (!record.HasMessage)
            return;
        if (record.IsSystem)
        {
            Interlocked.Add(ref _system, count);
        }
        else
        {
            Interlocked.Add(ref _bytes, count * record.Size);
            remoting.Release(-count * record.Size);
        }
    }
}
