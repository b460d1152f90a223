namespace ActorUdp.Protocol;

/// <summary>What a singleton's proxy knows about the singleton's node.</summary>
internal enum SingletonHome
{
    /// <summary>The proxy looks for the singleton.</summary>
    Unknown,

    Stays,

    Leaves,

    /// <summary>It wants to leave, but a member is unreachable, or none can take the singleton.</summary>
    IsStuck,
}

/// <summary>
/// Decides when a singleton's proxy holds messages back: from the news that the home leaves, until the next singleton is found.
/// At each limit, the proxy gets all of them, and does what it would have done without this class. Pure.
/// </summary>
internal sealed class ProxyHold
{
    /// <summary>How long a step of the leave may take while the singleton still runs.</summary>
    private const long StepLimit = 6 * MonotonicNanos.PerSecond;

    // Longer than Akka's default down-removal-margin, which applies if the hand-over fails.
    private const long SearchLimit = 30 * MonotonicNanos.PerSecond;

    private long? _since;

    public bool IsHolding { get; private set; }

    /// <summary>Whether <see cref="Update"/> must be called again soon.</summary>
    public bool IsActive => _since is not null;

    /// <summary>
    /// The home has made a step towards its exit. The next one begins at a time, when its singletons have finished.
    /// </summary>
    public void OnStep(MonotonicNanos next) => _since = next.Value;

    /// <param name="home">What the proxy knows.</param>
    /// <param name="held">How many messages wait.</param>
    /// <param name="isNeeded">Whether entities of this node are finishing their requests, and may need the singleton.</param>
    /// <param name="now">The current time.</param>
    public void Update(SingletonHome home, int held, bool isNeeded, MonotonicNanos now)
    {
        _since = home switch
        {
            SingletonHome.Leaves => _since ?? now.Value,
            SingletonHome.IsStuck => now.Value,
            SingletonHome.Unknown when now.Value - _since < SearchLimit => _since,
            _ => null,
        };
        IsHolding = held < HandOffLimits.Held && home switch
        {
            SingletonHome.Leaves => now.Value - _since < StepLimit && (IsHolding || !isNeeded),
            SingletonHome.Unknown => IsActive,
            _ => false,
        };
    }
}
