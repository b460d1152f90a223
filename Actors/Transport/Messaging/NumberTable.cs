using System.Collections.Concurrent;
using ActorUdp.Protocol;

namespace ActorUdp.Messaging;

/// <summary>How much a part without a number needs one.</summary>
internal enum NumberNeed
{
    /// <summary>It only takes the number of an equal part.</summary>
    None,

    /// <summary>It may be used only a few times.</summary>
    Unknown,

    /// <summary>It was used many times.</summary>
    Busy,

    /// <summary>It is used again after its number was retired.</summary>
    Returned,
}

/// <summary>
/// The numbers that a sender assigns to headings or senders on one lane of one connection. A lasting part keeps its number. A
/// path only has one while it is in use, so the tables at both ends don't grow with actors that have stopped. Thread-safe.
/// </summary>
/// <remarks>
/// <para>
/// A path gets a number when it is <see cref="EnvelopePart.BusyUses">busy</see>. It also draws for one at each use, because equal
/// paths may be different objects, which can't count their uses.
/// </para>
/// <para>
/// After some wins, a sweep retires the numbers that weren't used since the last sweep. If such a path is used again, the sweep
/// was too early. The path then gets a number at once, and the next sweep is put off. So any set of busy paths keeps its numbers.
/// </para>
/// <para>
/// A sweep also revises the send queue, which then refuses what other threads have written with retired numbers. These are free
/// when the peer has acknowledged all earlier messages, because those may have to be read again. Until then, the table only grows
/// for a busy path.
/// </para>
/// </remarks>
/// <param name="queue">The lane's send queue.</param>
/// <param name="epoch">The connection's epoch.</param>
/// <param name="budget">Limits the paths in all tables of the node.</param>
/// <param name="lane">The lane.</param>
internal sealed class NumberTable(ByteLog queue, ulong epoch, NumberBudget budget, int lane = 0)
{
    /// <summary>The number of values of <see cref="Slot"/>.</summary>
    public const int Slots = 16;

    /// <summary>So many paths always have room, whatever the budget says. The first ones needn't draw.</summary>
    public const int FirstPaths = 32;

    // A path wins in one of so many draws. With a short form, it gains little, and a new number costs a whole path.
    private const int OddsWithShortForm = 64, OddsInFull = 8;

    // Each kind leaves numbers to those that need one more.
    private const int RoomWithShortForm = Envelope.MaximumNumber * 3 / 4, RoomInFull = Envelope.MaximumNumber * 15 / 16;

    private const int FewestWinsPerSweep = FirstPaths / 2;

    private static long _lastKey;

    private readonly ConcurrentDictionary<Content, AssignedNumber> _byContent = new(concurrencyLevel: 1, capacity: 4);
    private readonly Lock _lock = new();

    // Not guarded: two threads may draw the same. It has no seed, so that simulations repeat.
    private uint _random;

    // Changed under the lock.
    private readonly PriorityQueue<int, int> _free = new();
    private List<KeyValuePair<Content, AssignedNumber>>? _retired;
    private long _retiredAt;
    private long _stamp = Interlocked.Increment(ref _lastKey);
    private int _highest;
    private int _paths;
    private int _winsUntilSweep = FirstPaths;
    private bool _wasSwept;

    /// <summary>Identifies the table in this process. Newer tables have higher keys.</summary>
    public long Key { get; } = Interlocked.Increment(ref _lastKey);

    /// <summary>Identifies the table and its last sweep in this process. While it stays the same, no number is retired.</summary>
    public long Stamp => Volatile.Read(ref _stamp);

    /// <summary>Where a part remembers its number in this table. It differs between the usual lanes of a connection.</summary>
    public int Slot { get; } = lane % Slots;

    private int Taken => _highest - _free.Count;

