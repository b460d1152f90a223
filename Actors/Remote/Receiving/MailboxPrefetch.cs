using ActorUdp.Messaging;
using ActorUdp.Protocol.Wire;
using Akka.Dispatch.MessageQueues;

namespace ActorUdp.Remote;

/// <summary>
/// Loads the mailboxes for a lane's next records into the processor's cache. The way to a mailbox is a chain of objects, and with many
/// actors, the processor waits for the memory at each of them. Here it takes each step for several actors at once. Owned by a lane.
/// </summary>
internal sealed class MailboxPrefetch(InboundNumbers<InboundPart> headings)
{
    private const int MaximumRecords = 32;

    private readonly object?[] _steps = new object?[MaximumRecords];

    /// <summary>The result of the last step. Nobody needs it, but the compiler would remove reads without one.</summary>
    public bool HadMessages { get; private set; }

    /// <param name="records">Records, each behind its length. Their content may be anything.</param>
    /// <returns>The length of the records that it has looked at.</returns>
    public int Load(ReadOnlySpan<byte> records)
    {
        var (position, count, last) = (0, 0, 0UL);
        for (var i = 0; i < MaximumRecords && VarInt.TryRead(records[position..], out var length, out var header); i++)
        {
            if (records.Slice(position + header, (int)length) is [(byte)RecordKind.Message, .. var rest]
                && VarInt.TryRead(rest, out var head, out _) && head != last && head % 2 == 0 && head <= InboundReference.FirstSibling)
            {
                (_steps[count++], last) = (headings.Find((int)head / 2), head);
            }
            position += header + (int)length;
        }
        if (count > 1)
            Follow(_steps.AsSpan(0, count));
        _steps.AsSpan(0, count).Clear();

        // A stream to one actor needs no second look.
        return count > 1 ? position : records.Length;
    }

    private void Follow(Span<object?> steps)
    {
        foreach (ref var step in steps)
            step = ((InboundPart?)step)?.LastActor;
        foreach (ref var step in steps)
            step = ((ActorRefWithCell?)step)?.Underlying;
        foreach (ref var step in steps)
            step = (step as ActorCell)?.Mailbox;
        foreach (ref var step in steps)
            step = ((Mailbox?)step)?.MessageQueue;

        // Other kinds of queues may take a lock, or belong to the application.
        foreach (var step in steps)
            HadMessages = step?.GetType() == typeof(UnboundedMessageQueue) && ((UnboundedMessageQueue)step).HasMessages;
    }
}
