using System.Collections.Concurrent;

namespace ActorUdp.Remote;

/// <summary>
/// Nodes that have shut down in order. For a while, messages to them are expected: those of a cluster that hasn't removed them yet, for example.
/// Thread-safe.
/// </summary>
internal sealed class DepartedNodes(UdpRemoting remoting)
{
    private const int Maximum = 1_000;

    private readonly ConcurrentDictionary<PeerAddress, long> _left = new();

    public void Add(PeerAddress node)
    {
        if (_left.Count >= Maximum)
            _left.Clear();
        _left[node] = remoting.Core.Clock.Now.Value;
    }

    /// <summary>A process at the address answers again.</summary>
    public void Remove(PeerAddress node) => _left.TryRemove(node, out _);

    /// <summary>When the node has left, on the transport's clock; null if it hasn't.</summary>
    public long? LeftAt(PeerAddress node) => _left.TryGetValue(node, out var left) ? left : null;

    /// <summary>Whether the node has left within a time in nanoseconds.</summary>
    public bool HasLeft(PeerAddress node, long within) => remoting.Core.Clock.Now.Value - LeftAt(node) < within;
}