    /// <summary>Returns the number of a part, and may assign one. Null: it has none at the moment.</summary>
    /// <param name="part">The part.</param>
    /// <param name="hasShortForm">Whether its name and its container's number can replace a number of its own.</param>
    /// <param name="need">What is known about its use.</param>
    public AssignedNumber? NumberOf(EnvelopePart part, bool hasShortForm, NumberNeed need)
    {
        // 1. Find out whether it deserves a number.
        var room = hasShortForm ? RoomWithShortForm : RoomInFull;
        var isBusy = need >= NumberNeed.Busy && Taken < room && !budget.IsUsedUp;
        var wins = isBusy || (need != NumberNeed.None && Wins(part, hasShortForm));

        // 2. Only an equal part could have a number. That isn't worth encoding and searching the whole path of each entity.
        if (!wins && hasShortForm && !part.WasNumbered)
            return null;
        var content = new Content(part.Bytes, part.Hash, part.Kind);
        if (_byContent.TryGetValue(content, out var known))
            return known;
        if (part.Kind == PartKind.Lasting)
            return Taken < Envelope.MaximumNumber ? Assign(content, Envelope.MaximumNumber) : null;
        if (!wins)
            return null;

        // 3. Make room, and assign. The budget is asked outside the lock, because it may sweep all tables.
        var isAffordable = _paths < FirstPaths || budget.HasRoom();
        lock (_lock)
        {
            var maySweep = TryFreeRetired();
            if (!maySweep && !isBusy)
                return null;
            var hasReturned = isBusy && need == NumberNeed.Returned;
            _winsUntilSweep += hasReturned ? 1 : -1;
            if (maySweep && _winsUntilSweep < 0)
                Sweep();
            return isAffordable ? Assign(content, room) : null;
        }
    }

    /// <summary>Retires the numbers of paths that weren't used since the last sweep.</summary>
    /// <returns>How many paths keep their numbers.</returns>
    public int Sweep()
    {
        using var locked = _lock.EnterScope();
        var before = _paths;
        var proven = 0;
        foreach (var entry in _byContent)
        {
            if (entry.Key.Kind == PartKind.Lasting)
                continue;
            if (entry.Value.IsProven)
                proven++;
            if (entry.Value.SurvivesSweep())
                continue;
            _byContent.TryRemove(entry);
            (_retired ??= []).Add(entry);
            _paths--;
        }

        // Before the revision, so that whoever sees the new revision also sees the new stamp.
        Volatile.Write(ref _stamp, Interlocked.Increment(ref _lastKey));
        if (_paths < before)
            _retiredAt = queue.Revise();
        budget.Add(_paths - before);
        TryFreeRetired();

        // The more paths are in use, the longer each may pause.
        _winsUntilSweep = Math.Max(FewestWinsPerSweep, proven);
        _wasSwept = true;
        return _paths;
    }

    /// <summary>All parts that unacknowledged messages may refer to, by their numbers.</summary>
    public Dictionary<int, byte[]> ToParts()
    {
        lock (_lock)
            return _byContent.Concat(_retired ?? []).ToDictionary(known => known.Value.Number, known => known.Key.Bytes);
    }

    private bool Wins(EnvelopePart part, bool hasShortForm)
    {
        if (part.Kind == PartKind.Lasting || !_wasSwept)
            return true;

        // A linear congruential generator. Counting would never choose some of the paths that take turns.
        _random = (_random * 1_664_525) + 1_013_904_223;
        return _random < uint.MaxValue / (uint)(hasShortForm ? OddsWithShortForm : OddsInFull);
    }

    private AssignedNumber? Assign(in Content content, int room)
    {
        if (content.Bytes.Length > Envelope.MaximumNumberedLength)
            return null;
        using var locked = _lock.EnterScope();
        if (_byContent.TryGetValue(content, out var known) || Taken >= room)
            return known;
        if (content.Kind != PartKind.Lasting)
        {
            _paths++;
            budget.Add(1);
        }

        // The lowest one, because it replaces what the receiver keeps under that number.
        var number = _free.Count > 0 ? _free.Dequeue() : ++_highest;
        return _byContent[content] = new(Key, number);
    }

    /// <returns>False if retired numbers must still wait.</returns>
    private bool TryFreeRetired()
    {
        if (_retired is null)
            return true;
        if (!queue.IsAcknowledged(_retiredAt, epoch))
            return false;
        foreach (var (_, retired) in _retired)
            _free.Enqueue(retired.Number, retired.Number);
        _retired = null;
        return true;
    }

    private readonly record struct Content(byte[] Bytes, int Hash, PartKind Kind)
    {
        public bool Equals(Content other) => Kind == other.Kind && Bytes.AsSpan().SequenceEqual(other.Bytes);

        public override int GetHashCode() => Hash;
    }
}
