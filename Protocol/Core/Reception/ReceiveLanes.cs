using System.Buffers;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// The receiving lanes of one connection, polled by priority. The dialer chooses their number, but the listener's own number
/// limits their total memory.
/// </summary>
internal sealed class ReceiveLanes
{
    /// <summary>Messages that a lane returns before the next lane's turn.</summary>
    private const int MessagesPerTurn = 16;

    /// <summary>
    /// Messages of the maximum size that may be assembled at the same time, except for control messages. Many lanes don't need
    /// more memory.
    /// </summary>
    private const int MaximumAssemblies = 5;

    private readonly LaneReassembly[] _streams;
    private readonly UnreliableInbox _unreliable;
    private readonly int _ordinaryLanes;
    private LaneReassembly? _polled;
    private int _current;
    private int _turn;
    private bool _isTrimmed = true;
    private bool _hasNews;
    private Func<bool>?[]? _holds;

    // Contains each ordinary lane that may have a message, or memory to release.
    private LaneSet _busy;

    public ReceiveLanes(ProtocolSettings settings, int ordinaryLanes)
    {
        _ordinaryLanes = ordinaryLanes;
        _streams = new LaneReassembly[LaneIds.FirstOrdinary + ordinaryLanes];
        var node = (settings.Memory ?? MemoryBudget.Unlimited()).Receiving;
        Memory = new(node, _streams.Length);
        MaximumMessage = Math.Min(settings.MaximumMessageSize, node.LargestMessage);
        InitialWindow = node.InitialWindow(ShareOf(settings.InitialWindow, settings.LaneCount), _streams.Length);
        var maximumWindow = ShareOf(settings.MaximumWindow, settings.LaneCount);
        // Control messages don't wait until a large message of another lane is complete.
        long largest = MessageAssembly.BufferSize(settings.MaximumMessageSize);
        var ofControl = new AssemblyMemory(largest);
        var ofOthers = new AssemblyMemory(Math.Min(settings.LaneCount - 1, MaximumAssemblies) * largest);
        for (var i = 0; i < _streams.Length; i++)
        {
            var memory = i == LaneIds.Control ? ofControl : ofOthers;
            _streams[i] = new LaneReassembly(InitialWindow, maximumWindow, MaximumMessage, memory, Memory[i]) { Lane = i };
        }
        _unreliable = new UnreliableInbox(settings.UnreliableReceiveQueue);
    }

    public int Count => _streams.Length;

    public ConnectionMemory Memory { get; }

    /// <summary>The largest message in bytes that the settings and the node's memory allow.</summary>
    public int MaximumMessage { get; }

    /// <summary>Whether a begun message needs more data from the peer.</summary>
    public bool AwaitsRest => Array.Exists(_streams, static stream => stream.AwaitsRest);

    /// <summary>The initial window of each lane, in bytes.</summary>
    public int InitialWindow { get; }

    /// <summary>Returns whether the messages of a lane must wait. Null: they never do.</summary>
    public Func<int, bool>? IsPaused { get; set; }

    /// <summary>See <see cref="InboundConnection.Separate"/>.</summary>
    public Separator? Separate { get; set; }

    public UnreliableInbox Unreliable => _unreliable;

    public long Delivered { get; private set; }

    /// <summary>
    /// Whether anything has arrived since the last empty poll, other than parts of messages that remain incomplete.
    /// </summary>
    public bool HasNews => _hasNews || !_unreliable.IsEmpty;

    public LaneReassembly this[int lane] => _streams[lane];

    public long Buffered
    {
        get
        {
            long total = 0;
            foreach (var stream in _streams)
                total += stream.Buffered;
            return total;
        }
    }

    public int Holes
    {
        get
        {
            var total = 0;
            foreach (var stream in _streams)
                total += stream.Holes;
            return total;
        }
    }

    /// <summary>Bytes of memory used by messages of the reliable lanes.</summary>
    public long Held
    {
        get
        {
            long total = 0;
            foreach (var stream in _streams)
                total += stream.Held;
            return total;
        }
    }

    /// <summary>See <see cref="InboundConnection.HoldLast"/>.</summary>
    public void HoldLast(Func<bool> isHeld)
    {
        _holds ??= new Func<bool>?[_streams.Length];
        _holds[_polled!.Lane] = isHeld;
        _turn = MessagesPerTurn;
    }

    /// <summary>Bytes of a lane have arrived.</summary>
    public void OnArrival(int lane)
    {
        _isTrimmed = false;
        _hasNews |= !_streams[lane].AwaitsRest;
        if (lane >= LaneIds.FirstOrdinary)
            _busy.Add(lane - LaneIds.FirstOrdinary);
    }

