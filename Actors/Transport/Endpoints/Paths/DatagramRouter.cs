using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// Passes received datagrams to the link of their connection, and all others to the <see cref="Handshakes.Endpoint"/>. Each
/// socket has its own router, which only the thread that receives from that socket calls.
/// </summary>
/// <param name="core">The transport.</param>
/// <param name="socket">The socket for replies.</param>
/// <param name="owner">The link that owns this connected socket; null for the listener's socket.</param>
/// <param name="stopped">Called when receiving ends because of an error.</param>
internal sealed class DatagramRouter(TransportCore core, IDatagramSocket socket, PeerLink? owner, Action<Exception> stopped) : IDatagramHandler
{
    private readonly List<EndpointLink> _touched = [];
    private BatchLimits _limits;

    /// <summary>Completed when the network says that nobody listens at the other end of a connected socket.</summary>
    public TaskCompletionSource? Refused { get; init; }

    /// <summary>Whether the owner only keeps the socket in reserve. Its errors then say nothing about the current address.</summary>
    public bool IsSpare { get; set; }

    public void OnDatagram(ReadOnlySpan<byte> datagram, SocketAddress source, ReceiveBuffer? memory)
    {
        core.Counters.Received(datagram.Length);
        if (source.Family == AddressFamily.Unix && !UnixEndPoint.IsAnswerable(source))
        {
            core.Counters.NetworkError();
            return;
        }
        var verdict = PacketHeader.Read(datagram, out var header);
        if (verdict == Verdict.Ok)
        {
            var link = core.Connections.Find(header) ?? (header.Type == PacketType.Handshake ? core.Handshakes.Link : null);
            if (link is not null)
                Hand(link, datagram, source, memory);
            else if (header.Type == PacketType.Retry && core.Handshakes.Probes.TryGetValue(header.ConnectionId, out var probe))
                verdict = OnProbeAnswered(datagram, probe);
            else
                verdict = Answer(datagram, header, source);
        }
        if (verdict != Verdict.Ok)
            core.Counters.Count(verdict);
    }

    public void OnBatchEnd()
    {
        foreach (var link in _touched)
            link.Wake();
        _touched.Clear();
        _limits = default;
    }

    public void OnNetworkError(SocketError error)
    {
        core.Counters.NetworkError();
        if (error == SocketError.MessageSize && !IsSpare)
            owner?.Post(_ => owner.Connection.OnSizeHint());
        if (error is not (SocketError.ConnectionRefused or SocketError.ConnectionReset))
            return;
        Refused?.TrySetResult();
        if (owner is not null && !IsSpare)
        {
            owner.PortClosedAt = core.Clock.Now;
            owner.OnRefused();
        }
    }

    public void OnStopped(Exception cause) => stopped(cause);

    private static Verdict OnProbeAnswered(ReadOnlySpan<byte> datagram, TaskCompletionSource<ulong> probe)
    {
        var verdict = Datagram.Open(datagram, out _, out var body);
        if (verdict == Verdict.Ok && (verdict = RetryMessage.Read(body, out var retry)) == Verdict.Ok)
            probe.TrySetResult(retry.Uid);
        return verdict;
    }

    // The connection processes the datagram later and counts its own verdict.
    private void Hand(EndpointLink link, ReadOnlySpan<byte> datagram, SocketAddress source, ReceiveBuffer? memory)
    {
        link.Enqueue(datagram, memory, socket, source);
        if (_touched.Count == 0 || (!ReferenceEquals(_touched[^1], link) && !_touched.Contains(link)))
            _touched.Add(link);
    }

    [SkipLocalsInit]
    private Verdict Answer(ReadOnlySpan<byte> datagram, in PacketHeader header, SocketAddress source)
    {
        Span<byte> reply = stackalloc byte[Datagram.HelloMinimumSize];
        var endpoint = core.Handshakes.Endpoint;
        var result = endpoint.Answer(datagram, header, source.Buffer.Span[..source.Size], core.Clock.Now, ref _limits, reply);
        if (result.ReplyLength > 0)
        {
            if (header.Type != PacketType.Hello)
                core.Counters.ResetSent();
            if (socket.SendTo(reply[..result.ReplyLength], source) == SocketError.Success)
                core.Counters.Sent(result.ReplyLength);
        }

        // A client may claim an address that leads here. If Akka's messages are lost instead, their dead letters give this reason.
        if (result.Rejection is { } rejection && (rejection.Reason != RejectReason.SelfConnect || core.Remoting is null))
        {
            var path = ArrivalPath.Copy(socket, source);
            core.Peers.Refused.OnDialerRefused(path, result.Rejected!, rejection.Text);
            core.Reports.OnRejected(path, rejection, endpoint.Handshake.Tls);
        }
        else if (result.Dialer is { } dialer && endpoint.TryAdd(dialer, HostCounts.HostOf(source), ArrivalPath.Copy(socket, source)))
        {
            core.Handshakes.Link.Wake();
        }
        return result.Verdict;
    }
}
