using System.Net;
using System.Net.Sockets;
using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Sockets;
using ActorUdp.Timing;

namespace ActorUdp;

/// <summary>
/// Counts, publishes and logs what happens to this node: to its sockets, to dialers, and to received messages. Thread-safe.
/// </summary>
internal sealed class NodeLog(TransportClock clock, TransportCounters counters, EventQueue events, ILoggingAdapter log)
{
    private readonly LogLimiter<PeerAddress> _drops = new(clock);
    private readonly LogLimiter<Enum> _rejections = new(clock);
    private int _clampReported;

    public DiscardedMessages Discarded { get; } = new(clock);

    /// <summary>Whether failed handshakes of different hosts or certificates count as different reasons.</summary>
    public bool NamesEachDialer { get; init; }

    /// <summary>
    /// Reports a received message that can't be delivered. Peers cause this, so that only one message a minute is logged for each
    /// peer, reason and subject.
    /// </summary>
    /// <param name="dropped">The event.</param>
    /// <param name="subject">The type or the recipient, whichever is the reason.</param>
    /// <param name="type">The name of the message's type; null if it isn't known.</param>
    /// <param name="cause">What the application has thrown, or null.</param>
    public void OnDropped(MessageDropped dropped, string subject = "", string? type = null, Exception? cause = null)
    {
        counters.Count(dropped.Reason);
        Discarded.OnDropped(type, dropped.Reason);
        events.PublishFrequent(dropped);
        if (_drops.IsDue(dropped.Peer, HashCode.Combine(dropped.Reason, subject, cause?.GetType())))
        {
            log.Warning(
                cause,
                "A message from {Node} is dropped: {Reason} {Detail}. Others like it are logged once a minute, and "
                    + "counted in {Metric}.",
                dropped.Peer, dropped.Reason, SettingKind.Quote(dropped.Detail), TransportMetrics.Dropped);
        }
    }

    /// <summary>
    /// Reports a TLS handshake that a peer began and that failed. Unknown hosts cause this, so that only one a minute is logged
    /// for each problem.
    /// </summary>
    public void OnFailedHandshake(ArrivalPath path, SecureExchangeFailure failure) =>
        OnFailedHandshake(PeerAddress.Parse(path.ToString()), failure);

    /// <summary>Like the other overload, with the dialer's source address.</summary>
    public void OnFailedHandshake(PeerAddress peer, SecureExchangeFailure failure)
    {
        counters.Count(failure.Problem);
        events.PublishFrequent(new TlsFailed(peer, IsInbound: true, failure.Problem, failure.Text));
        var dialer = HashCode.Combine(peer.Host, failure.Text.Replace(peer.HostAndPort, "", StringComparison.Ordinal));
        if (_rejections.IsDue(failure.Problem, NamesEachDialer ? dialer : 0))
        {
            log.Warning(
                "TLS has failed for a connection from {Node}: {Cause} Others with the same reason are logged once a "
                    + "minute, and counted in {Metric}.",
                peer.HostAndPort, SettingKind.Quote(failure.Text), TransportMetrics.RejectedHandshakes);
        }
    }

    /// <summary>
    /// Reports a peer that was rejected because of its Hello. Peers cause this, so that only one a minute is logged for each
    /// reason.
    /// </summary>
    public void OnRejected(ArrivalPath path, (RejectReason Reason, string Text) rejection, TlsPolicy tls)
    {
        if (rejection.Reason == RejectReason.TlsMismatch)
        {
            OnFailedHandshake(path, tls == TlsPolicy.Required
                ? new(
                    SecureExchangeProblem.NoCertificate,
                    "the node has dialed without TLS, which this node requires. Configure TLS there.",
                    "")
                : new(
                    SecureExchangeProblem.NoAgreement,
                    "the node has dialed with TLS, but this node has no certificate. Configure TLS here.",
                    ""));
            return;
        }
        var peer = PeerAddress.Parse(path.ToString());
        counters.Count(rejection.Reason);
        events.PublishFrequent(new DialerRejected(peer, rejection.Reason, rejection.Text));
        if (_rejections.IsDue(rejection.Reason, 0))
        {
            log.Warning(
                "Rejected a connection from {Node} ({Reason}): {Detail}. Others with the same reason are logged once a minute.",
                peer.HostAndPort, rejection.Reason, SettingKind.Quote(rejection.Text));
        }
    }

    public void OnSegmentationRefused(IPEndPoint socket, SocketError error)
    {
        counters.SegmentationRefused();
        log.Info(
            "Segmentation offload is not available for socket {Socket} ({Cause}). Datagrams are sent one by one, which is "
                + "slower. "
            + "'ethtool -K DEVICE tx on' may enable it.",
            socket, error);
        events.Publish(new SegmentationRefused(socket, error));
    }

    public void OnClamped(string buffer, long requested, long granted)
    {
        var bit = buffer == "receive" ? 1 : 2;
        if ((Interlocked.Or(ref _clampReported, bit) & bit) == 0)
        {
            log.Info(
                "The system limits the socket {Buffer} buffer to {Granted} bytes; {Section}.socket-{Kind}-buffer is {Requested}. "
                + "Raise the system's limit to avoid packet loss (Linux: net.core.rmem_max and net.core.wmem_max; "
                + "macOS: kern.ipc.maxsockbuf).",
                buffer, granted, SettingKeys.Section, buffer, requested);
            events.Publish(new SocketBufferClamped(buffer, requested, granted));
        }
    }
}