    /// <summary>Returns the next message: control, unreliable, ordinary lanes in turn, bulk.</summary>
    public bool TryPoll(out InboundMessage message, out Verdict violation)
    {
        // The next message of the same lane, in most cases.
        var ordinary = _streams[LaneIds.FirstOrdinary + _current];
        if (_polled == ordinary && _turn < MessagesPerTurn && !HasUrgent && ordinary.TryCutNext(out var next))
        {
            _turn++;
            Delivered++;
            violation = Verdict.Ok;
            message = new InboundMessage(LaneIds.FirstOrdinary + _current, ChannelKind.Ordinary, next);
            return true;
        }
        _polled?.Release();
        _polled = null;
        _unreliable.Release();
        violation = Verdict.Ok;
        message = default;
        if (TryCut(LaneIds.Control, out message, ref violation))
            return true;
        if (_unreliable.TryTake(out var payload))
        {
            message = new InboundMessage(ChannelKinds.UnreliableLane, ChannelKind.Unreliable, payload);
            return true;
        }
        if (_turn >= MessagesPerTurn)
            BeginTurn(NextOf(_current));
        foreach (var lane in _busy.From(_current))
        {
            if (!TryCut(LaneIds.FirstOrdinary + lane, out message, ref violation))
                continue;
            if (lane != _current)
                BeginTurn(lane);
            _turn++;
            return true;
        }
        BeginTurn(NextOf(_current));
        if (TryCut(LaneIds.Bulk, out message, ref violation))
            return true;
        _hasNews = false;
        if (!_isTrimmed)
            Trim();
        return false;
    }

    /// <summary>The messages that follow the last polled one on its lane and are next to it in memory.</summary>
    public MessageRun Following => _polled is null ? default : _polled.Following;

    /// <summary>Takes messages that were read from <see cref="Following"/>.</summary>
    /// <param name="messages">Their number.</param>
    /// <param name="length">Their size, as in <see cref="MessageRun.Position"/>.</param>
    public void Take(int messages, int length)
    {
        _polled!.Skip(length);
        _turn += messages;
        Delivered += messages;
    }

    /// <summary>Whether a message may have come that goes before those of ordinary lanes.</summary>
    private bool HasUrgent => _streams[LaneIds.Control].Unread > 0 || !_unreliable.IsEmpty;

    // Rounded to whole chunks, at least one.
    private int ShareOf(int window, int ownLanes) => _streams.Length <= ownLanes
        ? window
        : Math.Max((int)((long)window * ownLanes / _streams.Length) & -ChunkBuffer.ChunkSize, ChunkBuffer.ChunkSize);

    private int NextOf(int lane) => lane + 1 == _ordinaryLanes ? 0 : lane + 1;

    private void BeginTurn(int lane)
    {
        _current = lane;
        _turn = 0;
    }

    private bool TryCut(int lane, out InboundMessage message, ref Verdict violation)
    {
        var stream = _streams[lane];

        // A paused lane may wait for another one, so it must not keep the memory that this one needs.
        var waits = !stream.IsAssembling && (IsPaused?.Invoke(lane) == true || _holds?[lane]?.Invoke() == true);
        if (!waits && stream.TryCut(out var payload, Separate))
        {
            message = new InboundMessage(lane, ChannelKinds.Of(lane), payload) { Head = stream.Head };
            _polled = stream;
            Delivered++;
            return true;
        }
        message = default;
        if (stream.Violation != Verdict.Ok)
            violation = stream.Violation;
        return false;
    }

    private void Trim()
    {
        _isTrimmed = true;
        _streams[LaneIds.Control].Trim();
        _streams[LaneIds.Bulk].Trim();
        foreach (var lane in _busy)
        {
            var stream = _streams[LaneIds.FirstOrdinary + lane];
            stream.Trim();
            if (stream.Buffered == 0 && !stream.IsAssembling)
                _busy.Remove(lane);
        }
    }
}

/// <summary>Received unreliable messages. Above the capacity in bytes, the oldest are dropped.</summary>
internal sealed class UnreliableInbox(int capacity)
{
    /// <summary>Counted for each message in addition to its bytes, so that empty messages are limited too.</summary>
    private const int Overhead = 64;

    private readonly StructRing<Entry> _waiting = new();
    private byte[]? _taken;
    private long _bytes;

    public long Buffered => _bytes;

    /// <summary>Whether no message waits or is in use.</summary>
    public bool IsEmpty => _waiting.Count == 0 && _taken is null;

    public long Dropped { get; private set; }

    public long Delivered { get; private set; }

    public void Add(ReadOnlySpan<byte> message)
    {
        while (_waiting.Count > 0 && _bytes + message.Length + Overhead > capacity)
        {
            var oldest = _waiting.Dequeue();
            _bytes -= oldest.Length + Overhead;
            ArrayPool<byte>.Shared.Return(oldest.Buffer);
            Dropped++;
        }
        var buffer = ArrayPool<byte>.Shared.Rent(message.Length);
        message.CopyTo(buffer);
        _waiting.Enqueue(new Entry(buffer, message.Length));
        _bytes += message.Length + Overhead;
    }

    /// <summary>Returns the oldest message, which is valid until <see cref="Release"/>.</summary>
    public bool TryTake(out ReadOnlyMemory<byte> message)
    {
        message = default;
        if (_waiting.Count == 0)
            return false;
        var entry = _waiting.Dequeue();
        _bytes -= entry.Length + Overhead;
        _taken = entry.Buffer;
        message = entry.Buffer.AsMemory(0, entry.Length);
        Delivered++;
        return true;
    }

    public void Release()
    {
        if (_taken is not { } taken)
            return;
        _taken = null;
        ArrayPool<byte>.Shared.Return(taken);
    }

    private readonly record struct Entry(byte[] Buffer, int Length);
}
