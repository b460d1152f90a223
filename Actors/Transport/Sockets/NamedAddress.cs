using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;

namespace ActorUdp.Sockets;

/// <summary>
/// The address of a peer whose IP address isn't known, because something else carries its datagrams. It looks like an IPv6
/// address of the range fd00::/8, so that cookies and limits per host work as for other addresses. Immutable.
/// </summary>
internal class NamedAddress : SocketAddress
{
    private const byte UniqueLocal = 0xFD;

    /// <param name="host">The name of its host.</param>
    /// <param name="peer">The name of the peer, different from that of others on the same host.</param>
    /// <param name="port">A port.</param>
    public NamedAddress(string host, string peer, int port)
        : base(AddressFamily.InterNetworkV6)
    {
        var address = SHA256.HashData(Encoding.UTF8.GetBytes(host))[..16];
        SHA256.HashData(Encoding.UTF8.GetBytes(peer)).AsSpan(0, 8).CopyTo(address.AsSpan(8));
        address[0] = UniqueLocal;
        new IPEndPoint(new IPAddress(address), port).Serialize().Buffer.CopyTo(Buffer);
    }

    /// <summary>The address for messages, as <see cref="PeerAddress.HostAndPort"/>; null: the IPv6 address.</summary>
    public virtual string? Name => null;
}

/// <summary>The address of a gateway that this node has opened a WebSocket to. There may be proxies in between.</summary>
internal sealed class GatewayAddress(PeerAddress gateway) : NamedAddress(gateway.Host, gateway.HostAndPort, gateway.Port)
{
    /// <summary>The address that was dialed.</summary>
    public PeerAddress Gateway => gateway;

    /// <inheritdoc/>
    public override string Name => gateway.HostAndPort;
}

/// <summary>The address of a peer whose datagrams travel as messages between actors.</summary>
internal sealed class ActorAddress(IActorRef actor)
    : NamedAddress(actor.Path.Address.Host ?? "", actor.Path.Address.ToString(), actor.Path.Address.Port ?? 0)
{
    /// <summary>The actor that receives the datagrams.</summary>
    public IActorRef Actor => actor;

    /// <inheritdoc/>
    public override string? Name
    {
        get
        {
            var node = actor.Path.Address;
            var host = node.Host?.Trim('[', ']') ?? "";
            host = host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host;
            return PeerAddress.TryParse($"{host}:{node.Port}", out var address) ? address.HostAndPort : null;
        }
    }
}
