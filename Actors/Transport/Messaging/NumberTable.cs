using System.Collections.Concurrent;

namespace ActorUdp.Messaging;

/// <summary>
/// The numbers that a sender assigns to headings or senders on one channel of one connection. An assignment lasts as long as the
/// connection. When all numbers are used, other parts are written in full. Thread-safe.
/// </summary>
internal sealed class NumberTable
{
    /// <summary>The number of values of <see cref="Slot"/>.</summary>
    public const int Slots = 16;

    // The remaining numbers are for parts that have no shorter form, and for the containers of those that have.
    private const int LastWithContainer = Envelope.MaximumNumber * 3 / 4;

    private static long _lastKey;

    private readonly ConcurrentDictionary<Content, AssignedNumber> _byBytes = new(concurrencyLevel: 1, capacity: 4);
    private readonly AssignedNumber _none;
    private int _last;

    public NumberTable(int channel = 0) => (_none, Slot) = (new AssignedNumber(Key, 0), channel % Slots);

    /// <summary>
    /// Identifies the table in this process. Newer tables have higher keys, so far apart that a number can be added to one.
    /// </summary>
    public long Key { get; } = Interlocked.Add(ref _lastKey, Envelope.MaximumNumber + 1);

    /// <summary>Where a part remembers its number in this table. It differs between the usual lanes of a connection.</summary>
    public int Slot { get; }

    public static int HashOf(byte[] part)
    {
        var hash = default(HashCode);
        hash.AddBytes(part);
        return hash.ToHashCode();
    }

    /// <summary>
    /// Returns the number of a part and assigns one if necessary. It is 0 if the part must always be written in full.
    /// </summary>
    /// <param name="part">The full encoding of the part.</param>
    /// <param name="hash">Its <see cref="HashOf"/>, if the caller knows it.</param>
    /// <param name="hasContainer">Whether it has an <see cref="EnvelopePart.Container"/>.</param>
    public AssignedNumber NumberOf(byte[] part, int? hash = null, bool hasContainer = false)
    {
        var limit = hasContainer ? LastWithContainer : Envelope.MaximumNumber;
        var content = new Content(part, hash ?? HashOf(part));
        if (_byBytes.TryGetValue(content, out var known))
            return known;
        if (part.Length > Envelope.MaximumNumberedLength || Volatile.Read(ref _last) >= limit)
            return _none;
        lock (_byBytes)
        {
            if (!_byBytes.TryGetValue(content, out known) && _last < limit)
            {
                known = new AssignedNumber(Key, _last + 1);
                _byBytes[content] = known;
                Volatile.Write(ref _last, _last + 1);
            }
            return known ?? _none;
        }
    }

    /// <summary>All parts with their numbers.</summary>
    public Dictionary<int, byte[]> ToParts() => _byBytes.ToDictionary(known => known.Value.Number, known => known.Key.Bytes);

    private readonly record struct Content(byte[] Bytes, int Hash)
    {
        public bool Equals(Content other) => Bytes == other.Bytes || Bytes.AsSpan().SequenceEqual(other.Bytes);

        public override int GetHashCode() => Hash;
    }
}

/// <summary>An entry of a <see cref="NumberTable"/>.</summary>
/// <param name="tableKey">The key of its table. Actor references keep entries, and must not keep the table alive.</param>
/// <param name="number">The number from 1, or 0 for none.</param>
internal sealed class AssignedNumber(long tableKey, int number)
{
    private volatile bool _isAnnounced;

    public long TableKey => tableKey;

    public int Number => number;

    /// <summary>
    /// Whether a message that assigns the number is in the channel's queue. The receiver reads it before all later messages, so
    /// these may use the number. Until then, each message assigns the same number again, which is harmless.
    /// </summary>
    public bool IsAnnounced => _isAnnounced;

    public void OnAnnounced() => _isAnnounced = number != 0;
}
