namespace ActorUdp;

/// <summary>
/// Logs how many of the application's messages a peer may not have got. When this node shuts down, they are left in several
/// queues. These are added up, so that each peer has one line. Thread-safe.
/// </summary>
/// <param name="log">Gets the lines before the shutdown.</param>
internal sealed class LossLog(ILoggingAdapter log)
{
    private const string Line = "{Problem}. Messages that may be lost, because it hasn't confirmed them: {Count}.";

    private readonly Lock _lock = new();
    private readonly Dictionary<string, long> _left = [];

    /// <summary>A connection has ended, and this node goes on.</summary>
    /// <param name="level">The level of the line.</param>
    /// <param name="problem">What has happened. It names the peer.</param>
    /// <param name="count">The number of messages.</param>
    public void Report(LogLevel level, string problem, long count) => log.Log(level, null, Line, problem, count);

    /// <summary>Messages for a peer are left, because this node shuts down.</summary>
    public void AddLeft(string peer, long count)
    {
        lock (_lock)
            _left[peer] = _left.GetValueOrDefault(peer) + count;
    }

    /// <summary>Logs what is left. Call it when all queues are empty.</summary>
    /// <param name="direct">A logger without a queue, because nothing waits for that any more.</param>
    public void ReportLeft(ILoggingAdapter direct)
    {
        KeyValuePair<string, long>[] left;
        lock (_lock)
        {
            left = [.. _left];
            _left.Clear();
        }
        foreach (var (peer, count) in left)
            direct.Warning(Line, $"This node has shut down before {peer} had all its messages", count);
    }
}
