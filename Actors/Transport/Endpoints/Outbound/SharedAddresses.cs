using ActorUdp.Configuration;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>Warns if several running nodes advertise the same address. Called by the listener actor.</summary>
internal sealed class SharedAddresses(NodeServices services, InboundLinks inbound, OutboundLinks outbound)
{
    /// <summary>
    /// The time between a new connection and a check. Twice this is the longest time until a warning. Half of it is longer than
    /// the default heartbeat interval of idle peers.
    /// </summary>
    public static TimeSpan Delay { get; } = TimeSpan.FromSeconds(10);

    /// <returns>Whether another check must follow.</returns>
    public bool Check(ILoggingAdapter log)
    {
        var mustRepeat = false;
        var recently = services.Clock.Now.Value - (long)(Delay / 2).TotalNanoseconds;
        var advertised = inbound.Where(link => link.Connection.Peer.AdvertisedAddress.Length > 0 && !link.IsWebSocket);
        foreach (var links in advertised.GroupBy(link => link.Connection.Peer.AdvertisedAddress))
        {
            // A node that has restarted leaves a connection on which nothing arrives any more. Soon after the restart, that
            // isn't known yet.
            var latest = links.Max(link => link.AcceptedAt);
            var isTooEarly = latest > recently;
            var heard = links.Where(link => isTooEarly || link.Connection.HeardAt.Value >= latest);
            InboundLink[] nodes = [.. heard.DistinctBy(link => link.Connection.Peer.Uid)];

            // Clients that can't be dialed may share an address, because each is reached over its own flow.
            if (nodes.Length == 1 || Array.TrueForAll(nodes, IsReachedOverFlow))
                continue;
            if (isTooEarly)
                mustRepeat = true;
            else
                Warn(log, links.Key, nodes);
        }
        return mustRepeat;
    }

    private bool IsReachedOverFlow(InboundLink node) => node.Alias is { } alias && outbound.Find(alias) is not null;

    private void Warn(ILoggingAdapter log, string address, InboundLink[] nodes)
    {
        var section = services.Remoting?.Section ?? SettingKeys.Section;
        var settings = UnixEndPoint.IsUnix(address)
            ? $"{section}.hostname"
            : $"{section}.public-hostname and {section}.public-port";
        log.Warning(
            "{Count} nodes advertise the same address {Address}, for example those at {First} and {Second}. "
                + "Messages that only name this address reach only one of them. Set {Setting} differently on each node.",
            nodes.Length, address, nodes[0].Path, nodes[1].Path, settings);
    }
}
