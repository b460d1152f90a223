using System.Net;
using System.Net.Sockets;
using ActorUdp.Configuration;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>Accepts TCP connections on the port with the number of the UDP port. Thread-safe.</summary>
internal sealed class TcpAcceptor(TransportCore core, TcpListener listener) : IDisposable
{
    // How often another port is tried if the system chooses the port, and the TCP port with the same number is taken.
    private const int PortAttempts = 20;
    private const int Backlog = 128;

    // The system may be out of file descriptors for a while.
    private static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(100);

    private volatile bool _isDisposed;

    public IPEndPoint LocalEndPoint => (IPEndPoint)listener.LocalEndpoint;

    /// <summary>Opens the ports of a transport, as <see cref="PathKind"/> demands.</summary>
    /// <returns>The TCP listener, or null if this node accepts no TCP connections.</returns>
    /// <exception cref="BindException">A port can't be bound.</exception>
    public static TcpAcceptor? OpenPorts(TransportCore core)
    {
        if (core.Path == PathKind.Tcp)
        {
            core.Listener.Disable();
            var only = Open(core);
            core.Listener.Disable(only.LocalEndPoint);
            return only;
        }
        core.Listener.Open();

        // A unix socket has no port. Nobody knows the port of a program that advertises none and lets the system choose it.
        if (core.Path == PathKind.Udp || core.Listener.LocalEndPoint is UnixEndPoint || (!core.Settings.Advertise && core.Settings.Port == 0))
            return null;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return Open(core);
            }
            catch (BindException) when (core.Settings.Port == 0 && attempt < PortAttempts)
            {
                core.Listener.OpenOther();
            }
            catch (BindException e)
            {
                core.System.Log.Warning("{0} Until then, this node can only be reached over UDP. It tries again each second.", e.Message);
                core.IsPortTaken = true;
                return null;
            }
        }
    }

    /// <summary>Accepts connections from now on.</summary>
    public void Start() => _ = Task.Run(AcceptAsync);

    public void Dispose()
    {
        _isDisposed = true;
        listener.Dispose();
    }

    /// <exception cref="BindException">The port can't be bound.</exception>
    public static TcpAcceptor Open(TransportCore core)
    {
        var local = core.Listener.LocalEndPoint;
        var listener = new TcpListener(local);
        try
        {
            if (local.Address.Equals(IPAddress.IPv6Any))
                listener.Server.DualMode = true;
            listener.Start(Backlog);
            return new TcpAcceptor(core, listener);
        }
        catch (SocketException e)
        {
            listener.Dispose();
            var why = e.SocketErrorCode == SocketError.AddressAlreadyInUse ? "another process has that port" : e.Message;
            throw new BindException(
                $"Can't listen on tcp://{local}: {why}. Set {core.Section}.port to a port that is free for UDP and TCP, or {core.Section}.path = udp.", e);
        }
    }

    private async Task AcceptAsync()
    {
        while (!_isDisposed)
        {
            try
            {
                Accept(await listener.AcceptSocketAsync().ConfigureAwait(false));
            }
            catch (Exception e) when (e is SocketException or InvalidOperationException)
            {
                if (!_isDisposed)
                {
                    core.Counters.NetworkError();
                    await Task.Delay(_pause).ConfigureAwait(false);
                }
            }
        }
    }

    private void Accept(Socket socket)
    {
        try
        {
            var settings = core.Settings;
            var connection = new TcpPath(socket, core.Buffers.Pool, core.Environment.Time, settings.HandshakeTimeout, settings.IdleTimeout);
            var host = HostCounts.HostOf(connection.Remote);
            if (core.Accepted.TryReserve(host))
                _ = core.Accepted.ReceiveAsync(connection, host);
            else
                connection.Dispose();
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            // The connection has ended already.
            socket.Dispose();
        }
    }
}
