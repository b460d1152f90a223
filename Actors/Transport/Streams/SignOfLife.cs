using ActorUdp.Protocol;

namespace ActorUdp.Streams;

/// <summary>
/// Shows the receiver that the sender of a stream lives. Both ends follow one rule: <b>signs of life never come from the thread
/// that does the work</b>, because the application's code may block it. The receiver answers from the transport's thread, and
/// this class asks from a timer. Thread-safe.
/// </summary>
internal sealed class SignOfLife(Guid stream, PeerChannel channel, MonotonicNanos began)
{
    // A sender that isn't blocked asks sooner by itself.
    private static readonly TimeSpan _interval = 2 * OutgoingStream.QueryInterval;

    private readonly Lock _lock = new();
    private MonotonicNanos _sentAt = began;
    private Task _query = Task.CompletedTask;

    /// <summary>The stream has sent something.</summary>
    public void OnSent(MonotonicNanos now)
    {
        lock (_lock)
            _sentAt = now;
    }

    public void OnTick(MonotonicNanos now)
    {
        lock (_lock)
        {
            if (now - _sentAt < _interval || !_query.IsCompleted)
                return;
            _sentAt = now;

            // It claims no bytes, so it is true in each state. It waits if other streams fill the queue.
            _query = channel.SendAsync(new StreamFrame.Query(stream, Sent: 0).Encode()).AsTask();
        }
    }
}
