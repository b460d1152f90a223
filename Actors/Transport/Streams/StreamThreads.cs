using System.Security.Cryptography;

namespace ActorUdp.Streams;

/// <summary>
/// Threads that read, hash and store the content of streams. This keeps processors busy for seconds, and stores may block, so it
/// must not occupy the thread pool, which also processes messages. Code that awaits with the context continues on these threads.
/// No stream waits for a thread, so one that blocks delays no other. The limits for streams also limit their number.
/// While other messages arrive, these threads often yield the processor. The TestKit replaces them by a node's turns.
/// </summary>
internal class StreamThreads : SynchronizationContext
{
    private static readonly TimeSpan _idleTime = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How many bytes are hashed or written until <see cref="Yield"/> is called again. This takes less than 0.1 ms.
    /// </summary>
    public const int StepSize = 64 * 1024;

    // For how long messages are expected after another one, in milliseconds.
    private const long MessagePause = 100;

    private static long _messageAt = -MessagePause;

    // Locked while threads wait for work.
    private readonly Queue<(SendOrPostCallback Callback, object? State)> _work = new();
    private int _threads;
    private int _idle;

    protected StreamThreads()
    {
    }

    public static StreamThreads OfProcess { get; } = new();

    /// <summary>Runs asynchronous work on these threads.</summary>
    /// <param name="work">An async method. An exception that isn't in its task would end the process.</param>
    public Task<T> Run<T>(Func<Task<T>> work)
    {
        var start = new TaskCompletionSource<Task<T>>(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(_ => start.SetResult(work()), null);
        return start.Task.Unwrap();
    }

    /// <summary>Runs work that may block on these threads. An exception would end the process.</summary>
    public void Start(Action work) => Post(_ => work(), null);

    /// <summary>Cancels a token at once. Its callbacks belong to the application, so the caller doesn't wait for them.</summary>
    public virtual Task CancelAsync(CancellationTokenSource source) => source.CancelAsync();

    /// <summary>
    /// Reads from a stream on these threads. For a regular file, .NET would only block a thread of its pool instead.
    /// </summary>
    public static ValueTask<int> ReadAsync(Stream stream, Memory<byte> target, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return IsRegularFile(stream) ? new(stream.Read(target.Span)) : stream.ReadAsync(target, cancellationToken);
    }

    /// <summary>A derived class may decrypt its file, and a pipe may wait for ever.</summary>
    public static bool IsRegularFile(Stream stream) => stream.GetType() == typeof(FileStream) && stream.CanSeek;

    /// <summary>Messages that don't belong to streams have arrived.</summary>
    public static void OnMessages()
    {
        if (Volatile.Read(ref OfProcess._threads) > 0)
            Volatile.Write(ref _messageAt, Environment.TickCount64);
    }

    /// <summary>Lets threads that process messages run, if there are messages.</summary>
    public static void Yield()
    {
        if (Environment.TickCount64 - Volatile.Read(ref _messageAt) < MessagePause)
            Thread.Yield();
    }

    /// <summary>Adds bytes to a hash.</summary>
    public static void Append(IncrementalHash hash, ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var length = Math.Min(bytes.Length, StepSize);
            hash.AppendData(bytes[..length]);
            bytes = bytes[length..];
            Yield();
        }
    }

    public override void Post(SendOrPostCallback d, object? state)
    {
        lock (_work)
        {
            _work.Enqueue((d, state));
            if (_work.Count <= _idle)
            {
                Monitor.Pulse(_work);
            }
            else
            {
                _threads++;
                new Thread(Work) { IsBackground = true, Name = "actor-udp-stream" }.UnsafeStart();
            }
        }
    }

    public override SynchronizationContext CreateCopy() => this;

    private void Work()
    {
        SetSynchronizationContext(this);
        while (Next() is { } next)
            next.Callback(next.State);
    }

    /// <returns>Null if the thread is no longer needed.</returns>
    private (SendOrPostCallback Callback, object? State)? Next()
    {
        lock (_work)
        {
            while (_work.Count == 0)
            {
                _idle++;
                var isWoken = Monitor.Wait(_work, _idleTime);
                _idle--;
                if (!isWoken && _work.Count == 0)
                {
                    _threads--;
                    return null;
                }
            }
            return _work.Dequeue();
        }
    }
}
