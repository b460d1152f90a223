using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Protocol;
using ActorUdp.Security;

namespace ActorUdp.Endpoints;

/// <summary>
/// Makes open connections follow the keys of a node with a mode. They repeat their handshake when either node has another
/// issuer. Those that rest on a removed key carry nothing until they have done so, or end. One thread at a time may use it.
/// </summary>
internal sealed class KeyWatch(NodeServices services, OutboundLinks outbound, InboundLinks inbound)
{
    // Peers read their files up to 10 s later by default. Akka downs a member that is silent for 20 s.
    private const long Grace = 15 * MonotonicNanos.PerSecond;

    private readonly LogLimiter<PeerAddress> _logged = new(services.Clock);

    public void Check(NodeKeys keys)
    {
        foreach (var link in inbound)
        {
            if (link.Credentials is { } used && Revokes(keys, used, link.Peer, link.IsActive) && IsOverdue(used))
                link.Evict();
        }
        foreach (var link in outbound)
        {
            if (link.Connection.Credentials is PeerCredentials used
                && (Revokes(keys, used, link.Peer) || (used.Own, used.Trial) != (keys.Issuer, keys.Next?.Issuer)
                    || HasAnotherIssuer(link, used)))
            {
                link.Post(now => Renew(link, used, now));
            }
        }
        foreach (var (stream, _) in services.Tls!.Streams)
        {
            if (stream.Credentials is not { } used)
                continue;
            if (Revokes(keys, used, stream.Peer))
                stream.Abort();
            else if (used.Own != keys.Issuer)
                stream.Renew();
        }
    }

    private bool IsOverdue(PeerCredentials used) => services.Clock.Now.Value - used.RevokedAt >= Grace;

    /// <summary>Only dialers begin handshakes. The connection in the other direction shows that the peer has changed.</summary>
    private bool HasAnotherIssuer(OutboundLink link, PeerCredentials used) => Array.Exists(
        inbound.DialersAt(link.Peer),
        dialer => dialer.Credentials is { } later && later.Number > used.Number && later.Peer != used.Peer);

    private bool Revokes(NodeKeys keys, PeerCredentials used, PeerAddress peer, bool isActive = true)
    {
        if (used is { IsRevoked: false, Peer.RootKey: { } key } && !keys.Authorities.Keys.Contains(key))
        {
            used.RevokedAt = services.Clock.Now.Value;
            used.Revoke();
            if (isActive && _logged.IsDue(peer, 0))
            {
                services.Log.Warning(
                    "A connection with {Node} rests on {Issuer}, which this node no longer trusts. It refuses messages until a "
                        + "new TLS handshake succeeds.",
                    peer.HostAndPort, used.Peer.Name);
            }
        }
        return used.IsRevoked;
    }

    // In the sender's turn.
    private void Renew(OutboundLink link, PeerCredentials used, MonotonicNanos now)
    {
        var connection = link.Connection;
        if (connection.Credentials != used)
            return;
        if (connection.Renewal?.Failure is { } failure && _logged.IsDue(link.Peer, 1))
        {
            services.Log.Warning(
                "The connection to {Node} keeps its previous keys, because a repeated TLS handshake failed: {Cause}",
                link.Peer.HostAndPort, SettingKind.Quote(failure.Text));
        }
        if (used.IsRevoked && (IsOverdue(used) || connection.Renewal is { IsDeclined: true }))
            connection.Redial(now);
        else
            connection.Renew(now);
    }
}
