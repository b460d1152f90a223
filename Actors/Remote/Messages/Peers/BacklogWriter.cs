using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Lets another thread replace the first records of a lane that can't leave as they are, because serializers call the
/// application. Objects become bytes for the process that is connected, and bytes become objects for Akka's own remoting. The
/// lane waits meanwhile. Owned by the sender's turn.
/// </summary>
internal sealed class BacklogWriter(LocalNode local, KnownPeer peer, OverflowQueue queue)
{
    // What is replaced at once in one lane.
    private const int MaximumRecords = 512;
    private const int MaximumBytes = 1 << 20;

    // The oldest request first.
    private readonly Queue<(int Lane, Task<Waiting<OutboundWireRecord>[]> Records)> _prepared = new();

    // One lane after the other, because each would occupy a thread while it waits for the application's serializer.
    private readonly OrderedCalls _preparing = new(work => local.Messages.Execute(work));

    private WaitingMessages Limits => queue.Limits;

    /// <param name="encode">Serializes a record's object for the process that is connected.</param>
    public void Rewrite(Func<OutboundWireRecord, OutboundWireRecord> encode)
    {
        var isForAkka = peer.Snapshot.UsesAkkaRemote;
        foreach (var first in queue.Firsts.Where(MustRewrite).OrderBy(first => first.Order).ToArray())
        {
            // Without room in the budget, one message at a time keeps the connection busy.
            var mustProgress = isForAkka || (_prepared.Count == 0 && Limits.IsNearlyDrained);
            if (!mustProgress && !Limits.HasRoomForBytes)
                return;
            queue.KeepBacklog(first.Lane, () =>
            {
                var records = queue.Lend(first.Lane, MustRewrite, MaximumRecords);
                Prepare(first.Lane, Rewritten(records, isForAkka ? null : encode, mustProgress));
            });
        }
    }

    /// <summary>Lets records wait before all others of a lane. Another thread enumerates them.</summary>
    public void Prepare(int lane, IEnumerable<Waiting<OutboundWireRecord>> create)
    {
        queue.Pause(lane);
        var records = new TaskCompletionSource<Waiting<OutboundWireRecord>[]>();
        _prepared.Enqueue((lane, records.Task));
        _preparing.Add(() =>
        {
            records.SetResult([.. create.Select(Reserve)]);
            peer.Wake();
        });
    }

    /// <summary>Puts the prepared records into their lanes.</summary>
    public void TakePrepared()
    {
        while (_prepared.TryPeek(out var next) && next.Records.IsCompleted)
        {
            // Without a payload, a message was already reported as lost.
            var records = _prepared.Dequeue()
                .Records.Result.ToLookup(waiting => waiting.Message is { HasMessage: true, Payload: null });
            foreach (var lost in records[true])
                lost.Message.Checkpoint?.Cancel();
            queue.Resume(next.Lane, [.. records[false]]);
        }
    }

    /// <summary>Makes dead letters of the records that are being prepared.</summary>
    public void GiveUp(Rejection why)
    {
        while (_prepared.TryDequeue(out var late))
            late.Records.ContinueWith(records => Limits.GiveUp([.. records.Result], why), TaskScheduler.Default);
    }

    private bool MustRewrite(Waiting<OutboundWireRecord> waiting)
    {
        var record = waiting.Message;
        var known = peer.Snapshot;
        if (known.UsesAkkaRemote)
            return record.Message is StoredMessage;
        if (known is not { Reader: { } reader, IsInDoubt: false } || waiting.Lane == LaneChoice.AllLanes)
            return false;
        var mustWrite = record.AsObject is { } unwritten
            ? unwritten.IsFormatKnown?.Invoke(reader) != false
            : record.Reader is { } intended && intended.Uid != reader.Uid;
        return mustWrite && queue.WayOf(record) == ProcessWay.Address;
    }

    // One after the other, so that the memory never holds all of them twice.
    private IEnumerable<Waiting<OutboundWireRecord>> Rewritten(
        List<Waiting<OutboundWireRecord>> records, Func<OutboundWireRecord, OutboundWireRecord>? encode, bool mustProgress)
    {
        var bytes = 0L;
        for (var i = 0; i < records.Count; i++)
        {
            var waiting = records[i];
            records[i] = default;
            Limits.Release(waiting.Message);
            var hasRoom = bytes < MaximumBytes && Limits.HasRoomForBytes;
            if (hasRoom || (mustProgress && i == 0))
            {
                var whole = Limits.Restore(waiting.Message);
                waiting = waiting with { Message = encode is null || whole.Payload is null ? whole : Encoded(whole, encode) };
                bytes += waiting.Message.Size;
            }
            yield return waiting;
        }
    }

    private OutboundWireRecord Encoded(in OutboundWireRecord record, Func<OutboundWireRecord, OutboundWireRecord> encode)
    {
        try
        {
            return encode(record);
        }
        catch (OutOfMemoryException e)
        {
            // The lane is paused until all its records have returned.
            return Limits.Lose(record, WaitingMessages.NoMemory(e));
        }
    }

    private Waiting<OutboundWireRecord> Reserve(Waiting<OutboundWireRecord> waiting)
    {
        Limits.TryReserve(waiting.Message, isForced: true);
        return waiting with { Message = Limits.Shrink(waiting.Message, waiting.Lane) };
    }
}
