using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Sockets;

/// <summary>
/// The path of a received datagram, for replies: the receiving socket and the source address. If the socket is bound to all
/// addresses, the path also contains the local address that received the datagram. Immutable.
/// </summary>
internal sealed class ArrivalPath(IDatagramSocket socket, SocketAddress source) : IEquatable<ArrivalPath>
{
    public IDatagramSocket Socket { get; } = socket;

    public SocketAddress Source { get; } = source;

    /// <summary>
    /// Whether the datagrams travel over TCP, in a connection of the transport, a WebSocket, or a connection of Akka's remoting.
    /// </summary>
    public bool IsTcp => Socket is TcpDatagramSocket || Source is ActorAddress;

    /// <summary>The IP address of the source. Null if the path has none that was validated.</summary>
    public IPAddress? Host => Source is NamedAddress || Source.Family == AddressFamily.Unix ? null : EndPointOf(Source).Address;

    /// <summary>
    /// The gateway if this node has opened a WebSocket to one, and the datagrams come from there. Otherwise null.
    /// </summary>
    public PeerAddress? Gateway => (Source as GatewayAddress)?.Gateway;

    /// <summary>Whether the socket, the source address and the local address are the same.</summary>
    public bool Matches(IDatagramSocket socket, SocketAddress source) =>
        ReferenceEquals(socket, Socket) && IsSame(Source, source) && PathAddress.LocalOf(Source) == PathAddress.LocalOf(source);

    public bool Equals(ArrivalPath? other) => other is not null && Matches(other.Socket, other.Source);

    public override bool Equals(object? obj) => Equals(obj as ArrivalPath);

    public override int GetHashCode() => Source.GetHashCode();

    /// <summary>The source address.</summary>
    public override string ToString() => (Source as NamedAddress)?.Name ?? EndPointOf(Source).ToString();

    /// <summary>The address of a socket of this machine or another one.</summary>
    public static IPEndPoint EndPointOf(SocketAddress source) =>
        source.Family == AddressFamily.Unix
            ? UnixEndPoint.Of(source)
            : (IPEndPoint)new IPEndPoint(IPAddress.Any, 0).Create(source);

    /// <summary>
    /// Whether two addresses are the same. <see cref="SocketAddress.Equals(object?)"/> also compares unused memory.
    /// </summary>
    public static bool IsSame(SocketAddress a, SocketAddress b) => a.Buffer.Span[..a.Size].SequenceEqual(b.Buffer.Span[..b.Size]);

    /// <summary>Creates a path with a copy of the address, because the receive loop reuses the original.</summary>
    public static ArrivalPath Copy(IDatagramSocket socket, SocketAddress source)
    {
        if (source is NamedAddress)
            return new ArrivalPath(socket, source);
        var copy = source is PathAddress path
            ? new PathAddress(source.Family, source.Size) { Local = path.Local }
            : new SocketAddress(source.Family, source.Size);
        source.Buffer.Span[..source.Size].CopyTo(copy.Buffer.Span);
        copy.Size = source.Size;
        return new ArrivalPath(socket, copy);
    }
}
