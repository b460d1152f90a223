using System.Collections.Concurrent;
using System.Diagnostics;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The messages that a lane has read ahead, because their deserialization takes long. Other threads of the lane's executor help
/// with it. The lane's thread deserializes what nobody has taken, and delivers the messages in order, so that nothing depends on
/// a thread that may not run. A message also waits here for its node's turn, and is then the last one. Owned by the lane, except
/// for <see cref="Run"/>.
/// </summary>
internal sealed class ReadAhead(
    Origin origin, InboundLane lane, LaneTurn turn, Delivery delivery, ExecutorService executor, LocalNode local) : IRunnable
{
    private const int MaximumMessages = 256;

    // Counts what is copied from the lane's buffers. Payloads with an array of their own aren't.
    private const long MaximumCopied = 1 << 20;

    // While all cores are busy, helpers come too late. Then the lane requests them less often: for up to four times as much work.
    private const int MaximumLate = 2;

    // A simulation must not depend on the machine. There, a message takes this time for each byte, in nanoseconds.
    private const long SimulatedTime = 4;

    private readonly int _maximumHelpers = local.Network.IsSimulated ? 1 : Environment.ProcessorCount - 1;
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
    public bool MustAdd(InboundPart type) => _messages.Count > 0 || (_maximumHelpers > 0 && !type.IsBytes && type.Cost.IsDue());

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
            if (!next.NeedsTurn && !next.Type.IsBytes)
                next.Type.Cost.Add(TimeOf(next));
            delivery.FromPending(next);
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
            var end = local.EndOfTurn();
            while (!isAwaited && _untaken.TryDequeue(out var message))
            {
                RequestHelp(message.Expected);
                message.Deserialize(delivery);

                // The lane looks at the message again after it has set this field.
                Interlocked.MemoryBarrier();
                isAwaited = ReferenceEquals(message, _awaited);
                if (Environment.TickCount64 >= end)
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

    private long TimeOf(PendingMessage message) => local.Network.IsSimulated
        ? message.Payload.Count * SimulatedTime * Stopwatch.Frequency / MonotonicNanos.PerSecond
        : message.Elapsed;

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
