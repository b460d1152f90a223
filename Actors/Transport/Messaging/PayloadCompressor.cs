using System.Buffers;
using ActorUdp.Endpoints;

namespace ActorUdp.Messaging;

/// <summary>
/// Compresses the payloads of one channel on the caller's thread. After several payloads that don't shrink, it doesn't
/// try the next ones. Thread-safe.
/// </summary>
internal sealed class PayloadCompressor
{
    /// <summary>Smaller payloads share datagrams, so compression would save little.</summary>
    public const int MinimumLength = 1 << 10;

    // The transport's thread serves all peers. It compresses this much in about 0.1 ms.
    private const int MaximumOnTransportThread = 64 << 10;

    // A try takes about 1 µs for 1 KiB, and 3 µs for 20 KB. With these pauses, it costs at most half a percent of the time that
    // sending takes. One more is a prime number, so tries reach all kinds of messages that take turns.
    private const int MaximumPause = 60;
    private const int MaximumPauseOfSmall = 250;
    private const int SmallLength = 8 << 10;

    // A channel may carry, for example, images with a description between them. What the description saves is worth these tries.
    private const int FailuresPerSuccess = 4;

    // Threads may overwrite each other's changes. That only makes a pause shorter or longer.
    private int _allowedFailures;
    private int _lastPause;
    private int _pause;

    /// <summary>Whether the next payload isn't tried.</summary>
    public bool IsPaused => _pause > 0;

    /// <summary>A payload was sent during a pause without calling <see cref="Compress"/>.</summary>
    public void OnSkipped(int length)
    {
        if (length >= MinimumLength)
            _pause--;
    }

    /// <summary>Compresses a payload if that saves at least an eighth of it.</summary>
    /// <param name="compression">How.</param>
    /// <param name="payload">The payload.</param>
    /// <returns>The result, or the default value if the payload should be sent as it is.</returns>
    public CompressedPayload Compress(Compression compression, ReadOnlySpan<byte> payload)
    {
        if (payload.Length < MinimumLength || (payload.Length > MaximumOnTransportThread && EndpointThread.IsCurrent))
            return default;
        if (IsPaused)
        {
            _pause--;
            return default;
        }
        var maximum = payload.Length - (payload.Length / 8);
        var buffer = ArrayPool<byte>.Shared.Rent(maximum);
        var length = CompressedFormat.Compress(compression, payload, buffer.AsSpan(0, maximum));
        if (length > 0)
        {
            _lastPause = 0;
            _allowedFailures = FailuresPerSuccess;
            return new CompressedPayload(buffer, length);
        }
        ArrayPool<byte>.Shared.Return(buffer);
        if (_allowedFailures > 0)
        {
            _allowedFailures--;
        }
        else
        {
            _pause = _lastPause = Math.Clamp(
                2 * _lastPause, 2, payload.Length < SmallLength ? MaximumPauseOfSmall : MaximumPause);
        }
        return default;
    }
}

/// <summary>A compressed payload in a pooled buffer. Empty if the payload isn't compressed.</summary>
internal readonly struct CompressedPayload(byte[] buffer, int length) : IDisposable
{
    public ReadOnlySpan<byte> Bytes => buffer.AsSpan(0, length);

    public bool IsEmpty => length == 0;

    /// <summary>Returns the buffer to the pool. Call it once.</summary>
    public void Dispose()
    {
        if (buffer is not null)
            ArrayPool<byte>.Shared.Return(buffer);
    }
}
