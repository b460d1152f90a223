using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>Applies the rules of the <see cref="SendMemory"/> to the messages that wait for all peers. Thread-safe.</summary>
/// <remarks>
/// Silent peers give way to the others: one after the other, in the order in which they have become silent. A few messages always
/// stay, because an answer may only be late.
/// </remarks>
/// <param name="local">This node.</param>
/// <param name="wakeAll">Gives the sender of each peer a turn.</param>
internal sealed class WaitingMemory(LocalNode local, Action wakeAll)
{
    // Giving up a connection's messages must free at least this part of what is missing.
    private const int WorthwhilePart = 32;

    // Up to this part of the budget, a backlog is too small to matter.
    private const int SmallPart = 256;

    private const long NoShortage = long.MaxValue;

    private readonly Lock _lock = new();

    // Replaced under the lock. It has the order in which its peers were added.
    private volatile WaitingMessages[] _silent = [];
    private long _givenUp;
    private long _shortSince = NoShortage;

    public SendMemory Budget => field ??= local.Services.Memory.Sending;

    /// <summary>What waits outside the send queues.</summary>
    public long Bytes => local.HasTransport ? Budget.Waiting : 0;

    /// <summary>How much the silent peers must give up now. What waits for its dead letter is as good as free.</summary>
    public long Missing
    {
        get
        {
            var givenUp = Volatile.Read(ref _givenUp);
            return Budget.HasRoomFor(-givenUp) ? 0 : Math.Max(0, Budget.InReserve - givenUp);
        }
    }

    /// <summary>
    /// Returns since when more than half of the budget has been needed; null if it isn't. All peers are then asked, so that the
    /// last memory can go to those that answer.
    /// </summary>
    public long? CheckShortage()
    {
        var since = Volatile.Read(ref _shortSince);
        var isShort = since == NoShortage ? Budget.Used > Budget.Limit / 2 : !Budget.IsRoomy;
        if (isShort && since == NoShortage)
        {
            Volatile.Write(ref _shortSince, since = local.Clock.Now.Value);
            wakeAll();
        }
        else if (!isShort && since != NoShortage)
        {
            Volatile.Write(ref _shortSince, NoShortage);
        }
        return isShort ? since : null;
    }

    public bool IsSmall(long backlog) => backlog <= Budget.Limit / SmallPart;

    /// <summary>Whether a silent peer is the next one that gives way.</summary>
    public bool IsNextToGiveWay(WaitingMessages peer) => Array.Find(_silent, silent => !IsSmall(silent.Bytes)) == peer;

    /// <summary>Whether memory is missing, and giving up so many bytes would help.</summary>
    public bool IsMuchOfMissing(long bytes) => Missing > 0 && bytes >= Missing / WorthwhilePart;

    /// <summary>Whether a message may wait for a peer, in whichever form.</summary>
    public bool Admits(long size, WaitingMessages peer)
    {
        if (Budget.Admits(size) || (peer.MayAnswer && HasRoomForFew(size, peer)))
            return true;
        if (peer.IsSilent)
            return false;
        if (IsSmall(peer.AllBytes) && Budget.AdmitsSingle(size, hasAnswered: peer.HeardAt >= Volatile.Read(ref _shortSince)))
            return true;
        return Budget.AdmitsBefore(size, peer.AllBytes, _silent.Sum(static silent => silent.AllBytes));
    }

    /// <summary>Counts a message that begins to wait for a peer.</summary>
    /// <returns>Why it can't wait; null if it can.</returns>
    public Rejection? TryReserve(in OutboundWireRecord record, WaitingMessages peer, bool isForced)
    {
        CheckShortage();

        // Under the lock, so that large messages of several threads don't all get the same memory.
        lock (_lock)
        {
            var size = record.Size - (Budget.Shared.Contains(record.Payload) ? record.Payload.Length : 0);
            if (!isForced && !Admits(size, peer))
                return RefusalOf(size);
            Budget.Shared.Add(record.Payload);
            Budget.AddWaiting(record.Size);
        }
        if (_silent is not [] && Missing > 0)
            WakeSilent();
        return null;
    }

    public void Release(in OutboundWireRecord record)
    {
        Budget.Shared.Remove(record.Payload);
        Budget.AddWaiting(-record.Size);
    }

    public void SetSilent(WaitingMessages peer, bool isSilent)
    {
        lock (_lock)
        {
            _silent = isSilent ? [.. _silent, peer] : [.. _silent.Where(other => other != peer)];
            Budget.HasSilentPeers = _silent.Length > 0;
        }
    }

    /// <summary>Counts messages from when they are given up until their dead letters are published.</summary>
    public void AddGivenUp(long bytes) => Interlocked.Add(ref _givenUp, bytes);

    /// <summary>Lets the silent peers check whether they must give way.</summary>
    public void WakeSilent() => Array.ForEach(_silent, static silent => silent.Wake());

    private bool HasRoomForFew(long size, WaitingMessages peer)
    {
        // Large messages take no room from short ones, which always get as much as a lane.
        var backlog = size + (size <= ByteLog.LeastCapacity ? peer.ShortBytes : peer.Bytes);
        return backlog <= ByteLog.LeastCapacity || (IsSmall(backlog) && Budget.IsWithinMargin(size - Budget.Lent));
    }

    private Rejection RefusalOf(long size)
    {
        var limit = SettingUnits.Format(Budget.Limit);
        return size > Budget.Limit
            ? new(UnsentReason.MessageTooLarge, $"{size} bytes exceed half of this process's memory, {limit}")
            : new(UnsentReason.QueueFull, $"waiting messages already use their share of this process's memory, up to {limit}");
    }
}
