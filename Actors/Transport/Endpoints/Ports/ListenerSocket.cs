using System.Net;
using System.Net.Sockets;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// The listener's socket. Links keep this object, while the listener actor replaces the socket behind it after a failure.
/// </summary>
/// <param name="services">Those of this node.</param>
/// <param name="buffers">The sizes and the memory for the socket.</param>
internal sealed class ListenerSocket(NodeServices services, SocketBuffers buffers) : IDatagramSocket
{
    // Linux grants twice the size that it is asked for, because it also counts its own data. Used under its own lock.
    private readonly SocketBudget _budget = new(2 * Math.Min(services.Protocol.GrantedReceiveBuffer, int.MaxValue));
    private volatile IDatagramSocket? _current;
    private IPEndPoint? _bound;

    /// <summary>The local address. The port never changes after the first bind.</summary>
    public IPEndPoint LocalEndPoint => _bound ?? throw new InvalidOperationException("The listener is not bound.");

    /// <summary>The local address for messages.</summary>
    public string Name => NameOf(LocalEndPoint);

    public bool IsOpen => _current is not null;

    /// <summary>
    /// The preferred kind of addresses for host names: that of Akka's TCP transport, which has the same names. IPv4 by default.
    /// </summary>
    public AddressFamily NameFamily => services.Settings.PrefersIPv6
        ?? services.System.Settings.Config.GetBoolean("akka.remote.dot-netty.tcp.dns-use-ipv6")
        ? AddressFamily.InterNetworkV6
        : AddressFamily.InterNetwork;

    /// <inheritdoc cref="IDatagramSocket.Problem"/>
    public string? Problem => _current?.Problem;

    /// <summary>Why the socket couldn't be bound the last time that this failed; null: it never has.</summary>
    public BindException? Failure { get; private set; }

    /// <summary>Whether this node works without UDP.</summary>
    public bool IsDisabled { get; private set; }

    /// <summary>Binds the socket: first to the configured address, later to the same address and port again.</summary>
    /// <param name="allowsOther">Whether the system may choose another port if that one can't be bound.</param>
    /// <exception cref="BindException">
    /// The address can't be bound. The message names the address, the cause and the settings.
    /// </exception>
    public void Open(bool allowsOther = false)
    {
        var local = _bound ?? Configured();
        try
        {
            _current = services.Environment.Network.Bind(local, buffers with { Overflowed = OnOverflowed }, Datagram.MaximumSize);
        }
        catch (SocketException) when (allowsOther)
        {
            _bound = new(local.Address, 0);
            Open();
        }
        catch (SocketException e)
        {
            var why = e.SocketErrorCode == SocketError.AddressAlreadyInUse && local is not UnixEndPoint
                ? "another process has that port"
                : e.Message;
            var remedy = local is UnixEndPoint && OperatingSystem.IsLinux()
                ? $"Set actor-udp.hostname to unix: and the path of a new file, in a folder that this process may write to."
                : $"Set actor-udp.hostname to an address of this machine and actor-udp.port to a free port.";
            throw Failure = new BindException($"Can't listen on {NameOf(local)}: {why}. {remedy}", e);
        }
        _bound = _current!.LocalEndPoint;
        IsDisabled = false;
    }

    /// <summary>Binds another port that the system chooses.</summary>
    /// <exception cref="BindException">As for <see cref="Open"/>.</exception>
    public void OpenOther()
    {
        Close();
        _bound = null;
        Open();
    }

    /// <summary>Works without a socket until <see cref="Open"/> succeeds.</summary>
    /// <param name="known">The address that peers know; null: the configured one.</param>
    public void Disable(IPEndPoint? known = null)
    {
        _bound = known ?? Configured();
        IsDisabled = true;
    }

    /// <summary>A peer's address as this socket needs it. A dual-mode socket sends to IPv4 peers in IPv6 form.</summary>
    public SocketAddress AddressOf(IPEndPoint peer) =>
        LocalEndPoint.AddressFamily == AddressFamily.InterNetworkV6 && peer.AddressFamily == AddressFamily.InterNetwork
            ? new IPEndPoint(peer.Address.MapToIPv6(), peer.Port).Serialize()
            : peer.Serialize();

    /// <summary>A connection's share of the receive buffer. Any thread.</summary>
    /// <returns>Null if the socket doesn't know its overflows.</returns>
    public Budget? ShareOf(ref SocketBudget.Usage usage, bool isTransferring, MonotonicNanos now)
    {
        if (_current?.CountsOverflows != true)
            return null;
        lock (_budget)
            return _budget.ShareOf(ref usage, isTransferring, now.Value);
    }

    public void Start(IDatagramHandler handler) => _current?.Start(handler);

    public SocketError SendTo(ReadOnlySpan<byte> datagram, SocketAddress to) =>
        _current?.SendTo(datagram, to) ?? SocketError.OperationAborted;

    public bool SendsBatches => _current?.SendsBatches == true;

    public SocketError SendBatch(Span<byte> batch, DatagramParts parts, int segment, SocketAddress to, out int sent)
    {
        sent = 0;
        return _current?.SendBatch(batch, parts, segment, to, out sent) ?? SocketError.OperationAborted;
    }

    /// <summary>Closes the socket. Sending fails until the next <see cref="Open"/>.</summary>
    public void Close()
    {
        var socket = _current;
        _current = null;
        socket?.Dispose();
    }

    public void Dispose() => Close();

    private static string NameOf(IPEndPoint local) => local is UnixEndPoint ? local.ToString() : $"udp://{local}";

    private void OnOverflowed(long datagrams)
    {
        buffers.Overflowed?.Invoke(datagrams);
        lock (_budget)
            _budget.OnOverflow(services.Clock.Now.Value);
    }

    private IPEndPoint Configured()
    {
        if (services.Remoting?.IsConfined == true)
            return new(IPAddress.Loopback, services.Settings.Port);
        var host = services.Settings.Hostname;
        if (UnixEndPoint.IsUnix(host))
            return new UnixEndPoint(host[UnixEndPoint.Prefix.Length..]);
        try
        {
            var address = IPAddress.TryParse(host, out var literal)
                ? literal
                : HostNames.Prefer(services.Environment.Network.Resolve(host).GetAwaiter().GetResult(), NameFamily);
            return new IPEndPoint(address, services.Settings.Port);
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            throw new BindException(
                $"Can't listen on '{host}': the name does not resolve. "
                + $"Set actor-udp.hostname to an IP address or host name of this machine.",
                e);
        }
    }
}
