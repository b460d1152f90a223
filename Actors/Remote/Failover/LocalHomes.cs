using ActorUdp.Protocol;

namespace ActorUdp.Remote.Failover;

/// <summary>The shard regions and singleton managers that run on this node. Owned by <see cref="FastFailover"/>.</summary>
/// <param name="margin">The cluster's <c>down-removal-margin</c>.</param>
internal sealed class LocalHomes(TimeSpan margin)
{
    // Four retries, because a region warns from the fifth on.
    private const long FirstDelay = 50 * MonotonicNanos.PerMillisecond;
    private const long LastDelay = 8 * FirstDelay;

    private readonly Dictionary<IActorRef, Props> _homes = [];
    private long _retryAt;
    private long _delay;

    /// <summary>
    /// How long a member that was removed without a proof may continue to run, in nanoseconds. A singleton can have a longer
    /// margin than the cluster.
    /// </summary>
    public long Margin { get; private set; } = MonotonicNanos.ToNanos(margin);

    /// <summary>Whether no shard and no singleton exists here. An actor only ends after its children.</summary>
    public bool IsEmpty => _homes.Count == 0;

    /// <summary>Whether <see cref="OnTick"/> has work soon.</summary>
    public bool IsRetrying => _delay is > 0 and <= LastDelay;

    /// <summary>The paths of those that use a lease.</summary>
    public IEnumerable<string> WithLease =>
        _homes.Where(home => FailoverInternals.UsesLease(home.Value)).Select(home => home.Key.Path.ToStringWithoutAddress());

    public void Add(IActorRef home, Props props)
    {
        _homes[home] = props;
        Margin = Math.Max(Margin, MonotonicNanos.ToNanos(FailoverInternals.MarginOf(props)));
    }

    public void Remove(IActorRef home) => _homes.Remove(home);

    /// <summary>
    /// Makes the regions repeat their questions a few times. A coordinator ignores questions while it starts or moves the shards
    /// of a removed member, and regions only repeat them every two seconds.
    /// </summary>
    public void RetrySoon(MonotonicNanos now) => (_retryAt, _delay) = (now.Value + FirstDelay, FirstDelay);

    public void OnTick(MonotonicNanos now)
    {
        if (!IsRetrying || now.Value < _retryAt)
            return;
        _delay *= 2;
        _retryAt = now.Value + _delay;
        foreach (var (region, _) in _homes.Where(home => FailoverInternals.IsRegion(home.Value)))
            region.Tell(FailoverInternals.Retry(), ActorRefs.NoSender);
    }
}
