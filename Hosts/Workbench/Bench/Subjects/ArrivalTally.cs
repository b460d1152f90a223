using System.Diagnostics;
using ActorUdp.Workbench.Bench.Records;

namespace ActorUdp.Workbench.Bench.Subjects;

/// <summary>
/// Counts received messages, and records the time of the last one. Its first byte marks it, so that the clock is read only once
/// in a run. One thread at a time may count. Others may read the counts.
/// </summary>
internal sealed class ArrivalTally
{
    /// <summary>The first byte of a message that isn't the last one.</summary>
    public const byte More = 0;

    /// <summary>The first byte of the last message of a run.</summary>
    public const byte Last = 1;

    /// <summary>The content of one order in 1,024 is checked.</summary>
    public const int SampleInterval = 1_024;

    private long _messages;
    private long _earlier;
    private long _lastAt;
    private TaskCompletionSource _complete = NewSignal();
    private volatile string? _problem;

    /// <summary>The problem of a received order, or null.</summary>
    public string? Problem => _problem;

    public long Messages => Volatile.Read(ref _messages);

    /// <summary>The number of messages in all runs.</summary>
    public long Total => _earlier + Messages;

    /// <summary>When the last message arrived, on the clock of <see cref="Stopwatch"/>.</summary>
    public long LastAt => Volatile.Read(ref _lastAt);

    /// <summary>Completes when the message with the mark <see cref="Last"/> has arrived.</summary>
    public Task WhenComplete => Volatile.Read(ref _complete).Task;

    /// <summary>Creates a message that isn't the last one.</summary>
    public static byte[] CreateMessage(BenchOptions options)
    {
        var message = MessageContent.Create(options.Content, options.Size);
        message[0] = More;
        return message;
    }

    /// <summary>Begins a new run. No messages may be on their way.</summary>
    public void Reset()
    {
        _earlier += Messages;
        Volatile.Write(ref _messages, 0);
        Volatile.Write(ref _complete, NewSignal());
    }

    public void Add(ReadOnlySpan<byte> message)
    {
        _messages++;
        if (message[0] == Last)
            Complete();
    }

    public void Add(IOrder order)
    {
        if (_messages++ % SampleInterval == 0)
            Check(order);
        if (OrderNumber.IsLast(order.Number))
            Complete();
    }

    /// <summary>Counts a message to one of several actors. Thread-safe.</summary>
    /// <returns><see cref="Total"/> with this message.</returns>
    public long AddShared(bool isLast)
    {
        if (isLast)
            Complete();
        return _earlier + Interlocked.Increment(ref _messages);
    }

    /// <summary>Checks the content of an order. Thread-safe.</summary>
    public void Check(IOrder order) => _problem ??= OrderNumber.Check(order);

    /// <summary>Counts messages of a batch. Thread-safe.</summary>
    public void AddBatch(int messages)
    {
        Interlocked.Add(ref _messages, messages);
        Volatile.Write(ref _lastAt, Stopwatch.GetTimestamp());
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private void Complete()
    {
        Volatile.Write(ref _lastAt, Stopwatch.GetTimestamp());
        Volatile.Read(ref _complete).TrySetResult();
    }
}
