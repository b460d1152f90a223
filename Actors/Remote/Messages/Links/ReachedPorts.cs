using System.Net;
using ActorUdp.Endpoints;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The TCP port that each link has last reached. Akka opens a connection for each name, and a node that gets a second one stops
/// reading the first. So a port that several names lead to must confirm its name before Akka dials it. Thread-safe.
/// </summary>
internal sealed class ReachedPorts
{
    private readonly Lock _lock = new();
    private readonly Dictionary<OutboundLink, IPEndPoint> _ports = [];
    private readonly Dictionary<IPEndPoint, HashSet<OutboundLink>> _links = [];

    /// <summary>Notes the port of a link.</summary>
    /// <returns>Whether another name leads there, too. That may be right: an ingress tells names apart by TLS.</returns>
    public bool AddAndIsShared(OutboundLink link, IPEndPoint port)
    {
        lock (_lock)
        {
            Remove(link);
            var links = _links.GetValueOrDefault(port) ?? [];
            if (!link.IsRemoved)
            {
                _ports[link] = port;
                _links[port] = links;
                links.Add(link);
            }
            return links.Any(other => other.Peer != link.Peer);
        }
    }

    public void Remove(OutboundLink link)
    {
        lock (_lock)
        {
            if (!_ports.Remove(link, out var port))
                return;
            var links = _links[port];
            links.Remove(link);
            if (links.Count == 0)
                _links.Remove(port);
        }
    }
}
