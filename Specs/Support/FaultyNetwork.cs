using System.Net;
using System.Net.Sockets;
using ActorUdp.Protocol.Wire;
using ActorUdp.Sockets;

namespace ActorUdp.Specs;

/// <summary>
/// The system's sockets, with faults of the system itself. Faults between sockets are those of a <c>UdpRelay</c>.
/// </summary>
internal sealed class FaultyNetwork : IDatagramNetwork
{
    /// <summary>Called before a socket is bound, with its address.</summary>
    public Action<IPEndPoint> Binding { get; set; } = _ => { };

    /// <summary>Returns the buffers that the system is asked for, given those that are configured.</summary>
    public Func<SocketBuffers, SocketBuffers> Buffers { get; init; } = buffers => buffers;

    /// <summary>Returns what is used instead of a socket of the system.</summary>
    public Func<IDatagramSocket, IDatagramSocket> Socket { get; init; } = socket => socket;

    /// <summary>Returns the addresses of a host name; by default the system does.</summary>
    public Func<string, Task<IPAddress[]>> Names { get; set; } = SystemNetwork.Instance.Resolve;

    /// <summary>Whether another program listens on a TCP port; by default none does.</summary>
    public Func<int, bool> Listeners { get; init; } = _ => false;

    /// <summary>The clock of the nodes in this network.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    public IDatagramSocket Bind(IPEndPoint local, SocketBuffers buffers, int maximumDatagram)
    {
        Binding(local);
        return Socket(SystemNetwork.Instance.Bind(local, Buffers(buffers), maximumDatagram));
    }

    public IDatagramSocket Connect(IPEndPoint remote, SocketBuffers buffers, int maximumDatagram) =>
        Socket(SystemNetwork.Instance.Connect(remote, Buffers(buffers), maximumDatagram));

    public Task<IPAddress[]> Resolve(string host) => Names(host);

    public bool HasTcpListener(int port) => Listeners(port);
}

/// <summary>A socket of the system. Specs override how it sends.</summary>
internal abstract class FaultySocket(IDatagramSocket inner) : IDatagramSocket
{
    public IPEndPoint LocalEndPoint => inner.LocalEndPoint;

    public virtual void Start(IDatagramHandler handler) => inner.Start(handler);

    public SocketError SendTo(ReadOnlySpan<byte> datagram, SocketAddress to) => SendBatch(datagram, datagram.Length, to, out _);

    public virtual SocketError SendBatch(ReadOnlySpan<byte> batch, int segment, SocketAddress to, out int sent) =>
        inner.SendBatch(batch, segment, to, out sent);

    public virtual SocketError SendBatch(Span<byte> batch, DatagramParts parts, int segment, SocketAddress to, out int sent)
    {
        parts.CopyTo(batch);
        return SendBatch(batch, segment, to, out sent);
    }

    public void Dispose() => inner.Dispose();
}
