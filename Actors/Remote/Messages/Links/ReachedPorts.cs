using System.Collections.Concurrent;
using System.Net;
using ActorUdp.Endpoints;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The TCP port that each link has last reached. Akka opens a connection for each name, and a node that gets a second one stops
/// reading the first. So a port that several names lead to must confirm its name before Akka dials it. Thread-safe.
/// </summary>
internal sealed class ReachedPorts
{
    private readonly ConcurrentDictionary<OutboundLink, IPEndPoint> _ports = [];

    /// <summary>Notes the port of a link.</summary>
    /// <returns>Whether another name leads there, too. That may be right: an ingress tells names apart by TLS.</returns>
    public bool AddAndIsShared(OutboundLink link, IPEndPoint port)
    {
        _ports[link] = port;
        if (link.IsRemoved)
            Remove(link);
        return _ports.Any(other => other.Value.Equals(port) && other.Key.Peer != link.Peer);
    }

    public void Remove(OutboundLink link) => _ports.TryRemove(link, out _);
}
