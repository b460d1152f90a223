using System.Net;
using System.Net.Sockets;
using ActorUdp.Configuration;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// Opens the UDP port and the TCP port with the same number, and accepts connections over TCP and WebSocket. Their datagrams are
/// processed like those of the listener's socket. Thread-safe.
/// </summary>
internal sealed class Ports(TransportCore core) : IDisposable
{
    // How often another port is tried if the system chooses the port, and the TCP port with the same number is taken.
    private const int PortAttempts = 20;
    private const int Backlog = 128;

    // The system may be out of file descriptors for a while.
    private static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(100);

    private readonly HostCounts _counts = new();
    private readonly CancellationTokenSource _end = new();
    private volatile TcpListener? _listener;

    /// <summary>Whether this node works without its UDP or its TCP port, because that couldn't be opened.</summary>
    public bool IsTaken { get; private set; }

    /// <summary>Opens the ports, as <see cref="TransportCore.Protocols"/> demands.</summary>
    /// <exception cref="BindException">A port can't be bound, and this node can't work without it.</exception>
    public void Open()
    {
        if (core.Remoting is not null && core.Settings.Path == PathKind.Tcp)
        {
            // Akka's own transport has the TCP port.
            core.Listener.Disable();
            return;
        }
        if (core.Protocols == PathKind.Tcp)
        {
            core.Listener.Disable();
            core.Listener.Disable((IPEndPoint)Listen().LocalEndpoint);
            return;
        }
        try
        {
            core.Listener.Open(allowsOther: core.Remoting?.HasUnknownPort == true);
        }
        catch (BindException e) when (core.Remoting is { } remoting)
        {
            remoting.OnBindFailed(e);
            core.Listener.Disable();
            IsTaken = true;
        }

        // A unix socket has no port. Nobody knows the port of a program that advertises none and lets the system choose it.
        var isChosen = core.Settings.Port == 0;
        if (core.Protocols == PathKind.Udp || core.Listener.LocalEndPoint is UnixEndPoint || (!core.Settings.Advertise && isChosen))
            return;
        for (var attempt = 1; _listener is null && !IsTaken; attempt++)
        {
            try
            {
                Listen();
            }
            catch (BindException) when (isChosen && attempt < PortAttempts)
            {
                core.Listener.OpenOther();
            }
            catch (BindException e)
            {
                TransportLog.Of(core.System).Warning(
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
            if (core.Listener.IsDisabled)
                core.Listener.Open();
            else
                Listen();
        }
        catch (BindException)
        {
            return false;
        }
        IsTaken = false;
        Start();
        return true;
    }

    /// <summary>Accepts TCP connections from now on.</summary>
    public void Start()
    {
        if (_listener?.Server is { } socket)
            _ = Task.Run(() => AcceptAsync(socket));
    }

    /// <summary>Counts a connection. If true, <see cref="ReceiveAsync"/> or <see cref="Release"/> must follow.</summary>
    /// <param name="host">The other end, as in <see cref="HostCounts"/>.</param>
    /// <returns>False if this host, or all together, have too many connections.</returns>
    public bool TryReserve(ulong host) =>
        _counts.TryAdd(host, core.Settings.MaximumInboundConnectionsPerHost, core.Settings.MaximumInboundConnections);

    /// <summary>The connection has ended before it could be used.</summary>
    public void Release(ulong host) => _counts.Remove(host);

    /// <summary>Receives the datagrams of a connection until it is closed.</summary>
    public async Task ReceiveAsync(StreamSocket connection, ulong host)
    {
        using var disposal = _end.Token.Register(connection.Dispose);
        connection.Start(new DatagramRouter(core, connection, owner: null, static _ => { }));
        await connection.Closed.ConfigureAwait(false);
        Release(host);
    }

    /// <summary>Closes the TCP port and all connections.</summary>
    public void Dispose()
    {
        _end.Cancel();
        _listener?.Dispose();
    }

    private TcpListener Listen()
    {
        var local = core.Listener.LocalEndPoint;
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
                $"Can't listen on tcp://{local}: {why}. Set actor-udp.port to a port that is free for UDP and TCP, or actor-udp.path = udp.", e);
        }
    }

    private async Task AcceptAsync(Socket listener)
    {
        while (!_end.IsCancellationRequested)
        {
            try
            {
                Accept(await Accepting.NextAsync(listener).ConfigureAwait(false));
            }
            catch (Exception e) when (e is SocketException or InvalidOperationException)
            {
                if (!_end.IsCancellationRequested)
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
            var connection = new StreamSocket(socket, core.Buffers.Pool, core.Environment.Time, settings.HandshakeTimeout, settings.IdleTimeout);
            var host = HostCounts.HostOf(connection.Remote);
            if (TryReserve(host))
                _ = ReceiveAsync(connection, host);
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
