using System.Buffers;
using System.Collections.Concurrent;
using System.Diagnostics;
using ActorUdp.Endpoints;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The messages that a lane has read ahead, because their deserialization takes long. Other threads of the lane's executor help
/// with it. The lane's thread deserializes what nobody has taken, and delivers the messages in order, so that nothing depends on
/// a thread that may not run. A message also waits here for its node's turn, and is then the last one. Owned by the lane, except
/// for <see cref="Run"/>.
/// </summary>
internal sealed class ReadAhead(
    Origin origin, InboundLane lane, LaneTurn turn, Delivery delivery, ExecutorService executor, bool isSimulated) : IRunnable
{
    private const int MaximumMessages = 256;

    // Counts what is copied from the lane's buffers. Payloads with an array of their own aren't.
    private const long MaximumCopied = 1 << 20;

    // While all cores are busy, helpers come too late. Then the lane requests them less often: for up to four times as much work.
    private const int MaximumLate = 2;

    private static readonly int _maximumHelpers = Environment.ProcessorCount - 1;

    private readonly Queue<PendingMessage> _messages = new();
    private readonly ConcurrentQueue<PendingMessage> _untaken = new();
    private PendingMessage? _last;
    private long _copied;
    private long _expected;
    private volatile PendingMessage? _awaited;
    private int _isHelpRequested;
    private int _helpers;
    private int _late;

    public bool IsEmpty => _messages.Count == 0;

    /// <summary>
    /// Whether the lane may read another message before it delivers one of these. Many fast messages aren't worth reading ahead.
    /// </summary>
    public bool HasRoom => _last is null || (!_last.NeedsTurn && IsWorthMore);

    /// <summary>The message for which the lane waits: for another thread, or for the turn. Null: none.</summary>
    public PendingMessage? Awaited => _awaited;

    private bool IsWorthMore =>
        _messages.Count < MaximumMessages && _copied < MaximumCopied && _expected >= _messages.Count * DeserializationCost.Slow;

    /// <summary>
    /// Whether a message must be added, and not delivered at once: it is behind others, slow, or to be measured.
    /// </summary>
    /// <remarks>A simulated network measures nothing, because a run must not depend on the speed of the machine.</remarks>
    public bool MustAdd(InboundPart type) => _messages.Count > 0
        || (_maximumHelpers > 0 && !type.IsBytes && type.Cost.IsDue() && !isSimulated);

    public void Add(PendingMessage message)
    {
        // Allocations come first. After a failure, the lane adds the message again.
        _messages.EnsureCapacity(_messages.Count + 1);
        if (!message.Type.IsBytes && !message.NeedsTurn)
        {
            _untaken.Enqueue(message);
            RequestHelp(message.Expected);
        }
        _messages.Enqueue(message);
        _last = message;
        _copied += message.Copied;
        _expected += message.Expected;
    }

    /// <summary>Releases buffers of the lane when all messages so far are delivered.</summary>
    public void ReleaseAfterDelivery(long buffers)
    {
        if (_last is null)
            lane.Queue.Release(buffers);
        else
            _last.Buffers += buffers;
    }

    /// <summary>Delivers the next message.</summary>
    /// <returns>False if another thread still deserializes it, or has the turn. That thread continues the lane.</returns>
    public bool TryDeliver()
    {
        var next = _messages.Peek();
        if (!(next.NeedsTurn ? turn.TryTake() : TryDeserializeUntil(next)))
        {
            _awaited = next;
            return false;
        }
        _awaited = null;
        _messages.Dequeue();
        _last = _messages.Count == 0 ? null : _last;
        _copied -= next.Copied;
        _expected -= next.Expected;
        try
        {
            if (next.NeedsTurn)
                delivery.InTurn(next);
            else
                DeliverDeserialized(next);
        }
        finally
        {
            if (next.Buffers > 0)
                lane.Queue.Release(next.Buffers);
        }
        return true;
    }

    /// <summary>Delivers all messages.</summary>
    /// <returns>False if another thread still deserializes one of them, or has the turn.</returns>
    public bool TryDeliverAll()
    {
        while (_messages.Count > 0)
        {
            if (!TryDeliver())
                return false;
        }
        return true;
    }

    /// <summary>Deserializes messages until none is left, or the lane waits for one of them. Called by other threads.</summary>
    public void Run()
    {
        Volatile.Write(ref _isHelpRequested, 0);
        Interlocked.Increment(ref _helpers);
        var before = Origin.Current;
        Origin.Current = origin;
        var isAwaited = false;
        Volatile.Write(ref _late, _untaken.IsEmpty ? Math.Min(_late + 1, MaximumLate) : 0);
        try
        {
            var started = Environment.TickCount64;
            while (!isAwaited && _untaken.TryDequeue(out var message))
            {
                RequestHelp(message.Expected);
                message.Deserialize(delivery);

                // The lane looks at the message again after it has set this field.
                Interlocked.MemoryBarrier();
                isAwaited = ReferenceEquals(message, _awaited);
                if (Environment.TickCount64 - started >= DeliveryExecutor.MaximumTurn)
                    break;
            }
        }
        finally
        {
            Origin.Current = before;
            Interlocked.Decrement(ref _helpers);
        }
        if (isAwaited)
            lane.Continue();
        else if (!_untaken.IsEmpty)
            RequestHelp();
    }

    public void Execute() => Run();

    private bool TryDeserializeUntil(PendingMessage next)
    {
        while (!next.IsDeserialized)
        {
            if (!_untaken.TryDequeue(out var untaken))
                return false;
            untaken.Deserialize(delivery);
        }
        return true;
    }

    private void DeliverDeserialized(PendingMessage message)
    {
        if (!message.Type.IsBytes)
            message.Type.Cost.Add(message.Elapsed);
        delivery.FromReadAhead(message);
        message.Release();
    }

    /// <summary>
    /// Requests another thread if there is enough work besides the message that the lane takes next. A thread without work spins
    /// for some ten microseconds before it sleeps, and waking it takes time, too.
    /// </summary>
    private void RequestHelp(long expected)
    {
        if ((_untaken.Count - 1) * expected >= DeserializationCost.Maximum << Volatile.Read(ref _late))
            RequestHelp();
    }

    // One at a time. Each thread requests the next one when it begins, so that no requests gather while all threads are busy.
    private void RequestHelp()
    {
        if (Volatile.Read(ref _helpers) < _maximumHelpers && Interlocked.Exchange(ref _isHelpRequested, 1) == 0)
            executor.Execute(this);
    }
}

