using System.Net;
using System.Net.Sockets;
using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Compare.Network;

/// <summary>The value of <c>--listen</c> or <c>--peer</c>: a host, and the first of the listener's three ports.</summary>
internal sealed record CompareAddress(string Host, int Port)
{
    public const int DefaultPort = 9400;

    /// <summary>The two ports after it must exist, too.</summary>
    public const int MaximumPort = IPEndPoint.MaxPort - 2;

    /// <param name="text">A host name or an IP address, with or without a port.</param>
    /// <param name="minimumPort">0 if the system may choose the ports; otherwise 1.</param>
    /// <exception cref="FormatException">The message says what is allowed.</exception>
    public static CompareAddress Parse(string text, int minimumPort)
    {
        var withPort = text.Count(c => c == ':') > 1 && text[0] != '[' ? $"[{text}]:{DefaultPort}"
            : text.EndsWith(']') || !text.Contains(':', StringComparison.Ordinal) ? $"{text}:{DefaultPort}"
            : text;
        if (text.Contains('/', StringComparison.Ordinal)
            || !PeerAddress.TryParse(withPort, out var address)
            || !IsHost(address.Host)
            || address.Port < minimumPort
            || address.Port > MaximumPort)
        {
            throw new FormatException(
                $"write host or host:port, with a port from {minimumPort} to {MaximumPort}; "
                + $"examples: 10.0.0.7, 10.0.0.7:{DefaultPort}, [fd00::7]:{DefaultPort}");
        }
        return IPAddress.TryParse(address.Host, out var literal) && ProblemOf(Unmapped(literal)) is { } problem
            ? throw new FormatException(problem)
            : new CompareAddress(address.Host, address.Port);
    }

    /// <summary>Formats an address for a command line. Without quotes, shells read brackets as a pattern.</summary>
    public static string ForShell(IPEndPoint address) =>
        address.AddressFamily == AddressFamily.InterNetworkV6 ? $"\"{address}\"" : $"{address}";

    /// <summary>Returns the IP address and the port. For a host name, IPv4 is preferred, as in ActorUdp.</summary>
    /// <exception cref="CommandException">The name has no address that can be used.</exception>
    public async Task<IPEndPoint> ResolveAsync(CancellationToken cancelled)
    {
        IPAddress[] found;
        try
        {
            found = IPAddress.TryParse(Host, out var literal) ? [literal] : await Dns.GetHostAddressesAsync(Host, cancelled);
        }
        catch (SocketException)
        {
            found = [];
        }
        var usable = found.Select(Unmapped).Where(address => ProblemOf(address) is null)
            .OrderBy(address => address.AddressFamily != AddressFamily.InterNetwork);
        return usable.FirstOrDefault() is { } first
            ? new IPEndPoint(first, Port)
            : throw new CommandException($"the host name '{Host}' doesn't resolve; check it, or write an IP address");
    }

    // .NET would read "9400" and "10.0.7" as IP addresses.
    private static bool IsHost(string host) => IPAddress.TryParse(host, out var literal)
        ? literal.AddressFamily == AddressFamily.InterNetworkV6 || literal.ToString() == host
        : host.Any(char.IsAsciiLetter) && host.Length < 254 && Uri.CheckHostName(host) == UriHostNameType.Dns;

    private static IPAddress Unmapped(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    private static string? ProblemOf(IPAddress address) =>
        address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any)
            ? "a wildcard isn't allowed; write one address of the listening machine, such as 10.0.0.7"
        : address.IsIPv6Multicast || address.GetAddressBytes() is [>= 224, _, _, _]
            ? "multicast and broadcast aren't allowed; write one address of the listening machine, such as 10.0.0.7"
        : address.IsIPv6LinkLocal
            ? "Akka can't use link-local addresses; write another address of the listening machine, such as fd00::7"
        : null;
}
