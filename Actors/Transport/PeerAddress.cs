using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;
using System.Text;
using ActorUdp.Sockets;

namespace ActorUdp;

/// <summary>
/// The address that a peer listens on: a host name or IP literal and a UDP port, <c>unix:</c> and the path of a unix datagram
/// socket, or the URL of a gateway for WebSockets. Immutable. The comparison ignores the case of hosts.
/// </summary>
/// <remarks>
/// A peer that advertises no address, such as a node behind NAT, has an address made from its connection ID: host <c>peer-</c>
/// and 16 hex digits, port 0. This address only works for replies, and only until the connection ends.
/// </remarks>
public sealed record PeerAddress
{
    /// <summary>The URI scheme: <c>udp</c>.</summary>
    public const string Scheme = "udp";

    private const string SchemePrefix = "udp://";
    private const string UnadvertisedPrefix = "peer-";
    private const string UnixRule =
        "unix: needs an absolute path of at most 107 bytes, without '.', '..', empty parts and control characters";

    /// <summary>Creates an address.</summary>
    /// <param name="host">A host name, an IP literal (IPv6 without brackets), or <c>unix:</c> and a path.</param>
    /// <param name="port">0 to 65535. 0 is only for listening, for peers that advertise no address, and for unix sockets.</param>
    /// <exception cref="ArgumentException">The host is empty, or the path is invalid, or it has a port.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The port is outside 0 to 65535.</exception>
    public PeerAddress(string host, int port)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(host);
        ArgumentOutOfRangeException.ThrowIfNegative(port);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(port, IPEndPoint.MaxPort);
        if (host.StartsWith(UnixEndPoint.Prefix, StringComparison.OrdinalIgnoreCase))
        {
            UnixPath = host[UnixEndPoint.Prefix.Length..];
            Host = UnixEndPoint.Prefix + UnixPath;
            if (port != 0 || !UnixEndPoint.IsPath(UnixPath))
                throw new ArgumentException($"Invalid address '{host}'; {UnixRule}, and no port.", nameof(host));
            return;
        }
        Host = host.ToLowerInvariant();
        Port = port;
    }

    private PeerAddress(Uri gateway)
    {
        WebSocketUri = gateway;
        Host = gateway.IdnHost;
        Port = gateway.Port;
    }

    /// <summary>Host name or IP literal, lower case, IPv6 without brackets; or <c>unix:</c> and a path.</summary>
    public string Host { get; }

    /// <summary>UDP port, or the TCP port of a gateway. 0 for unix sockets.</summary>
    public int Port { get; }

    /// <summary>
    /// The URL of a gateway, such as <c>wss://shop.example/cluster</c>, that ASP.NET Core serves with <c>MapActorUdpGateway</c>.
    /// Datagrams to the peer travel over a WebSocket. Null for all other addresses.
    /// </summary>
    public Uri? WebSocketUri { get; }

    /// <summary>The path of a unix datagram socket on this machine; null for UDP.</summary>
    public string? UnixPath { get; }

    /// <summary>
    /// Whether datagrams to the peer always travel over a connection that this node opens, and never over UDP. Messages of other
    /// nodes can't name such peers.
    /// </summary>
    internal bool NeedsConnection => WebSocketUri is not null;

    /// <summary>Whether messages can be sent to this address. Port 0 is only for listening.</summary>
    internal bool CanBeDialed => Port != 0 || UnixPath is not null;

    /// <summary>Whether the peer advertises no address. Replies go to the source address of its datagrams.</summary>
    public bool IsUnadvertised => Port == 0 && Host.StartsWith(UnadvertisedPrefix, StringComparison.Ordinal);

    /// <summary>The connection ID in the address of a peer that advertises none; 0 in all others.</summary>
    internal ulong ConnectionId =>
        IsUnadvertised
        && ulong.TryParse(
            Host.AsSpan(UnadvertisedPrefix.Length), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id)
            ? id
            : 0;

    /// <summary>
    /// <c>host:port</c>, with IPv6 hosts in brackets, <c>unix:/path</c>, or the URL of a gateway. This form is used on the wire
    /// and in configurations.
    /// </summary>
    public string HostAndPort => WebSocketUri is not null ? WebSocketUri.AbsoluteUri
        : UnixPath is not null ? Host
        : Host.Contains(':', StringComparison.Ordinal) ? string.Create(CultureInfo.InvariantCulture, $"[{Host}]:{Port}")
        : string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");

    /// <summary>
    /// Parses <c>host:port</c> or <c>[ipv6]:port</c>, optionally with the prefix <c>udp://</c>, <c>unix:/path</c>, or the URL of
    /// a gateway: <c>wss://host/path</c>, or <c>ws://host/path</c> without TLS.
    /// </summary>
    /// <exception cref="FormatException">The text has another format. The message shows the accepted ones.</exception>
    public static PeerAddress Parse(string text) => TryParse(text, out var address)
        ? address
        : throw new FormatException(
            $"Invalid address '{text}'; use host:port, [ipv6]:port or udp://host:port, with a port from 0 to 65535, "
                + $"wss://host/path, or {UnixRule}.");

    /// <summary>Like <see cref="Parse"/>, but returns false instead of throwing.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, [NotNullWhen(true)] out PeerAddress? address)
    {
        address = null;
        var rest = (text ?? "").AsSpan().Trim();
        if (rest.StartsWith(UnixEndPoint.Prefix, StringComparison.OrdinalIgnoreCase))
        {
            var path = rest[UnixEndPoint.Prefix.Length..].ToString();
            address = UnixEndPoint.IsPath(path) ? new PeerAddress(UnixEndPoint.Prefix + path, 0) : null;
            return address is not null;
        }
        if (rest.StartsWith("ws://", StringComparison.OrdinalIgnoreCase)
            || rest.StartsWith("wss://", StringComparison.OrdinalIgnoreCase))
        {
            // The text of a URI doesn't contain the zone of a link-local address, so that none is allowed.
            if (Ascii.IsValid(rest)
                && Uri.TryCreate(rest.ToString(), UriKind.Absolute, out var url)
                && url is { Host.Length: > 0, Port: > 0, UserInfo.Length: 0, Fragment.Length: 0 }
                && url.IsWellFormedOriginalString()
                && !url.IdnHost.Contains('%', StringComparison.Ordinal))
            {
                address = new PeerAddress(url);
            }
            return address is not null;
        }
        if (rest.StartsWith(SchemePrefix, StringComparison.OrdinalIgnoreCase))
            rest = rest[SchemePrefix.Length..].TrimEnd('/');
        var colon = rest.LastIndexOf(':');
        if (colon <= 0
            || !int.TryParse(rest[(colon + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            || port > IPEndPoint.MaxPort)
        {
            return false;
        }
        var host = rest[..colon];
        var bracketed = host.Length > 2 && host[0] == '[' && host[^1] == ']';
        if (bracketed)
        {
            host = host[1..^1];
            if (!IPAddress.TryParse(host, out var v6) || v6.AddressFamily != System.Net.Sockets.AddressFamily.InterNetworkV6)
                return false;
        }
        else if (host.Contains(':') || host.IndexOfAny("/\\@[]") >= 0 || HasBlankOrControl(host))
        {
            return false;
        }
        address = new PeerAddress(host.ToString(), port);
        return true;
    }

    /// <summary>
    /// Parses an address that another node sent. It has one spelling for each IP address: 127.0.0.01 becomes 127.0.0.1.
    /// Otherwise, a host could name the same peer many times. It isn't a URL, because others must not make this node send HTTP
    /// requests.
    /// </summary>
    internal static bool TryParseReceived(string text, [NotNullWhen(true)] out PeerAddress? address)
    {
        if (TryParse(text, out address) && address.NeedsConnection)
            address = null;
        else if (address is not null && IPAddress.TryParse(address.Host, out var literal))
            address = new PeerAddress(literal.ToString(), address.Port);
        return address is not null;
    }

    /// <summary>Whether this is a result of <see cref="TryParseReceived"/>, perhaps in another spelling.</summary>
    internal bool IsSameAs(PeerAddress received) =>
        this == received || (TryParseReceived(HostAndPort, out var own) && own == received);

    /// <summary><c>udp://host:port</c>, <c>unix:/path</c>, or the URL of a gateway.</summary>
    public override string ToString() => UnixPath is null && WebSocketUri is null ? SchemePrefix + HostAndPort : HostAndPort;

    private static bool HasBlankOrControl(ReadOnlySpan<char> host)
    {
        foreach (var c in host)
        {
            if (char.IsWhiteSpace(c) || char.IsControl(c))
                return true;
        }
        return false;
    }

    /// <summary>The address of a peer that advertises none.</summary>
    internal static PeerAddress Unadvertised(ulong connectionId) =>
        new(string.Create(CultureInfo.InvariantCulture, $"{UnadvertisedPrefix}{connectionId:x16}"), 0);
}
