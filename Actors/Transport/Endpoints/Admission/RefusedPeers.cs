using System.Collections.Concurrent;
using System.Net;
using ActorUdp.Configuration;
using ActorUdp.Protocol;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>A peer has answered, but one of the two nodes has refused the connection.</summary>
/// <param name="Text">The cause, as part of a sentence. It names the peer.</param>
/// <param name="Reject">The reason in the peer's Reject; null if TLS has failed.</param>
/// <param name="IsInbound">Whether the peer has dialed.</param>
/// <param name="Until">When it no longer counts, in nanoseconds on the transport's clock.</param>
internal sealed record RefusedConnection(string Text, RejectReason? Reject, bool IsInbound, long Until);

/// <summary>A node has dialed this one from a validated address, and was refused.</summary>
/// <param name="Host">Its source address; null if the path has none.</param>
/// <param name="Uid">The UID that it claims; 0 if it hasn't named one.</param>
/// <param name="Claimed">The address that it claims; null if that is hidden by TLS.</param>
/// <param name="Text">The cause.</param>
internal sealed record RefusedDialer(IPAddress? Host, ulong Uid, PeerAddress? Claimed, string Text);

/// <summary>
/// The last refusal of each peer that this node dials. It counts until the next attempt must have a result. It outlives the
/// peer's link, which ends whenever waiting messages are given up. Thread-safe.
/// </summary>
internal sealed class RefusedPeers(TransportCore core)
{
    private const int Maximum = 1_000;

    private readonly ConcurrentDictionary<PeerAddress, RefusedConnection> _last = new();

    /// <summary>Is told about each refused dialer, on any thread.</summary>
    public Action<RefusedDialer>? Observer { get; set; }

    private long Now => core.Clock.Now.Value;

    public RefusedConnection? Find(PeerAddress peer) => _last.TryGetValue(peer, out var last) && Now < last.Until ? last : null;

    public void OnRejected(PeerAddress peer, RejectReason reason, string text) => Add(peer, text, reason, isInbound: false);

    public void OnTlsFailed(PeerAddress peer, string cause) =>
        Add(peer, $"{ReasonText.Of(UnavailableReason.TlsFailed, peer.ToString())}: {cause}", reject: null, isInbound: false);

    /// <summary>Over TCP, a node that refuses a certificate only closes the connection, after the handshake.</summary>
    /// <remarks>Akka's next attempt may only fail at its <c>connection-timeout</c>.</remarks>
    public void OnClosedAfterTls(PeerAddress peer) => Add(
        peer,
        $"{peer.HostAndPort} completes the TLS handshake over TCP, but Akka.Remote can't connect to it. "
            + "Its log says whether it refuses this node's certificate",
        reject: null,
        isInbound: false,
        longer: core.Remoting!.Patience.Answer + core.Remoting.Patience.Gate);

    /// <summary>A peer may accept this node's connection, but fail to open its own. Then its answers never arrive.</summary>
    public void OnDialerRefused(RefusedDialer refused)
    {
        refused = refused with { Text = SettingKind.Quote(refused.Text) };
        Observer?.Invoke(refused);

        // The UID is only a claim. It counts if that process is connected, but has no connection in the other direction.
        foreach (var link in core.Peers.Where(link => refused.Uid != 0 && link.Connection.RemoteUid == refused.Uid))
        {
            if (link.Connection.State == OutboundState.Established
                && !Array.Exists(core.Peers.DialersAt(link.Peer), dialer => dialer.Connection.Peer.Uid == refused.Uid))
            {
                Add(link.Peer, $"this node refuses the connections that {link.Peer} opens: {refused.Text}", reject: null, isInbound: true);
            }
        }
    }

    /// <summary>Like the other overload, for a dialer of this transport.</summary>
    public void OnDialerRefused(ArrivalPath path, HelloInfo dialer, string text) => OnDialerRefused(
        new(path.Host, dialer.Uid, dialer.WantsTls ? null : InboundLink.NameOf(dialer, dialer.ConnectionId), text));

    public void OnConnected(PeerAddress peer, bool isInbound)
    {
        if (_last.TryGetValue(peer, out var last) && last.IsInbound == isInbound)
            _last.TryRemove(new(peer, last));
    }

    private void Add(PeerAddress peer, string text, RejectReason? reject, bool isInbound, long longer = 0)
    {
        var now = Now;
        if (!_last.ContainsKey(peer))
        {
            foreach (var stale in _last.Where(entry => entry.Value.Until <= now))
                _last.TryRemove(stale);

            // Peers that only received messages name must not take the place of the application's.
            if (_last.Count >= (core.Peers.Find(peer)?.IsRequested == true ? Maximum : Maximum / 2))
                return;
        }
        var pause = longer + Math.Max(PeerRoute.TlsPause, MonotonicNanos.ToNanos(core.Protocol.ReconnectBackoffMaximum));
        var attempt = MonotonicNanos.ToNanos(core.Protocol.HandshakeTimeout);
        _last[peer] = new(text.TrimEnd('.'), reject, isInbound, now + pause + Math.Max(attempt, PeerRoute.SecondPathPatience));
    }
}
