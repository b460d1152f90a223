using System.Diagnostics;
using ActorUdp.Protocol;
using ActorUdp.Sockets;
using ActorUdp.Timing;

namespace ActorUdp.Endpoints;

/// <summary>
/// Lets the messages of many actors share a datagram. While other work waits for the thread pool, the sender's turn gets in line
/// behind that work, which is likely to send more messages. If a core is free, its thread runs the turn at once. Thread-safe.
/// </summary>
internal sealed class SendGathering(EndpointLink link) : IThreadPoolWorkItem
{
    /// <summary>
    /// After so many nanoseconds, the transport's thread sends the messages. The pool may be blocked, or its line may be long.
    /// </summary>
    private const long MaximumWait = MonotonicNanos.PerMillisecond;

    // A thread takes this item before it helps with the work that other threads have caused, so it may have to get in line again.
    private const int MaximumRounds = 3;

    // Counting the waiting work visits each thread of the pool, for about 10 ns. With more threads than this, an answer is used
    // for a hundred times as long as it took.
    private const int SmallPool = 16;
    private const long ValidityPerThread = 1_000;

    // Until when the last answer is used, on the clock of Stopwatch. The lowest bit is the answer.
    private static long _lastAnswer;

    private readonly DeadlineTimer.Deadline _limit = new(link.Thread!.Timer, link);
    private int _isQueued;
    private int _rounds;

    /// <summary>Whether a turn is in line.</summary>
    public bool IsWaiting => Volatile.Read(ref _isQueued) != 0;

    /// <summary>Called after a message was queued for a sender that rests.</summary>
    /// <param name="bytes">The size of that message.</param>
    /// <returns>False if the caller must wake the sender.</returns>
    public bool TryWait(long bytes)
    {
        // Two such messages don't fit into one batch, so waiting would save no system call.
        if (2 * bytes > IDatagramSocket.MaximumBatch)
            return false;
        if (!Thread.CurrentThread.IsThreadPoolThread || !IsPoolBusy())
            return false;
        _limit.Move(link.Services.Clock.Now.Plus(MaximumWait));
        if (Interlocked.Exchange(ref _isQueued, 1) == 0)
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        return true;
    }

    public void Execute()
    {
        if (++_rounds < MaximumRounds && IsPoolBusy())
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
            return;
        }
        _rounds = 0;

        // This may remove the limit of a later message. That one is already queued, so this turn sends it.
        Interlocked.Exchange(ref _isQueued, 0);
        _limit.Move(null);
        link.WakeToSend();
    }

    private static bool IsPoolBusy()
    {
        var threads = ThreadPool.ThreadCount;
        if (threads <= SmallPool)
            return ThreadPool.PendingWorkItemCount > 0;
        var (now, answer) = (Stopwatch.GetTimestamp(), Volatile.Read(ref _lastAnswer));
        if (now >= answer)
        {
            var until = now + (threads * ValidityPerThread * Stopwatch.Frequency / MonotonicNanos.PerSecond);
            answer = ThreadPool.PendingWorkItemCount > 0 ? until | 1 : until & ~1;
            Volatile.Write(ref _lastAnswer, answer);
        }
        return (answer & 1) == 1;
    }
}
