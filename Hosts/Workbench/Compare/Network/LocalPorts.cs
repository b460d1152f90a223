using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Compare.Network;

/// <summary>Binds ports of this machine, and explains why that fails.</summary>
internal static class LocalPorts
{
    /// <exception cref="CommandException">The address or the port can't be used.</exception>
    public static Socket Bind(IPEndPoint local, ProtocolType protocol)
    {
        Socket? socket = null;
        try
        {
            // Linux would also bind the broadcast address of a subnet.
            if (!IPAddress.IsLoopback(local.Address) && !Addresses().Contains(local.Address))
                throw new SocketException((int)SocketError.AddressNotAvailable);
            var type = protocol == ProtocolType.Tcp ? SocketType.Stream : SocketType.Dgram;
            socket = new Socket(local.AddressFamily, type, protocol);
            socket.Bind(local);
            if (protocol == ProtocolType.Tcp)
                socket.Listen();
            return socket;
        }
        catch (SocketException e)
        {
            socket?.Dispose();
            var port = $"{(protocol == ProtocolType.Tcp ? "TCP" : "UDP")} port {local.Port} of {local.Address}";
            const string Advice = "give --listen and --peer another port; compare uses that port and the next two";
            throw new CommandException(e.SocketErrorCode switch
            {
                SocketError.AddressNotAvailable or SocketError.AddressFamilyNotSupported =>
                    $"{local.Address} isn't an address of this machine; it has {string.Join(", ", Addresses())}",
                SocketError.AddressAlreadyInUse => $"{port} is in use; stop the program that has it, or {Advice}",
                _ => $"{port} can't be opened: {e.Message}; {Advice}",
            });
        }
    }

    private static IEnumerable<IPAddress> Addresses() => NetworkInterface.GetAllNetworkInterfaces()
        .SelectMany(adapter => adapter.GetIPProperties().UnicastAddresses)
        .Select(unicast => unicast.Address)
        .Where(address => !address.IsIPv6LinkLocal);
}
