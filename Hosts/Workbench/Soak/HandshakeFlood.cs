using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Configuration;
using ActorUdp.Protocol;
using ActorUdp.Security;
using ActorUdp.Sockets;
using Akka.Event;

namespace ActorUdp.Workbench.Soak;

/// <summary>
/// Opens more connections than a node of the soak test allows, without sending messages. Other clients must still be able to
/// connect.
/// </summary>
internal static class HandshakeFlood
{
    /// <summary>The limit of the nodes.</summary>
    public const int MaximumInboundConnections = 48;

    private const int SocketBuffer = 1 << 18;

    // Faults delay handshakes.
    private static readonly TimeSpan _limit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan _receiveTimeout = TimeSpan.FromMilliseconds(10);

    private static MonotonicNanos Now => new((long)Stopwatch.GetElapsedTime(0).TotalNanoseconds);

    /// <summary>Returns when all connections are open, or two seconds have passed.</summary>
    /// <param name="node">The node.</param>
    /// <param name="tlsFolder">The folder with a certificate that it trusts. Null: no TLS.</param>
    public static void Run(PeerAddress node, string? tlsFolder)
    {
        using var context = tlsFolder is null ? null : TransportTls.Create(
            new UdpSettings
            {
                TlsEnabled = true,
                TlsCertificatePath = tlsFolder,
                TlsSuppressValidation = true,
                TlsRefreshInterval = TimeSpan.FromDays(1),
            },
            null, NoLogger.Instance, TimeProvider.System);
        var tls = context is null ? null : new OutboundTls(() => context.Dial(node, () => { }), node.HostAndPort);
        var target = node.UnixPath is { } path ? new UnixEndPoint(path) : IPEndPoint.Parse(node.HostAndPort);
        var address = target.Serialize();
        using var socket = UdpSocket.Connect(
            target, new SocketBuffers(SocketBuffer, SocketBuffer, Clamped: null), ushort.MaxValue);
        var buffer = new byte[ushort.MaxValue];
        var started = Stopwatch.GetTimestamp();
        for (var i = 0; i <= MaximumInboundConnections; i++)
        {
            var connection = new OutboundConnection(
                new ProtocolSettings(), new LocalIdentity(NewId(), "default", "flood", ""), NewId, 1, Now, tls);
            connection.Open(Now);
            while (connection.State != OutboundState.Established)
            {
                if (Stopwatch.GetElapsedTime(started) > _limit)
                    return;
                connection.OnTimeout(Now);
                int length;
                while ((length = connection.PollTransmit(buffer, Now)) > 0)
                    socket.SendTo(buffer.AsSpan(0, length), address);
                if (socket.Socket.Poll(_receiveTimeout, SelectMode.SelectRead))
                    connection.OnDatagram(new(buffer.AsSpan(0, socket.Socket.Receive(buffer)), Now));
            }
        }
    }

    private static ulong NewId() => (ulong)Random.Shared.NextInt64(1, long.MaxValue);
}
