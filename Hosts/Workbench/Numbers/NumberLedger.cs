using System.IO.MemoryMappedFiles;

namespace ActorUdp.Workbench.Numbers;

/// <summary>The counts of the messages that a node has received from a stream.</summary>
/// <param name="Stream">The stream.</param>
/// <param name="Lowest">The lowest number. 0 if nothing was received.</param>
/// <param name="Highest">The highest number.</param>
/// <param name="Missing">How many numbers between them were not received.</param>
/// <param name="Duplicated">How many messages were received again.</param>
/// <param name="Disordered">How many messages were received after one with a higher number.</param>
internal sealed record ReceivedNumbers(NumberStream Stream, int Lowest, int Highest, int Missing, int Duplicated, int Disordered)
{
    /// <summary>How many different numbers were received.</summary>
    public int Distinct => Highest == 0 ? 0 : Highest - Lowest + 1 - Missing;
}

/// <summary>
/// Counts the numbered messages that a node has sent and received. The counts are in a mapped file, which keeps its size and
/// survives the process, however it ends. Other processes can read them at any time. Thread-safe.
/// </summary>
internal sealed class NumberLedger : IDisposable
{
    private const int Word = sizeof(long);
    private const int MaximumRows = 16_384;
    private const int RowLength = 7 * Word;

    // The head of the file.
    private const int RowCount = 0;
    private const int DamagedCount = Word;
    private const int MessageCount = 2 * Word;
    private const int ByteCount = 3 * Word;
    private const int FirstRow = 4 * Word;

    // A row. Rows of kinds other than Received have only a count.
    private const int Count = Word;
    private const int Lowest = 2 * Word;
    private const int Highest = 3 * Word;
    private const int Missing = 4 * Word;
    private const int Duplicated = 5 * Word;
    private const int Disordered = 6 * Word;

    private readonly Lock _gate = new();
    private readonly MemoryMappedFile _file;
    private readonly MemoryMappedViewAccessor _view;
    private readonly Dictionary<long, int> _rows = [];
    private readonly HashSet<(int Row, int Number)> _missing = [];

    private NumberLedger(string path, FileMode mode)
    {
        const int Size = FirstRow + (MaximumRows * RowLength);
        var file = new FileStream(path, mode, FileAccess.ReadWrite, FileShare.ReadWrite);
        _file = MemoryMappedFile.CreateFromFile(
            file, null, Size, MemoryMappedFileAccess.ReadWrite, HandleInheritability.None, leaveOpen: false);
        _view = _file.CreateViewAccessor(0, Size);
    }

    private enum Kind
    {
        Received,
        Sent,
        Undelivered,
    }

    /// <summary>The number of damaged messages.</summary>
    public int Damaged => (int)_view.ReadInt64(DamagedCount);

    /// <summary>The number of received messages, including duplicates.</summary>
    public long Messages => _view.ReadInt64(MessageCount);

    /// <summary>The bytes of these messages.</summary>
    public long Bytes => _view.ReadInt64(ByteCount);

    /// <summary>All streams that were received.</summary>
    public IReadOnlyList<ReceivedNumbers> All => [.. RowsOf(Kind.Received, 0).Select(row => Read(row.Stream, row.Place))];

    public static NumberLedger Create(string path) => new(path, FileMode.CreateNew);

    /// <summary>Opens the ledger of another process.</summary>
    public static NumberLedger Open(string path) => new(path, FileMode.Open);

    /// <summary>Counts a message that is being sent.</summary>
    /// <param name="peer">The number of the receiver.</param>
    /// <param name="stream">The stream.</param>
    /// <param name="number">
    /// The number of the message. If it is lower than before, the messages above it weren't accepted.
    /// </param>
    public void Send(int peer, NumberStream stream, int number)
    {
        lock (_gate)
            _view.Write(RowOf(Kind.Sent, peer, stream) + Count, (long)number);
    }

    /// <summary>Counts messages to a peer that were reported as undelivered.</summary>
    public void AddUndelivered(int peer, long count)
    {
        lock (_gate)
            Add(RowOf(Kind.Undelivered, peer, default) + Count, count);
    }

    /// <summary>Counts a received message.</summary>
    public void Receive(ReadOnlySpan<byte> message)
    {
        var isIntact = NumberMessage.TryRead(message, out var stream, out var number, out var count);
        lock (_gate)
        {
            Add(MessageCount, 1);
            Add(ByteCount, message.Length);
            if (!isIntact || !TryReceive(stream, number, count))
                Add(DamagedCount, 1);
        }
    }

