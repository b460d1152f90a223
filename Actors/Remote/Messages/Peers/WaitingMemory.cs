using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>Applies the rules of the <see cref="SendMemory"/> to the messages that wait for all peers. Thread-safe.</summary>
/// <remarks>
/// <b>A full budget costs no message while the heap really has room.</b> The messages then wait as <see cref="WaitingObjects"/>.
/// An answer may only be late, so that also holds for silent peers. But they leave more of the heap free, and they give way:
/// one after the other, in the order in which they have become silent. A few messages always stay.
/// </remarks>
internal sealed class WaitingMemory(LocalNode local)
{
    // Giving up a connection's messages must free at least this part of what is missing.
    private const int WorthwhilePart = 32;

    // Up to this part of the budget, a backlog is too small to matter.
    private const int SmallPart = 256;

    private readonly Lock _lock = new();

    // Replaced under the lock. Each has the order in which its peers were added.
    private volatile WaitingMessages[] _silent = [];
    private volatile WaitingMessages[] _withObjects = [];
    private long _givenUp;

    // The largest message since nothing waited. Written under the lock.
    private long _largest;

    public SendMemory Budget => field ??= local.Services.Memory.Sending;

    /// <summary>What waits outside the send queues.</summary>
    public long Bytes => local.HasTransport ? Budget.Waiting : 0;

    /// <summary>How much the silent peers must give up now. What waits for its dead letter is as good as free.</summary>
    public long Missing
    {
        get
        {
            if (IsCrowded)
                return Budget.Limit;
            var givenUp = Volatile.Read(ref _givenUp);
            if (Budget.HasRoomFor(-givenUp) || (Budget.Lent == 0 && ForAll.IsBelow(Room)))
                return 0;
            return Math.Max(0, Budget.InReserve - givenUp);
        }
    }

    /// <summary>Whether objects fill the heap, and a peer that answers needs it. Silent ones then keep nothing.</summary>
    public bool IsCrowded
    {
        get
        {
            if (_withObjects is [])
                return false;
            var isNeeded = Budget.Lent > 0 || Array.Exists(_withObjects, static peer => peer.TakesMessages);
            return isNeeded && !ForAll.IsBelow(Room);
        }
    }

    // As much as the whole budget, but with the application's objects.
    private HeapLevel ForAll => field ??= new(local.Services.Environment, part: 5 / 8.0);

    // The rest is for what arrives, and for the collector's work.
    private HeapLevel ForAnswering => field ??= new(local.Services.Environment, part: 3 / 4.0);

    // The application needs the memory for its next large messages, and so does a large one that arrives.
    private long Room => Math.Max(2 * Volatile.Read(ref _largest), Budget.Lent);

    public bool IsSmall(long backlog) => backlog <= Budget.Limit / SmallPart;

    /// <summary>Whether a silent peer is the next one that gives way.</summary>
    public bool IsNextToGiveWay(WaitingMessages peer) => Array.Find(_silent, static silent => silent.HasMuch) == peer;

    /// <summary>Whether the heap has room for another message beyond the budget.</summary>
    /// <param name="peer">Its peer.</param>
    /// <param name="size">Its bytes, which are on the heap already; 0 for an object.</param>
    public bool HasHeapFor(WaitingMessages peer, long size)
    {
        if (ForAll.IsBelow(Room))
            return true;
        if (!peer.TakesMessages)
            return false;
        WakeSilent();

        // A single message only stays until it is sent.
        var isSingle = IsSmall(peer.AllBytes);
        return ForAnswering.IsBelow(Room) || (isSingle && ForAnswering.IsBelowWithout(size));
    }

    /// <summary>Whether memory is missing, and giving up so many bytes would help.</summary>
    public bool IsMuchOfMissing(long bytes) => Missing > 0 && bytes >= Missing / WorthwhilePart;

    /// <summary>Counts a message that begins to wait for a peer.</summary>
    /// <returns>Why it can't wait; null if it can.</returns>
    public Rejection? TryReserve(in OutboundWireRecord record, WaitingMessages peer, bool isForced)
    {
        // Under the lock, so that large messages of several threads don't all get the same memory.
        lock (_lock)
        {
            var size = record.Size - (Budget.Shared.Contains(record.Payload) ? record.Payload.Length : 0);
            if (size <= Budget.Limit)
                Volatile.Write(ref _largest, Budget.Waiting == 0 ? size : Math.Max(_largest, size));
            if (!isForced && !TryAdmit(size, peer))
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

    /// <summary>No message waits for a peer any more.</summary>
    public void OnDrained(WaitingMessages peer)
    {
        lock (_lock)
        {
            _withObjects = [.. _withObjects.Where(other => other != peer)];
            peer.Objects.End();
        }
    }

    /// <summary>A silent peer has given way, and its dead letters are published.</summary>
    public void OnGivenWay()
    {
        ForAll.OnReleased();
        ForAnswering.OnReleased();
        WakeSilent();
    }

    /// <summary>Counts messages from when they are given up until their dead letters are published.</summary>
    public void AddGivenUp(long bytes) => Interlocked.Add(ref _givenUp, bytes);

    private void WakeSilent() => Array.ForEach(_silent, static silent => silent.Wake());

    private bool HasRoomForFew(long size, WaitingMessages peer)
    {
        // Large messages take no room from short ones, which always get as much as a lane.
        var backlog = size + (size <= ByteLog.LeastCapacity ? peer.ShortBytes : peer.Bytes);
        if (backlog <= ByteLog.LeastCapacity)
            return true;
        return IsSmall(backlog) && (Budget.IsWithinMargin(size - Budget.Lent) || ForAnswering.IsBelow());
    }

    private bool TryAdmit(long size, WaitingMessages peer)
    {
        if (peer.MayAnswer && HasRoomForFew(size, peer))
            return true;
        if (peer.IsSilent && IsCrowded)
            return false;
        if (Budget.Admits(size))
            return true;

        // The bytes of this message exist already. Later ones of its lane stay objects.
        if (size <= Budget.Limit && peer.MayHaveObjects && HasHeapFor(peer, size))
        {
            if (peer.Objects.TryBegin())
                _withObjects = [.. _withObjects, peer];
            return true;
        }
        return !peer.IsSilent && Budget.AdmitsBefore(size, peer.AllBytes, _silent.Sum(static silent => silent.AllBytes));
    }

    private Rejection RefusalOf(long size)
    {
        var limit = SettingUnits.Format(Budget.Limit);
        return size > Budget.Limit
            ? new(UnsentReason.MessageTooLarge, $"{size} bytes exceed half of this process's memory, {limit}")
            : new(UnsentReason.QueueFull, $"waiting messages already use their share of this process's memory, up to {limit}");
    }
}
