using System.Collections.Concurrent;
using System.Net;
using ActorUdp.Protocol;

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
internal sealed class RefusedPeers(NodeServices services)
{
    private const int Maximum = 1_000;

    private readonly ConcurrentDictionary<PeerAddress, RefusedConnection> _last = new();

    /// <summary>
    /// Returns true to refuse connections with a process, given its address and UID, for example because it is quarantined.
    /// Called by many threads for each dial and answer.
    /// </summary>
    public Func<PeerAddress, ulong, bool> IsBlocked { get; set; } = static (_, _) => false;

    private long Now => services.Clock.Now.Value;

    public RefusedConnection? Find(PeerAddress peer) => _last.TryGetValue(peer, out var last) && Now < last.Until ? last : null;

    public void OnConnected(PeerAddress peer, bool isInbound)
    {
        if (_last.TryGetValue(peer, out var last) && last.IsInbound == isInbound)
            _last.TryRemove(new(peer, last));
    }

    /// <summary>Notes a refusal.</summary>
    /// <param name="peer">The peer.</param>
    /// <param name="isRequested">Whether the application has requested it. Others must not take the place of such peers.</param>
    /// <param name="text">The cause.</param>
    /// <param name="reject">The reason in the peer's Reject, if it has sent one.</param>
    /// <param name="isInbound">Whether the peer has dialed.</param>
    /// <param name="longer">By how many nanoseconds the next attempt may take longer than usual.</param>
    public void Add(
        PeerAddress peer, bool isRequested, string text, RejectReason? reject = null, bool isInbound = false, long longer = 0)
    {
        var now = Now;
        if (!_last.ContainsKey(peer))
        {
            foreach (var stale in _last.Where(entry => entry.Value.Until <= now))
                _last.TryRemove(stale);
            if (_last.Count >= (isRequested ? Maximum : Maximum / 2))
                return;
        }
        var pause = longer + Math.Max(PeerRoute.TlsPause, MonotonicNanos.ToNanos(services.Protocol.ReconnectBackoffMaximum));
        var attempt = Math.Max(MonotonicNanos.ToNanos(services.Protocol.HandshakeTimeout), PeerRoute.SecondPathTimeout);
        _last[peer] = new(text.TrimEnd('.'), reject, isInbound, now + pause + attempt);
    }
}
