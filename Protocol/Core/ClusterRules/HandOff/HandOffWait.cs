namespace ActorUdp.Protocol;

/// <summary>What a lossless hand-off waits for. After the limit of a wait, Akka's behaviour applies.</summary>
internal enum HandOffWait
{
    /// <summary>A region waits until its messages for a shard have reached the owner.</summary>
    Fence,

    /// <summary>The owner waits until a shard that is starting has taken the region's messages.</summary>
    Start,

    /// <summary>A shard waits until its entities have processed their messages.</summary>
    Drain,

    /// <summary>A region that stops waits until its messages have arrived, and the coordinator sends it no more shards.</summary>
    Farewell,
}

internal static class HandOffLimits
{
    /// <summary>How often a wait is examined, in nanoseconds.</summary>
    public const long Interval = 10 * MonotonicNanos.PerMillisecond;

    /// <summary>How often a relay checks that its target stays, in nanoseconds.</summary>
    public const long RelayInterval = 10 * Interval;

    /// <summary>How often a leaving node asks who stays, in nanoseconds.</summary>
    public const long QuestionInterval = 25 * Interval;

    /// <summary>How long a moving actor gets without the long waits, in nanoseconds.</summary>
    public const long Brief = MonotonicNanos.PerSecond / 2;

    /// <summary>
    /// How long a shard drains with them, in nanoseconds. With the move, that fits into the usual 5 s of a request.
    /// </summary>
    public const long Close = 3 * MonotonicNanos.PerSecond;

    /// <summary>The same for singletons, whose move takes longer.</summary>
    public const long SingletonClose = 2_500 * MonotonicNanos.PerMillisecond;

    /// <summary>How long a persistent entity may delay its own passivation, in nanoseconds.</summary>
    public const long Passivation = 8 * MonotonicNanos.PerSecond;

    /// <summary>How long a node that has exited waits for its relays, in nanoseconds.</summary>
    public const long Relays = 1_600 * MonotonicNanos.PerMillisecond;

    /// <summary>How many messages a relay or a singleton's proxy holds back. It is Akka's default for a region.</summary>
    public const int Held = 100_000;

    /// <summary>The limit in nanoseconds. That of a fence begins again with each progress.</summary>
    public static long Limit(this HandOffWait wait) => wait switch
    {
        HandOffWait.Fence or HandOffWait.Start => 2 * MonotonicNanos.PerSecond,
        HandOffWait.Drain => Close,
        _ => MonotonicNanos.PerSecond,
    };
}
