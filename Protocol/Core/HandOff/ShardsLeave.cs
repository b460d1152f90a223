namespace ActorUdp.Protocol;

/// <summary>The shards of a leaving node at one moment.</summary>
/// <param name="Stopped">How many have told their entities to stop so far.</param>
/// <param name="IsDraining">Whether one waits for its entities.</param>
/// <param name="IsUp">Whether the node is still Up, so that it is only removed after it was downed.</param>
/// <param name="AreAllReachable">Whether all members are reachable. Each region must agree to a move.</param>
internal readonly record struct LeavingShards(int Stopped, bool IsDraining, bool IsUp, bool AreAllReachable);

/// <summary>Limits how long a leaving node moves its shards before Akka's own time for that begins. Pure.</summary>
internal sealed class ShardsLeave(MonotonicNanos since)
{
    public const long Limit = 12 * MonotonicNanos.PerSecond;

    // Long enough for the coordinator to move, if its node leaves, too.
    private const long Patience = 6 * MonotonicNanos.PerSecond;

    // An exiting node is removed as soon as it is unreachable. By default, that takes longer than this.
    private const long ShortLimit = 3 * MonotonicNanos.PerSecond;

    private long _progressAt = since.Value;
    private int _stopped;

    public void OnProgress(MonotonicNanos now) => _progressAt = now.Value;

    public bool IsLate(LeavingShards shards, MonotonicNanos now)
    {
        if (shards.IsDraining || shards.Stopped != _stopped)
            (_progressAt, _stopped) = (now.Value, shards.Stopped);
        return now.Value - since.Value >= (shards.IsUp ? Limit : ShortLimit)
            || now.Value - _progressAt >= (shards.AreAllReachable ? Patience : ShortLimit);
    }
}
