using System.Text;

namespace ActorUdp.Messaging;

/// <summary>
/// The encoded form of a heading or sender, with its numbers on the channels that it was sent on. Thread-safe.
/// </summary>
internal sealed class EnvelopePart
{
    private byte[]? _bytes;
    private int _hash;
    private bool _isUsed;

    // The number in the newest table. Other tables look the part up.
    private volatile AssignedNumber? _number;

    /// <param name="bytes">The full encoding. Must not change.</param>
    /// <param name="isLasting">
    /// False for parts that are probably used only once. They get a number only when they are used again.
    /// </param>
    public EnvelopePart(byte[] bytes, bool isLasting) => (_bytes, _isUsed) = (bytes, isLasting);

    /// <summary>The path of an actor that is probably used only once, and that has many others beside it.</summary>
    /// <param name="container">What their paths begin with, up to the last slash.</param>
    /// <param name="name">The rest.</param>
    public EnvelopePart(EnvelopePart container, string name) => (Container, Name) = (container, name);

    public byte[] Bytes => _bytes ??= [.. Container!.Bytes, .. Encoding.UTF8.GetBytes(Name)];

    /// <summary>The beginning of the path, if others share it; otherwise null. It gets a number, so that only the name must be sent.</summary>
    public EnvelopePart? Container { get; }

    /// <summary>What follows the <see cref="Container"/>.</summary>
    public string Name { get; } = "";

    /// <summary>Returns the number that the receiver knows this part by; 0 if the part must be written in full.</summary>
    public int AnnouncedIn(NumberTable table) => _isUsed && NumberIn(table) is { IsAnnounced: true } known ? known.Number : 0;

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
        var number = table.NumberOf(Bytes, _hash);

        // Only a newer table replaces the remembered one. Otherwise, the threads of all peers would write here in turn.
        return known?.TableKey > table.Key ? number : _number = number;
    }
}
