using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// Brings received datagrams to their actors. Each socket has its own router, which only the thread that receives from that
/// socket calls. The listener actor starts the one for the node's port.
/// </summary>
/// <remarks>
/// A datagram of a connection goes to the queue of its link. That queue is limited, and what exceeds it is dropped and counted.
/// After each batch, the router wakes the links that got some: each tells its actor one <see cref="Wake"/>, unless one is on its
/// way. The actor then takes the datagrams in its method <c>Work</c>: <see cref="PeerReceiver"/> takes messages, and
/// <see cref="PeerSender"/> acknowledgements. A connection gets its link and its actor when the listener actor has accepted its
/// dialer.
/// </remarks>
/// <param name="services">Those of this node.</param>
/// <param name="connections">Has the links by the connection IDs in datagrams.</param>
/// <param name="handshakes">Gets the datagrams that belong to no connection.</param>
/// <param name="probes">The probes that wait for the UID in their answer, by connection ID.</param>
/// <param name="socket">The socket, for replies.</param>
/// <param name="owner">Is told about errors of the socket; null: nobody is.</param>
internal sealed class DatagramRouter(
    NodeServices services, ConnectionTable<EndpointLink, InboundLink> connections, Handshakes handshakes,
    ConcurrentDictionary<ulong, TaskCompletionSource<ulong>> probes, IDatagramSocket socket, SocketOwner? owner)
    : IDatagramHandler
{
    // The links that have got datagrams in this batch.
    private readonly List<EndpointLink> _touched = [];
    private BatchLimits _limits;

    public void OnDatagram(ReadOnlySpan<byte> datagram, SocketAddress source, ReceiveBuffer? memory)
    {
        if (services.Mesh.Forbids(socket))
            return;
        services.Counters.Received(datagram.Length);
        if (source.Family == AddressFamily.Unix && !UnixEndPoint.IsAnswerable(source))
        {
            services.Counters.NetworkError();
            return;
        }

        // 1. Read the header, which has the connection ID.
        var verdict = PacketHeader.Read(datagram, out var header);
        if (verdict == Verdict.Ok)
        {
            // 2. Find the link. A TLS handshake has none yet, so the listener actor gets its datagrams.
            var link = connections.Find(header) ?? (header.Type == PacketType.Handshake ? handshakes.Link : null);

            // 3. Queue the datagram there. Answer it at once if it has no link, as a Hello does.
            if (link is not null)
                Enqueue(link, datagram, source, memory);
            else if (header.Type == PacketType.Retry && probes.TryGetValue(header.ConnectionId, out var probe))
                verdict = OnProbeAnswered(datagram, probe);
            else
                verdict = Answer(datagram, header, source, ref _limits);
        }
        if (verdict != Verdict.Ok)
            services.Counters.Count(verdict);
    }

    public void OnBatchEnd()
    {
        // 4. Wake each actor once for all its datagrams.
        foreach (var link in _touched)
            link.Wake();
        _touched.Clear();
        _limits = default;
    }

    public void OnNetworkError(SocketError error)
    {
        services.Counters.NetworkError();
        owner?.OnError?.Invoke(error);
    }

    public void OnStopped(Exception cause) => owner?.OnStopped?.Invoke(cause);

    private static Verdict OnProbeAnswered(ReadOnlySpan<byte> datagram, TaskCompletionSource<ulong> probe)
    {
        var verdict = Datagram.Open(datagram, out _, out var body);
        if (verdict != Verdict.Ok)
            return verdict;
        verdict = RetryMessage.Read(body, out var retry);
        if (verdict == Verdict.Ok)
            probe.TrySetResult(retry.Uid);
        return verdict;
    }

    // The connection processes the datagram later and counts its own verdict.
    private void Enqueue(EndpointLink link, ReadOnlySpan<byte> datagram, SocketAddress source, ReceiveBuffer? memory)
    {
        link.Enqueue(datagram, memory, socket, source);
        var isLast = _touched.Count > 0 && ReferenceEquals(_touched[^1], link);
        if (!isLast && !_touched.Contains(link))
            _touched.Add(link);
    }

    private bool IsKeptOut(ReadOnlySpan<byte> datagram, PacketHeader header, SocketAddress source, in HelloResult result)
    {
        if (!handshakes.Gate.Guards(socket))
            return false;
        var path = ArrivalPath.Copy(socket, source);
        if (handshakes.Gate.Admits(result, path))
            return false;

        // A longer one only has more padding, and its dialer repeats it.
        if (datagram.Length > 2 * Datagram.HelloMinimumSize)
            return true;
        var hello = datagram.ToArray();
        return handshakes.Gate.TryKeepOut(result.Uid, path.Host!, () =>
        {
            var limits = default(BatchLimits);
            Answer(hello, header, path.Source, ref limits);
        });
    }

    // Any thread may call it, with limits of its own.
    [SkipLocalsInit]
    private Verdict Answer(ReadOnlySpan<byte> datagram, in PacketHeader header, SocketAddress source, ref BatchLimits limits)
    {
        Span<byte> reply = stackalloc byte[Datagram.HelloMinimumSize];
        var endpoint = handshakes.Endpoint;
        var result = endpoint.Answer(datagram, header, source.Buffer.Span[..source.Size], services.Clock.Now, ref limits, reply);
        var hasEffect = result.ReplyLength > 0 || result.Dialer is not null;
        if (header.Type == PacketType.Hello && hasEffect && IsKeptOut(datagram, header, source, result))
            return result.Verdict;
        if (result.ReplyLength > 0)
        {
            if (header.Type != PacketType.Hello)
                services.Counters.ResetSent();
            if (socket.SendTo(reply[..result.ReplyLength], source) == SocketError.Success)
                services.Counters.Sent(result.ReplyLength);
        }

        // A client may claim an address that leads here. If Akka's messages are lost instead, their dead letters give this
        // reason.
        var isExpected = result.Rejection?.Reason == RejectReason.SelfConnect && services.Remoting is not null;
        if (result.Rejection is { } rejection && !isExpected)
        {
            handshakes.OnRejected(ArrivalPath.Copy(socket, source), result.Rejected!, rejection);
        }
        else if (result.Dialer is { } dialer
            && endpoint.TryAdd(dialer, HostCounts.HostOf(source), ArrivalPath.Copy(socket, source)))
        {
            handshakes.Link.Wake();
        }
        return result.Verdict;
    }
}

/// <summary>What the owner of a socket does about its errors. The receiving thread calls it.</summary>
/// <param name="OnError">The network has reported an error about an earlier datagram (ICMP).</param>
/// <param name="OnStopped">Receiving has ended because of an error.</param>
internal sealed record SocketOwner(Action<SocketError>? OnError = null, Action<Exception>? OnStopped = null);
