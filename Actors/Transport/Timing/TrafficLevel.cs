namespace ActorUdp.Timing;

/// <summary>
/// Decides whether a node has so much traffic that its thread should gather work, instead of reacting at once. Reacting at once
/// saves a short, fixed time, and interrupts another thread. That only pays for small messages at a low rate. Not thread-safe.
/// </summary>
/// <param name="traffic">Counts the bytes that the node has sent and received, and the messages that it has delivered.</param>
/// <param name="sent">Counts the messages that it has sent. That takes longer, so it is only called for the size.</param>
internal sealed class TrafficLevel(Func<(long Bytes, long Messages)> traffic, Func<long> sent)
{
    /// <summary>The shortest time over which the rate is measured, in nanoseconds. It spans several bursts.</summary>
    public const long RateInterval = 8_000_000;

    /// <summary>The same for the size of messages. It spans the pauses between them.</summary>
    public const long SizeInterval = 1_000_000_000;

    /// <summary>Delivering a message takes about as long as serializing so many bytes.</summary>
    public const long BytesOfMessage = 256;

    /// <summary>
    /// With more bytes in a second, the traffic is high. Small requests that follow each other stay below that. Above it, actors
    /// and serializers usually have work, and interrupting them costs more than the earlier delivery gains.
    /// </summary>
    public const long HighRate = 8_000_000;

    /// <summary>
    /// With more bytes for each message of the busier direction, the traffic is high at any rate. Such messages take much longer
    /// than a wake-up, and the acknowledgement of each of their parts would interrupt another thread.
    /// </summary>
    public const long LargeMessage = 16 << 10;

    private Count _forRate;
    private Count _forSize;

    public bool IsHigh { get; private set; }

    /// <summary>Whether the average message is large. The traffic is then high, too.</summary>
    public bool HasLargeMessages { get; private set; }

    /// <summary>The thread is about to look for work.</summary>
    /// <param name="now">Nanoseconds on the transport's clock.</param>
    /// <returns>Whether <see cref="IsHigh"/> has changed.</returns>
    public bool OnRound(long now)
    {
        if (now - _forRate.Time < RateInterval)
            return false;
        var (bytes, messages) = traffic();
        var total = new Count(now, bytes, messages);
        if (now - _forSize.Time >= SizeInterval)
        {
            var withSent = total with { Sent = sent() };
            HasLargeMessages = withSent.Since(_forSize).HasLargeMessages;
            _forSize = withSent;
        }
        var wasHigh = IsHigh;
        IsHigh = total.Since(_forRate).HasHighRate || HasLargeMessages;
        _forRate = total;
        return IsHigh != wasHigh;
    }

    private readonly record struct Count(long Time, long Bytes, long Messages, long Sent = 0)
    {
        public bool HasHighRate => Bytes + (Messages * BytesOfMessage) > HighRate * (Time / 1e9);

        public bool HasLargeMessages => Bytes > Math.Max(1, Math.Max(Messages, Sent)) * LargeMessage;

        public Count Since(Count earlier) =>
            new(Time - earlier.Time, Bytes - earlier.Bytes, Messages - earlier.Messages, Sent - earlier.Sent);
    }
}
