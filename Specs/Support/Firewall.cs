using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Endpoints;
using ActorUdp.Sockets;
using Akka.Serialization;

namespace ActorUdp.Specs;

/// <summary>
/// Drops the datagrams that a node sends, as long as it is closed or limits them. Doesn't affect TCP. Thread-safe.
/// </summary>
internal sealed class Firewall
{
    private readonly Clock _clock = new();
    private readonly ConcurrentBag<Socket> _sockets = [];
    private volatile bool _isClosed;
    private readonly Lock _limiting = new();
    private Action? _beforeDatagram;
    private double _busyUntil;

    public bool IsClosed
    {
        get => _isClosed;
        set => _isClosed = value;
    }

    /// <summary>The bytes that pass in a second, in bursts of a quarter of that; 0: all.</summary>
    public int Limit { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether the sockets claim that they send batches.</summary>
    public bool HasBatches { get; init; }

    /// <summary>What each send returns while the firewall is closed.</summary>
    public SocketError Error { get; init; } = SocketError.Success;

    /// <summary>Returns the addresses of a host name for datagrams; by default the system does.</summary>
    public Func<string, Task<IPAddress[]>> Names { get; init; } = SystemNetwork.Instance.Resolve;

    /// <summary>The address from which other nodes seem to connect, and where nothing answers; null: their own.</summary>
    public IPAddress? Nat { get; init; }

    /// <summary>Whether their TCP doesn't come from the address of the <see cref="Nat"/>, as behind a proxy.</summary>
    public bool HasTcpProxy { get; init; }

    /// <summary>
    /// The TCP ports on which the node sees other programs, such as the proxy of a mesh. Real ones would affect other specs.
    /// </summary>
    public int[] ProxyPorts { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = [];

    /// <summary>Gets the datagrams that are dropped.</summary>
    public Action<ReadOnlySpan<byte>>? OnDropped { get; set; }

    /// <summary>The network of the node.</summary>
    public FaultyNetwork Network => new() { Socket = Wrap, Names = Names, Listeners = port => ProxyPorts.Contains(port) };

    /// <summary>How many UDP sockets the node has.</summary>
    public int OpenSockets => _sockets.Count(socket => !socket.IsDisposed);

    /// <summary>Opens the firewall, and calls an action before the next datagram passes.</summary>
    public void Open(Action beforeDatagram)
    {
        Volatile.Write(ref _beforeDatagram, beforeDatagram);
        IsClosed = false;
    }

    /// <summary>Sets the clock of the node's transport forward. Akka's clock doesn't change.</summary>
    public void Skip(TimeSpan time) => _clock.Skip(time);

    /// <summary>
    /// Puts the firewall in front of an actor system. Only this setup gets the system before its remoting starts.
    /// </summary>
    public SerializationSetup Setup => SerializationSetup.Create(system =>
    {
        // Akka calls it again when its settings change.
        if (TransportEnvironment.Of(system).Time != _clock)
        {
            IDatagramNetwork network = Nat is null ? Network : new NatNetwork(Network, Nat, HasTcpProxy);
            UdpTransport.UseEnvironment(system, TransportEnvironment.System with { Network = network, Time = _clock });
        }
        return [];
    });

    private bool Exceeds(int bytes)
    {
        if (Limit is not (> 0 and var limit))
            return false;
        var now = TimeProvider.System.GetElapsedTime(0).TotalSeconds;
        lock (_limiting)
        {
            var until = Math.Max(_busyUntil, now) + ((double)bytes / limit);
            if (until > now + 0.25)
                return true;
            _busyUntil = until;
            return false;
        }
    }

    private Socket Wrap(IDatagramSocket inner)
    {
        var socket = new Socket(inner, this);
        _sockets.Add(socket);
        return socket;
    }

    private sealed class Socket(IDatagramSocket inner, Firewall firewall) : FaultySocket(inner), IDatagramSocket
    {
        public bool SendsBatches => firewall.HasBatches;

        public bool IsDisposed { get; private set; }

        public new void Dispose()
        {
            IsDisposed = true;
            base.Dispose();
        }

        public override SocketError SendBatch(ReadOnlySpan<byte> batch, int segment, SocketAddress to, out int sent)
        {
            sent = batch.Length;
            if (firewall.IsClosed)
            {
                firewall.OnDropped?.Invoke(batch);
                sent = firewall.Error == SocketError.Success ? sent : 0;
                return firewall.Error;
            }
            if (firewall.Exceeds(batch.Length))
                return SocketError.Success;
            Interlocked.Exchange(ref firewall._beforeDatagram, null)?.Invoke();
            return base.SendBatch(batch, segment, to, out sent);
        }
    }

    /// <summary>No datagram leaves loopback.</summary>
    private sealed class NatNetwork(IDatagramNetwork inner, IPAddress nat, bool hasTcpProxy) : IDatagramNetwork
    {
        public ITcpNetwork Tcp { get; } = hasTcpProxy ? inner.Tcp : new NatTcp(inner.Tcp, nat);

        public IDatagramSocket Bind(IPEndPoint local, SocketBuffers buffers, int maximumDatagram) =>
            new NatSocket(inner.Bind(local, buffers, maximumDatagram), nat);

        public IDatagramSocket Connect(IPEndPoint remote, SocketBuffers buffers, int maximumDatagram) => new Socket(
            inner.Connect(new IPEndPoint(IPAddress.Loopback, remote.Port), buffers, maximumDatagram),
            new Firewall { IsClosed = remote.Address.Equals(nat) });

        public Task<IPAddress[]> Resolve(string host) => inner.Resolve(host);
    }

    private sealed class NatTcp(ITcpNetwork inner, IPAddress nat) : ITcpNetwork
    {
        public Task<IPAddress[]> Resolve(string host) => inner.Resolve(host);

        public async Task<ITcpConnection> ConnectAsync(
            IPAddress[] addresses, int port, IPAddress? source, CancellationToken cancellationToken)
        {
            if (addresses.Contains(nat))
                await Task.Delay(Timeout.Infinite, cancellationToken);
            return await inner.ConnectAsync(addresses, port, source, cancellationToken);
        }

        public ITcpListener Listen(IPEndPoint local, int backlog, Action<System.Net.Sockets.Socket> configure) =>
            new NatListener(inner.Listen(local, backlog, configure), nat);
    }

    private sealed class NatListener(ITcpListener inner, IPAddress nat) : ITcpListener
    {
        public int Port => inner.Port;

        public async Task<ITcpConnection> AcceptAsync() => new NatConnection(await inner.AcceptAsync(), nat);

        public void Dispose() => inner.Dispose();
    }

    private sealed class NatConnection(ITcpConnection inner, IPAddress nat) : ITcpConnection
    {
        public Stream Stream => inner.Stream;

        public IPEndPoint Remote => new(nat, inner.Remote.Port);

        public bool IsSilent => inner.IsSilent;

        public void Configure(Action<System.Net.Sockets.Socket> configure) => inner.Configure(configure);

        public void EndSending() => inner.EndSending();

        public void Dispose() => inner.Dispose();
    }

    private sealed class NatSocket(IDatagramSocket inner, IPAddress nat) : FaultySocket(inner), IDatagramHandler
    {
        private IDatagramHandler _handler = null!;

        public override void Start(IDatagramHandler handler)
        {
            _handler = handler;
            base.Start(this);
        }

        public override SocketError SendBatch(ReadOnlySpan<byte> batch, int segment, SocketAddress to, out int sent) =>
            base.SendBatch(batch, segment, With(IPAddress.Loopback, to), out sent);

        public void OnDatagram(ReadOnlySpan<byte> datagram, SocketAddress source, ReceiveBuffer? memory) =>
            _handler.OnDatagram(datagram, With(nat, source), memory);

        public void OnBatchEnd() => _handler.OnBatchEnd();

        public void OnNetworkError(SocketError error) => _handler.OnNetworkError(error);

        public void OnStopped(Exception cause) => _handler.OnStopped(cause);

        private static SocketAddress With(IPAddress host, SocketAddress address) =>
            new IPEndPoint(host, ArrivalPath.EndPointOf(address).Port).Serialize();
    }

    private sealed class Clock : TimeProvider
    {
        private long _skipped;

        public void Skip(TimeSpan time) => Interlocked.Add(ref _skipped, (long)(time.TotalSeconds * TimestampFrequency));

        public override long GetTimestamp() => base.GetTimestamp() + Volatile.Read(ref _skipped);
    }
}
