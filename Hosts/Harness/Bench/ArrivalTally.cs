using System.Diagnostics;
using System.Text.Json.Nodes;

namespace ActorUdp.Workbench.Bench.Subjects;

/// <summary>
/// Counts received messages, and records the time of the last one. Its first byte marks it, so that the clock is read only once
/// in a run. One thread at a time may count. Others may read the counts.
/// </summary>
public sealed class ArrivalTally
{
    /// <summary>The first byte of a message that isn't the last one.</summary>
    public const byte More = 0;

    /// <summary>The first byte of the last message of a run.</summary>
    public const byte Last = 1;

    private long _messages;
    private long _earlier;
    private long _lastAt;

    public long Messages => Volatile.Read(ref _messages);

    /// <summary>The number of messages in all runs.</summary>
    public long Total => _earlier + Messages;

    /// <summary>Begins a new run. No messages may be on their way.</summary>
    public void Reset() => _earlier += Interlocked.Exchange(ref _messages, 0);

    public void Add(ReadOnlySpan<byte> message)
    {
        if (message[0] == Last)
            _lastAt = Stopwatch.GetTimestamp();
        Volatile.Write(ref _messages, _messages + 1);
    }

    /// <summary>Counts messages that may be the last ones of a run. Thread-safe.</summary>
    /// <returns><see cref="Total"/> with these messages.</returns>
    public long AddShared(bool isLast, int messages = 1)
    {
        if (isLast)
            _lastAt = Stopwatch.GetTimestamp();
        return _earlier + Interlocked.Add(ref _messages, messages);
    }

    /// <summary>Waits for so many messages. Returns the count, and the <see cref="Stopwatch"/> time of the last one.</summary>
    public async Task<JsonObject> CountAsync(long sent)
    {
        while (Messages < sent)
            await Task.Delay(1);
        return new JsonObject { ["messages"] = Messages, ["lastAt"] = _lastAt };
    }
}
