using ActorUdp.Configuration;

namespace ActorUdp.Endpoints;

/// <summary>
/// Finds the peers that accept this node's connection, but fail to open their own. Their answers never arrive. Thread-safe.
/// </summary>
internal sealed class RefusedDialers(OutboundLinks outbound, InboundLinks inbound, RefusedPeers refused)
{
    /// <summary>Raised for each refused dialer, on any thread.</summary>
    public event Action<RefusedDialer>? Added;

    public void Add(RefusedDialer dialer)
    {
        dialer = dialer with { Text = SettingKind.Quote(dialer.Text) };
        Added?.Invoke(dialer);
        if (dialer.Uid == 0)
            return;

        // Nothing proves the UID. It counts if that process is connected, but has no connection in the other direction.
        foreach (var link in outbound.Where(link => link.Connection.RemoteUid == dialer.Uid))
        {
            var hasDialed = Array.Exists(inbound.DialersAt(link.Peer), other => other.Connection.Peer.Uid == dialer.Uid);
            if (link.Connection.State != OutboundState.Established || hasDialed)
                continue;
            var text = $"this node refuses the connections that {link.Label} opens: {dialer.Text}";
            refused.Add(link.Peer, link.IsRequested, text, isInbound: true);
        }
    }
}
