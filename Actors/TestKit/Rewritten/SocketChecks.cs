using System.Net;
using System.Net.Mail;
using System.Net.Sockets;
using ActorUdp.TestKit.Processes;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>
/// One of these methods precedes each call that uses the real network, and asks the <see cref="Firewall"/>. It gets the
/// call's target and port, if there are any, and the name of the called class.
/// </summary>
internal static class SocketChecks
{
    public static void BeforeLookup(object? target, int port, string type)
    {
        if (target is string name)
            Firewall.Current?.CheckLookup(name);
    }

    public static void BeforeListen(object? target, int port, string type)
    {
        if (Firewall.Current is { } firewall)
            throw firewall.RefusePort(type);
    }

    // A client may bind its socket to any free port.
    public static void BeforeBind(object? target, int port, string type)
    {
        if (port != 0 || target is IPEndPoint { Port: not 0 })
            BeforeListen(target, port, type);
    }

    public static void BeforeConnect(object? target, int port, string type)
    {
        if (Firewall.Current is not { } firewall)
            return;
        foreach (var (host, itsPort) in HostsOf(target, port))
            firewall.CheckConnection(host, itsPort);
    }

    private static IEnumerable<(string Host, int? Port)> HostsOf(object? target, int port) => target switch
    {
        null or SmtpClient { DeliveryMethod: not SmtpDeliveryMethod.Network } => [],
        string host => [(host, port)],
        IPAddress address => [($"{(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address)}", port)],
        IPAddress[] addresses => addresses.SelectMany(address => HostsOf(address, port)),
        IPEndPoint point => HostsOf(point.Address, point.Port),
        DnsEndPoint point => HostsOf(point.Host, point.Port),
        SocketAddress { Family: not AddressFamily.Unix } address => HostsOf(new IPEndPoint(0, 0).Create(address), port),
        SocketAsyncEventArgs call => HostsOf(call.RemoteEndPoint, port),
        SmtpClient mail => HostsOf(mail.Host, mail.Port),
        _ => [($"{target}", null)],
    };
}
