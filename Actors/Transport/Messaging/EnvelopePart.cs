using System.Text;

namespace ActorUdp.Messaging;

/// <summary>
/// The encoded form of a heading or sender, with its numbers on the channels that it was sent on. Thread-safe.
/// </summary>
/// <remarks>
/// Only a newer table replaces a remembered number, and older ones look the part up. Otherwise, the threads of all peers would
/// write to the same fields in turn.
/// </remarks>
internal sealed class EnvelopePart
{
    private byte[]? _bytes;
    private volatile AssignedNumber? _number;
    private int _hash;
    private bool _isUsed;

    // Announced numbers, each added to the key of its table: the first one, and those of other channels.
    private long _announced;
    private long[]? _announcedOn;

    /// <param name="bytes">The full encoding. Must not change.</param>
    /// <param name="isLasting">
    /// False for parts that are probably used only once. They get a number only when they are used again.
    /// </param>
    public EnvelopePart(byte[] bytes, bool isLasting) => (_bytes, _isUsed) = (bytes, isLasting);

    /// <summary>The path of an actor that may have many others beside it.</summary>
    /// <param name="container">What their paths begin with, up to the last slash.</param>
    /// <param name="name">The rest.</param>
    /// <param name="isLasting">False if it is probably used only once.</param>
    public EnvelopePart(EnvelopePart container, string name, bool isLasting = false) =>
        (Container, Name, IsLastingChild, _isUsed) = (container, name, isLasting, isLasting);

    public byte[] Bytes => _bytes ??= [.. Container!.Bytes, .. Encoding.UTF8.GetBytes(Name)];

    /// <summary>The beginning of the path, if others share it; otherwise null. It gets a number, so that only the name must be sent.</summary>
    public EnvelopePart? Container { get; }

    /// <summary>What follows the <see cref="Container"/>.</summary>
    public string Name { get; } = "";

    /// <summary>Whether it only uses its <see cref="Container"/> if it gets no number of its own.</summary>
    public bool IsLastingChild { get; }

    /// <summary>Returns the number that the receiver knows this part by; 0 if the part must be written in full.</summary>
    public int AnnouncedIn(NumberTable table)
    {
        var number = Volatile.Read(ref _announced) - table.Key;
        if ((ulong)number <= Envelope.MaximumNumber)
            return (int)number;
        return _announcedOn is { } known && (ulong)(number = Volatile.Read(ref known[table.Slot]) - table.Key) <= Envelope.MaximumNumber
            ? (int)number
            : Remember(table);
    }

    /// <summary>
    /// Returns the part's number in a table: null on the first use of a part that isn't lasting, 0 if the table is full.
    /// </summary>
    public AssignedNumber? NumberIn(NumberTable table)
    {
        var known = _number;
        if (known is not null && known.TableKey == table.Key)
            return known;
        if (!_isUsed)
        {
            _isUsed = true;
            return null;
        }
        if (_hash == 0)
            _hash = NumberTable.HashOf(Bytes);
        var number = table.NumberOf(Bytes, _hash, hasContainer: Container is not null);
        return known?.TableKey > table.Key ? number : _number = number;
    }

    private int Remember(NumberTable table)
    {
        if (!_isUsed || NumberIn(table) is not { IsAnnounced: true, Number: var number })
            return 0;
        ref var place = ref Volatile.Read(ref _announced) == 0
            ? ref _announced
            : ref (_announcedOn ??= new long[NumberTable.Slots])[table.Slot];
        if (Volatile.Read(ref place) < table.Key)
            Volatile.Write(ref place, table.Key + number);
        return number;
    }
}
