namespace ActorUdp.Timing;

/// <summary>
/// Decides between spinning and sleeping. If work arrives at short intervals, as in request-reply traffic, polling costs less
/// than sleeping and being woken each time. Not thread-safe.
/// </summary>
internal struct AdaptiveSpin
{
    /// <summary>
    /// The longest wait in nanoseconds that counts as short. It is about twice the cost of sleeping and being woken.
    /// </summary>
    public const long ShortWait = 100_000;

    /// <summary>
    /// How many short waits in a row start spinning. Heartbeat replies of many idle peers arrive together but are fewer.
    /// </summary>
    public const int RequiredShortWaits = 32;

    private int _short;

    /// <summary>Whether to poll for work instead of sleeping.</summary>
    public readonly bool ShouldSpin => _short >= RequiredShortWaits;

    /// <summary>Work arrived.</summary>
    /// <param name="waited">Nanoseconds since the previous work.</param>
    public void OnWork(long waited) => _short = waited <= ShortWait ? Math.Min(_short + 1, RequiredShortWaits) : 0;

    /// <summary>No work arrived for longer than <see cref="ShortWait"/>.</summary>
    public void OnIdle() => _short = 0;
}
