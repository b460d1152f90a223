using System.Text;

namespace ActorUdp.Messaging;

/// <summary>What an <see cref="EnvelopePart"/> is. That decides whether it gets a number, and for how long.</summary>
internal enum PartKind : byte
{
    /// <summary>A type, or the heading of a channel. It keeps its number as long as the connection lasts.</summary>
    Lasting,

    /// <summary>The path of an actor.</summary>
    Actor,

    /// <summary>The path of an actor that is probably used only once.</summary>
    Caller,

    /// <summary>What the paths of several actors begin with, up to the last slash.</summary>
    Container,
}

/// <summary>
/// The encoded form of a heading or sender, with its numbers on the channels that it was sent on. Thread-safe.
/// </summary>
/// <remarks>
/// Only a newer table replaces a remembered number, and older ones look the part up. Otherwise, the threads of all peers would
/// write to the same fields in turn.
/// </remarks>
internal sealed class EnvelopePart
{
    /// <summary>After so many uses without a number, a path is busy. They cost about as much as a new number.</summary>
    public const int BusyUses = 16;

    private const int NumberBits = 16;

    private byte[]? _bytes;

    // The first number and its table's stamp, once it is announced. With many recipients, reading the number's object is slow.
    private long _announced;

    // Its first number, and those on other channels.
    private AssignedNumber? _number;
    private AssignedNumber?[]? _numberOn;

    // Its uses without a number since it was last busy. Not guarded: two threads may count as one.
    private byte _uses;

    /// <param name="bytes">The full encoding. Must not change.</param>
    /// <param name="kind">What it is.</param>
    public EnvelopePart(byte[] bytes, PartKind kind)
    {
        _bytes = bytes;
        Kind = kind;
    }

    /// <summary>The path of an actor that may have many others beside it.</summary>
    /// <param name="container">What their paths begin with, up to the last slash.</param>
    /// <param name="name">The rest.</param>
    /// <param name="kind">What it is.</param>
    public EnvelopePart(EnvelopePart container, string name, PartKind kind)
    {
        Container = container;
        Name = name;
        Kind = kind;
    }

    public PartKind Kind { get; }

    public byte[] Bytes => _bytes ??= [.. Container!.Bytes, .. Encoding.UTF8.GetBytes(Name)];

    public int Hash => field != 0 ? field : field = HashOf(Bytes);

    /// <summary>
    /// The beginning of the path, if others share it; otherwise null. It gets a number, so that only the name must be sent.
    /// </summary>
    public EnvelopePart? Container { get; }

    /// <summary>What follows the <see cref="Container"/>.</summary>
    public string Name { get; } = "";

    /// <summary>Whether this object has ever had a number, in any table.</summary>
    public bool WasNumbered => _number is not null;

    /// <summary>The container of a path.</summary>
    public static EnvelopePart ContainerOf(string path) =>
        new(Encoding.UTF8.GetBytes(path, 0, path.LastIndexOf('/') + 1), PartKind.Container);

    /// <summary>A path that consists of a container and a name.</summary>
    public static EnvelopePart OfPath(string path, EnvelopePart container, PartKind kind) =>
        new(container, path[(path.LastIndexOf('/') + 1)..], kind);

    /// <summary>Returns the part's number in a table; null if it has none at the moment.</summary>
    /// <param name="table">The table.</param>
    /// <param name="hasShortForm">Whether the name and the container's number can be sent instead.</param>
    public AssignedNumber? NumberIn(NumberTable table, bool hasShortForm = false)
    {
        if (RememberedIn(table) is { } remembered)
            return remembered;
        return hasShortForm && Kind == PartKind.Caller ? null : LookUp(table, hasShortForm, CountUse(table));
    }

    /// <summary>Returns the number of the <see cref="Container"/>; null if it has none at the moment.</summary>
    public AssignedNumber? ContainerNumberIn(NumberTable table)
    {
        // The number only pays if several actors share it. So the further uses of one actor don't count for it.
        if (_uses <= 1)
            return Container!.NumberIn(table);
        return Container!.RememberedIn(table) ?? Container.LookUp(table, hasShortForm: false, NumberNeed.None);
    }

    /// <summary>Returns the part's number if it is announced, and was already used since the last sweep; otherwise 0.</summary>
    public int QuickNumberIn(NumberTable table)
    {
        var announced = Volatile.Read(ref _announced);
        return announced >> NumberBits == table.Stamp ? (ushort)announced : 0;
    }

    private static int HashOf(byte[] bytes)
    {
        var hash = default(HashCode);
        hash.AddBytes(bytes);
        return hash.ToHashCode();
    }

    private AssignedNumber? RememberedIn(NumberTable table)
    {
        var stamp = table.Stamp;
        if (_number is { } first && first.TryUse(table))
        {
            // Many cores read this object, so it is seldom written.
            if (first.IsAnnounced && QuickNumberIn(table) == 0)
                Volatile.Write(ref _announced, (stamp << NumberBits) + first.Number);
            return first;
        }
        return _numberOn?[table.Slot] is { } other && other.TryUse(table) ? other : null;
    }

    private NumberNeed CountUse(NumberTable table)
    {
        if (_number?.IsMissedIn(table) == true || _numberOn?[table.Slot]?.IsMissedIn(table) == true)
            return NumberNeed.Returned;
        _uses = (byte)((_uses + 1) % BusyUses);
        return _uses == 0 ? NumberNeed.Busy : NumberNeed.Unknown;
    }

    private AssignedNumber? LookUp(NumberTable table, bool hasShortForm, NumberNeed need)
    {
        if (table.NumberOf(this, hasShortForm, need) is not { } number || !number.TryUse(table))
            return null;
        ref var place = ref _number is null or { IsRetired: true }
            ? ref _number
            : ref (_numberOn ??= new AssignedNumber?[NumberTable.Slots])[table.Slot];
        if (place is not { IsRetired: false } current || current.TableKey < table.Key)
            place = number;
        return number;
    }
}
