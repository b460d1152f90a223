using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using Envelope = ActorUdp.Messaging.Envelope;
using SocketBuffers = ActorUdp.Sockets.SocketBuffers;
using UnixEndPoint = ActorUdp.Sockets.UnixEndPoint;
using UnixSocketFile = ActorUdp.Sockets.UnixSocketFile;

namespace ActorUdp.Specs;

/// <summary>
/// A peer without actors, driven by hand over a socket of its own. It follows the protocol, but claims what a spec wants it to
/// claim.
/// </summary>
internal sealed class HostilePeer : IDisposable
{
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(20);

    private readonly Socket _socket;
    private readonly byte[] _buffer = new byte[ushort.MaxValue];
    private readonly IPEndPoint _target;

    /// <param name="target">The node.</param>
    /// <param name="advertised">The address that it claims; empty: none.</param>
    /// <param name="uid">The incarnation that it claims; 0: one of its own.</param>
    /// <param name="local">The host that it dials from.</param>
    /// <param name="cluster">The node's cluster ID.</param>
    /// <param name="id">The ID of all its connections; 0: random ones.</param>
    /// <param name="tls">How it uses TLS; null: not at all.</param>
    public HostilePeer(
        IPEndPoint target,
        string advertised = "",
        ulong uid = 0,
        string local = "127.0.0.1",
        string cluster = "default",
        ulong id = 0,
        OutboundTls? tls = null)
    {
        _target = target;
        if (target is UnixEndPoint unix)
        {
            _socket = UnixSocketFile.Connect(unix, new SocketBuffers(1 << 16, 1 << 16, Clamped: null));
        }
        else
        {
            _socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
            _socket.Bind(new IPEndPoint(IPAddress.Parse(local), 0));
            VisitTcpPort(IPAddress.Parse(local), target);
        }
        uid = uid == 0 ? NewId() : uid;

        // A node needs the thread pool to start a receiver, and other specs can block the pool for seconds.
        var settings = new ProtocolSettings { HandshakeTimeout = _timeLimit };
        var identity = new LocalIdentity(uid, cluster, "hostile", advertised);
        Connection = new OutboundConnection(settings, identity, () => id == 0 ? NewId() : id, 1, Now, tls);
        Connection.Open(Now);
    }

    public OutboundConnection Connection { get; }

    /// <summary>Bytes that went to the node, each datagram with its IP payload only.</summary>
    public long BytesSent { get; private set; }

    public static MonotonicNanos Now => new((long)Stopwatch.GetElapsedTime(0).TotalNanoseconds);

    /// <summary>Dials until the node has accepted or rejected.</summary>
    /// <returns>Whether it has accepted.</returns>
    public bool Connect()
    {
        Run(() => Connection.State is OutboundState.Established or OutboundState.BackingOff);
        return Connection.State == OutboundState.Established;
    }

    /// <summary>Sends and receives until a condition holds.</summary>
    public void Run(Func<bool> until)
    {
        var started = Stopwatch.GetTimestamp();
        while (!until())
        {
            Assert.True(Stopwatch.GetElapsedTime(started) < _timeLimit, "The condition did not come true.");
            Connection.OnTimeout(Now);
            Transmit(SendNow);
            Receive();
        }
    }

    /// <summary>Queues a message to a named recipient.</summary>
    /// <param name="recipient">The recipient's name.</param>
    /// <param name="payload">The payload.</param>
    /// <param name="replyTo">The name that gets the replies, or null.</param>
    public void Send(string recipient, byte[] payload, string? replyTo = null)
    {
        var envelope = new byte[Envelope.MaximumLength];
        var length = Envelope.Write(envelope, 0, Envelope.Heading(recipient, replyTo));
        var message = new OutboundMessage { Lane = LaneIds.FirstOrdinary, Head = envelope.AsSpan(0, length), Body = payload };
        Assert.Equal(SendResult.Accepted, Connection.Send(message, out _));
    }

    /// <summary>Sends a datagram to the node.</summary>
    public void SendNow(byte[] datagram) => _socket.SendTo(datagram, _target);

    /// <summary>Takes a datagram, if one comes within a few milliseconds.</summary>
    public void Receive()
    {
        if (_socket.Poll(TimeSpan.FromMilliseconds(5), SelectMode.SelectRead))
            Connection.OnDatagram(new(_buffer.AsSpan(0, _socket.Receive(_buffer)), Now));
    }

    /// <summary>Hands out what would be sent now, to be sent by other ways.</summary>
    public void Transmit(Action<byte[]> send)
    {
        int length;
        while ((length = Connection.PollTransmit(_buffer, Now)) > 0)
        {
            BytesSent += length;
            send(_buffer[..length]);
        }
    }

    public void Dispose()
    {
        var file = _socket.LocalEndPoint as UnixEndPoint;
        _socket.Dispose();
        if (file is not null)
            UnixSocketFile.Remove(file);
    }

    // An Akka node only answers after that.
    private static void VisitTcpPort(IPAddress local, IPEndPoint target)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(local, 0));
            socket.Connect(target);
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionRefused)
        {
            // The node has no TCP port.
        }
    }

    private static ulong NewId() => (ulong)Random.Shared.NextInt64(1, long.MaxValue);
}
