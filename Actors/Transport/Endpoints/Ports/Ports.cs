using System.Net;
using System.Net.Sockets;
using ActorUdp.Configuration;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>Opens the UDP port, and the TCP port with the same number. Thread-safe.</summary>
internal sealed class Ports(NodeServices services, ListenerSocket udp) : IDisposable
{
    // How often another port is tried if the system chooses the port, and the TCP port with the same number is taken.
    private const int PortAttempts = 20;
    private const int Backlog = 128;

    private volatile TcpListener? _listener;

    /// <summary>The socket of the TCP port; null if that isn't open.</summary>
    public Socket? Tcp => _listener?.Server;

    /// <summary>Whether this node works without its UDP or its TCP port, because that couldn't be opened.</summary>
    public bool IsTaken { get; private set; }

    /// <summary>Opens the ports, as <see cref="NodeServices.ChannelPaths"/> demands.</summary>
    /// <exception cref="BindException">A port can't be bound, and this node can't work without it.</exception>
    public void Open()
    {
        if (services.Remoting is not null && services.Settings.Path == PathKind.Tcp)
        {
            // Akka's own transport has the TCP port.
            udp.Disable();
            return;
        }
        if (services.ChannelPaths == PathKind.Tcp)
        {
            udp.Disable();
            udp.Disable((IPEndPoint)Listen().LocalEndpoint);
            return;
        }
        try
        {
            udp.Open(allowsOther: services.Remoting?.HasUnknownPort == true);
        }
        catch (BindException e) when (services.Remoting is { } remoting)
        {
            remoting.OnBindFailed(e);
            udp.Disable();
            IsTaken = true;
        }

        // A unix socket has no port. Nobody knows the port of a program that advertises none and lets the system choose it.
        var isChosen = services.Settings.Port == 0;
        if (services.ChannelPaths == PathKind.Udp || udp.LocalEndPoint is UnixEndPoint
            || (!services.Settings.Advertise && isChosen))
        {
            return;
        }
        for (var attempt = 1; _listener is null && !IsTaken; attempt++)
        {
            try
            {
                Listen();
            }
            catch (BindException) when (isChosen && attempt < PortAttempts)
            {
                udp.OpenOther();
            }
            catch (BindException e)
            {
                TransportLog.Of(services.System).Warning(
                    "{Problem} Until then, this node can only be reached over UDP. It tries again each second.", e.Message);
                IsTaken = true;
            }
        }
    }

    /// <summary>Opens the port that was taken. Returns false if it still is.</summary>
    public bool TryOpenTaken()
    {
        try
        {
            if (udp.IsDisabled)
                udp.Open();
            else
                Listen();
        }
        catch (BindException)
        {
            return false;
        }
        IsTaken = false;
        return true;
    }

    /// <summary>Closes both ports.</summary>
    public void Dispose()
    {
        udp.Dispose();
        _listener?.Dispose();
    }

    private TcpListener Listen()
    {
        var local = udp.LocalEndPoint;
        var listener = new TcpListener(local);
        try
        {
            if (local.Address.Equals(IPAddress.IPv6Any))
                listener.Server.DualMode = true;
            listener.Start(Backlog);
            return _listener = listener;
        }
        catch (SocketException e)
        {
            listener.Dispose();
            var why = e.SocketErrorCode == SocketError.AddressAlreadyInUse ? "another process has that port" : e.Message;
            throw new BindException(
                $"Can't listen on tcp://{local}: {why}. Set actor-udp.port to a port that is free for UDP and TCP, "
                    + "or actor-udp.path = udp.",
                e);
        }
    }
}