    /// <summary>Returns the streams that were sent to a peer, with the number of accepted messages.</summary>
    public IEnumerable<(NumberStream Stream, long Count)> Sent(int peer) =>
        RowsOf(Kind.Sent, peer).Select(row => (row.Stream, _view.ReadInt64(row.Place + Count)));

    /// <summary>Returns the number of messages to a peer that were reported as undelivered.</summary>
    public long Undelivered(int peer) => RowsOf(Kind.Undelivered, peer).Sum(row => _view.ReadInt64(row.Place + Count));

    /// <summary>Returns the counts of the messages that were received from a stream.</summary>
    public ReceivedNumbers Of(ushort origin, ushort series = 1, ChannelKind channel = ChannelKind.Ordinary) =>
        Of(new NumberStream(origin, series, channel));

    /// <inheritdoc cref="Of(ushort, ushort, ChannelKind)"/>
    public ReceivedNumbers Of(NumberStream stream) =>
        All.FirstOrDefault(received => received.Stream == stream) ?? new ReceivedNumbers(stream, 0, 0, 0, 0, 0);

    public void Dispose()
    {
        _view.Dispose();
        _file.Dispose();
    }

    /// <summary>
    /// Counts a message. If it arrives in order, this changes a single word of the file. So a process that is killed leaves
    /// correct counts.
    /// </summary>
    /// <returns>False if the stream has another length.</returns>
    private bool TryReceive(NumberStream stream, int number, int count)
    {
        var row = RowOf(Kind.Received, 0, stream);
        int lowest = Get(row + Lowest), highest = Get(row + Highest);
        if (highest == 0)
        {
            _view.Write(row + Count, (long)count);
            _view.Write(row + Lowest, (long)number);
            highest = number - 1;
        }
        if (Get(row + Count) != count)
            return false;
        if (number > highest)
        {
            AddMissing(row, highest + 1, number - 1);
            _view.Write(row + Highest, (long)number);
        }
        else if (_missing.Remove((row, number)))
        {
            Add(row + Missing, -1);
            Add(row + Disordered, 1);
        }
        else if (number < lowest)
        {
            AddMissing(row, number + 1, lowest - 1);
            _view.Write(row + Lowest, (long)number);
            Add(row + Disordered, 1);
        }
        else
        {
            Add(row + Duplicated, 1);
        }
        return true;
    }

    private void AddMissing(int row, int first, int last)
    {
        if (first > last)
            return;
        for (var number = first; number <= last; number++)
            _missing.Add((row, number));
        Add(row + Missing, last - first + 1);
    }

    private int Get(int place) => (int)_view.ReadInt64(place);

    private void Add(int place, long value) => _view.Write(place, _view.ReadInt64(place) + value);

    private ReceivedNumbers Read(NumberStream stream, int row) =>
        new(stream, Get(row + Lowest), Get(row + Highest), Get(row + Missing), Get(row + Duplicated), Get(row + Disordered));

    private IEnumerable<(NumberStream Stream, int Place)> RowsOf(Kind kind, int peer)
    {
        var end = FirstRow + (Get(RowCount) * RowLength);
        for (var place = FirstRow; place < end; place += RowLength)
        {
            var key = _view.ReadInt64(place);
            var stream = new NumberStream((ushort)(key >> 24), (ushort)(key >> 8), (ChannelKind)(byte)key);
            if (key == KeyOf(kind, peer, stream))
                yield return (stream, place);
        }
    }

    private int RowOf(Kind kind, int peer, NumberStream stream)
    {
        var key = KeyOf(kind, peer, stream);
        if (_rows.TryGetValue(key, out var place))
            return place;
        if (_rows.Count == MaximumRows)
            throw new InvalidOperationException($"a ledger has room for {MaximumRows} streams");
        place = FirstRow + (_rows.Count * RowLength);
        _rows.Add(key, place);
        _view.Write(place, key);
        _view.Write(RowCount, (long)_rows.Count);
        return place;
    }

    private static long KeyOf(Kind kind, int peer, NumberStream stream) =>
        ((long)kind << 56) | ((long)peer << 40) | ((long)stream.Origin << 24) | ((long)stream.Series << 8) | (byte)stream.Channel;
}
