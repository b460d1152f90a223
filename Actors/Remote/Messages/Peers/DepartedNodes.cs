using System.Collections.Concurrent;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Nodes that have shut down in order. For a while, messages to them are expected: those of a cluster that hasn't removed them
/// yet, for example. Thread-safe.
/// </summary>
internal sealed class DepartedNodes(LocalNode local)
{
    private const int Maximum = 1_000;

    private readonly ConcurrentDictionary<PeerAddress, (long At, bool UsedTcp)> _left = new();
    private DepartedNodes? _announcedShutdowns;
    private DepartedNodes? _failedDials;

    /// <summary>The same by the word of dialers. Anybody may claim a name, so it needs a second sign.</summary>
    public DepartedNodes AnnouncedShutdowns => LazyInitializer.EnsureInitialized(ref _announcedShutdowns, () => new(local));

    /// <summary>The nodes for which the application was told that a dial has failed. That outlasts their links.</summary>
    public DepartedNodes FailedDials => LazyInitializer.EnsureInitialized(ref _failedDials, () => new(local));

    public void Add(PeerAddress node, bool usedTcp = false)
    {
        if (_left.Count >= Maximum)
            _left.Clear();
        _left[node] = (local.Clock.Now.Value, usedTcp);
    }

    /// <summary>A process at the address answers again.</summary>
    public void Remove(PeerAddress node) => _left.TryRemove(node, out _);

    /// <summary>When the node has left, on the transport's clock; null if it hasn't.</summary>
    public long? LeftAt(PeerAddress node) => _left.TryGetValue(node, out var left) ? left.At : null;

    /// <summary>
    /// Until when the node isn't tried over TCP, because Akka would log that it can't connect. Messages are given up before that.
    /// A node that returns is reached over UDP at once, so the pause is short for one that needs TCP.
    /// </summary>
    public long? PausedUntil(PeerAddress node) => _left.TryGetValue(node, out var left)
        ? left.At + (left.UsedTcp ? PeerRoute.AttemptInterval : 2 * local.Timeouts.Gate)
        : null;

    /// <summary>Whether the node has left within a time in nanoseconds.</summary>
    public bool HasLeft(PeerAddress node, long within) => local.Clock.Now.Value - LeftAt(node) < within;
}