/// <summary>
/// A message that a lane has read and not delivered. One thread deserializes it, and the lane's thread does the rest.
/// </summary>
internal sealed record PendingMessage(InboundPart Recipient, InboundPart? Sender, InboundPart Type, ArraySegment<byte> Payload)
{
    private volatile bool _isDeserialized = Type.IsBytes;

    /// <summary>Reads the payload, whose array is then rented; null: the payload is a whole array of its own.</summary>
    private IPayloadReader? Reader { get; init; }

    /// <summary>How much memory the payload needs in addition to the lane's buffers.</summary>
    public int Copied { get; init; }

    /// <summary>Whether only the lane's thread deserializes it, in its node's turn. Its array isn't rented.</summary>
    public bool NeedsTurn { get; init; }

    /// <summary>Only a message that needs the turn may concern a checkpoint.</summary>
    public WireRecordKind Kind { get; init; } = WireRecordKind.Message;

    public ulong Checkpoint { get; init; }

    /// <summary>The trace that it continues; null: none.</summary>
    public MessageTrace? Trace { get; init; }

    /// <summary>How long its deserialization should take, in ticks of <see cref="Stopwatch"/>.</summary>
    public long Expected { get; } = Type.IsBytes ? 0 : Type.Cost.Expected;

    /// <summary>The buffers to release when it is delivered, in bytes.</summary>
    public long Buffers { get; set; }

    /// <summary>Whether the following properties have their values.</summary>
    public bool IsDeserialized => _isDeserialized;

    public object? Message { get; private set; } = Type.IsBytes ? Payload.Array : null;

    /// <summary>Why the message can't be deserialized; null if it can.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>How long it took, in ticks of <see cref="Stopwatch"/>.</summary>
    public long Elapsed { get; private set; }

    /// <summary>
    /// Copies a payload from the lane's buffer. A new array is slower, because its memory isn't in the processor's cache.
    /// </summary>
    public static PendingMessage Copy(in MessageParts parts, ReadOnlySpan<byte> payload)
    {
        if (parts.Type.Reader is not { } reader)
            return new(parts.Recipient, parts.Sender, parts.Type, Payloads.Copy(payload)) { Copied = payload.Length };
        var rented = ArrayPool<byte>.Shared.Rent(payload.Length);
        payload.CopyTo(rented);
        return Rented(parts, new(rented, 0, payload.Length), reader, copied: rented.Length);
    }

    /// <summary>Takes over a rented array.</summary>
    public static PendingMessage Rented(
        in MessageParts parts, ArraySegment<byte> payload, IPayloadReader reader, int copied = 0) =>
        new(parts.Recipient, parts.Sender, parts.Type, payload) { Reader = reader, Copied = copied };

    /// <summary>Called once, when the message is delivered or reported.</summary>
    public void Release()
    {
        if (Reader is not null)
            ArrayPool<byte>.Shared.Return(Payload.Array!);
    }

    public void Deserialize(Delivery delivery)
    {
        var started = Stopwatch.GetTimestamp();
        try
        {
            Message = Reader is null ? delivery.Deserialize(Type, Payload.Array!) : Reader.Read(Payload);
        }
        catch (Exception e)
        {
            // It is reported when it is this message's turn.
            Failure = e;
        }
        Elapsed = Stopwatch.GetTimestamp() - started;
        _isDeserialized = true;
    }
}
