using System.Net;
using System.Net.Sockets;
using ActorUdp.Configuration;
using ActorUdp.Protocol;
using ActorUdp.Sockets;

namespace ActorUdp.Remote.Settings;

/// <summary>The settings of <c>akka.remote.dot-netty.tcp</c>, with the meaning that they have for DotNetty.</summary>
internal sealed class TcpSettings(Config config, IDatagramNetwork network)
{
    /// <summary>Akka's lower limit for <c>maximum-frame-size</c>.</summary>
    public const int SmallestFrameLimit = 32_000;

    public const int DefaultFrameLimit = 128_000;

    public ClassicFrames Frames { get; } = new(
        SizeOf(config, "maximum-frame-size") ?? DefaultFrameLimit,
        config.GetString("byte-order", "").Equals("big-endian", StringComparison.OrdinalIgnoreCase));

    public string Scheme => config.GetBoolean("enable-ssl") ? "ssl.tcp" : "tcp";

    /// <summary>The limit for a connection with its handshake.</summary>
    public TimeSpan Timeout { get; } = Durations.ForTimer(config.GetTimeSpan("connection-timeout", TimeSpan.FromSeconds(15)));

    private string Hostname => config.GetString("hostname", "")?.Trim() is [_, ..] name ? name : "0.0.0.0";

    /// <summary>Checks the result of <see cref="TransportSections.Resolve"/> for a node with a mode.</summary>
    /// <exception cref="ConfigurationException">A transport can't be replaced, and would be a way around TLS.</exception>
    public static void Validate(Config config, TlsMode mode)
    {
        foreach (var section in TransportSections.Names(config).Where(section => RemoteDefaults.IsTcp(config.GetConfig(section))))
        {
            var transport = config.GetConfig(section);
            if (transport.GetString("transport-class", "") is var type && !PduInternals.IsDotNetty(type))
            {
                throw new ConfigurationException(
                    $"{section}.transport-class = {type}: a secret or actor-udp.tls.mode can't protect this "
                    + "transport. Remove it from akka.remote.enabled-transports.");
            }
            AkkaTls.RequireNotWeaker(mode, transport, section);
            new TcpSettings(transport, SystemNetwork.Instance).Validate(section);
        }
        if (RemoteSettingsValidator.ProtocolsOf(config) is { } protocols)
            UdpSettings.ThrowIfAny([.. RemoteSettingsValidator.CheckSeedNodes(config, protocols)]);
    }

    /// <exception cref="ConfigurationException">DotNetty wouldn't start with these settings.</exception>
    public void Validate(string section)
    {
        var order = config.GetString("byte-order", "little-endian");
        if (!Frames.IsBigEndian && !order.Equals("little-endian", StringComparison.OrdinalIgnoreCase))
            throw new ConfigurationException($"{section}.byte-order = {order}: must be little-endian or big-endian");
        if (Frames.Maximum < SmallestFrameLimit)
        {
            throw new ConfigurationException(
                $"{section}.maximum-frame-size = {Frames.Maximum}: must be at least {SmallestFrameLimit} bytes");
        }
    }

    public static string HostOf(IPAddress address) =>
        address.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{address}]" : $"{address}";

    /// <summary>The address that other nodes dial.</summary>
    public Address AddressOf(ActorSystem system, ITcpListener listener)
    {
        var host = config.GetString("public-hostname", "") is [_, ..] name ? name : Hostname;
        var port = config.GetInt("public-port") is > 0 and var mapped ? mapped : listener.Port;
        return new(Scheme, system.Name, IPAddress.TryParse(host, out var literal) ? HostOf(literal) : host, port);
    }

    /// <exception cref="RemoteTransportException">The port can't be opened.</exception>
    public async Task<ITcpListener> ListenAsync()
    {
        var port = config.GetInt("port", 2552);
        try
        {
            var address = (await ResolveAsync(Hostname).ConfigureAwait(false))[0];
            return network.Tcp.Listen(new(address, port), config.GetInt("backlog", 4096), Prepare);
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            throw new RemoteTransportException($"Failed to bind to TCP port {port} of {Hostname}: {e.Message}", e);
        }

        void Prepare(Socket socket)
        {
            if (socket.AddressFamily == AddressFamily.InterNetworkV6)
                socket.DualMode = !config.GetBoolean("enforce-ip-family");
            Apply(socket);
        }
    }

    /// <exception cref="SocketException">No address of the peer accepts the connection.</exception>
    public async Task<ITcpConnection> ConnectAsync(PeerAddress peer, CancellationToken cancellationToken)
    {
        var addresses = Array.ConvertAll(
            await ResolveAsync(peer.Host).WaitAsync(cancellationToken).ConfigureAwait(false),
            one => one.Equals(IPAddress.Any) ? IPAddress.Loopback : one.Equals(IPAddress.IPv6Any) ? IPAddress.IPv6Loopback : one);
        var connection = await network.Tcp.ConnectAsync(addresses, peer.Port, null, cancellationToken).ConfigureAwait(false);
        try
        {
            connection.Configure(Apply);
            return connection;
        }
        catch (Exception)
        {
            connection.Dispose();
            throw;
        }
    }

    public void Apply(Socket socket)
    {
        var options = SocketOptions.Instance;
        options.TrySet(socket, SocketOption.NoDelay, config.GetBoolean("tcp-nodelay", true) ? 1 : 0);
        options.TrySet(socket, SocketOption.KeepAlive, config.GetBoolean("tcp-keepalive", true) ? 1 : 0);
        if (SizeOf(config, "receive-buffer-size") is { } receive)
            options.SetBuffer(socket, SocketOption.ReceiveBuffer, receive);
        if (SizeOf(config, "send-buffer-size") is { } send)
            options.SetBuffer(socket, SocketOption.SendBuffer, send);
    }

    private static int? SizeOf(Config config, string key) =>
        config.GetByteSize(key, null) is > 0 and var size ? (int)Math.Min(size, int.MaxValue) : null;

    /// <summary>The first address is the one that DotNetty would take.</summary>
    private async Task<IPAddress[]> ResolveAsync(string host)
    {
        if (IPAddress.TryParse(host, out var literal))
            return [literal];
        var family = config.GetBoolean("dns-use-ipv6") ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork;
        var all = await network.Tcp.Resolve(host).ConfigureAwait(false);
        return all is []
            ? throw new SocketException((int)SocketError.HostNotFound)
            : [.. all.OrderBy(one =>
                (one.AddressFamily != family, one.IsIPv6LinkLocal || one.GetAddressBytes() is [169, 254, _, _]))];
    }
}
