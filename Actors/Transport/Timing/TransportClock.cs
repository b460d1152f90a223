using ActorUdp.Protocol;

namespace ActorUdp.Timing;

/// <summary>
/// Converts the timestamps of a <see cref="TimeProvider"/> to <see cref="MonotonicNanos"/>. All time of the transport comes from
/// here. Thread-safe.
/// </summary>
internal sealed class TransportClock(TimeProvider provider)
{
    private readonly long _start = provider.GetTimestamp();
    private readonly double _nanosPerTick = 1_000_000_000.0 / provider.TimestampFrequency;

    public TimeProvider Provider => provider;

    // Starts at one second, because 0 can mean "never".
    public MonotonicNanos Now => new(1_000_000_000 + (long)((provider.GetTimestamp() - _start) * _nanosPerTick));

    /// <summary>Cheaper than <see cref="Now"/>, but only exact to several milliseconds, and with another origin.</summary>
    public long RoughMilliseconds =>
        provider == TimeProvider.System ? Environment.TickCount64 : Now.Value / MonotonicNanos.PerMillisecond;
}
