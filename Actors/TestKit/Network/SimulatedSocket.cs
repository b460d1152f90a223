using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Sockets;

namespace ActorUdp.TestKit.Network;

/// <summary>A socket of the simulated network. Sending is thread-safe. The handler is called from one thread at a time.</summary>
internal sealed class SimulatedSocket(Fabric fabric, HostNetwork network, IPEndPoint? remote, int receiveBuffer) : IDatagramSocket
{
    private readonly Lock _gate = new();
    private readonly Queue<(byte[] Datagram, SocketAddress Source)> _early = new();
    private IDatagramHandler? _handler;
    private int _earlyBytes;
    private volatile bool _closed;
    private volatile bool _severed;

    public IPEndPoint LocalEndPoint { get; private set; } = new(IPAddress.Any, 0);

    /// <summary>The source address of its datagrams.</summary>
    public SocketAddress Address { get; private set; } = new(AddressFamily.InterNetwork);

    /// <summary>The peer of a connected socket. Null if the socket receives datagrams from all addresses.</summary>
    public IPEndPoint? Remote => remote;

    public SimulatedHost Host => network.Host;

    public bool IsTcp => network.IsTcp;

    public bool SendsBatches { get; } = network.HasBatches;

    public string Name => $"{Host.Name}:{LocalEndPoint.Port}";

    /// <exception cref="SocketException">The port is taken.</exception>
    public void Open(int port)
    {
        LocalEndPoint = fabric.Take(Host, port, this);
        Address = LocalEndPoint.Serialize();
    }

    public void Start(IDatagramHandler handler)
    {
        lock (_gate)
        {
            _handler = handler;
            if (_early.Count == 0)
                return;
            while (_early.TryDequeue(out var early))
                handler.OnDatagram(early.Datagram, early.Source, memory: null);
            handler.OnBatchEnd();
        }
    }

    public SocketError SendTo(ReadOnlySpan<byte> datagram, SocketAddress to) => SendBatch(datagram, datagram.Length, to, out _);

    public SocketError SendBatch(ReadOnlySpan<byte> batch, int segment, SocketAddress to, out int sent)
    {
        sent = _severed ? batch.Length : 0;
        if (_severed)
            return SocketError.Success;
        if (_closed)
            return SocketError.OperationAborted;
        if (Host.IsUnplugged || (remote is null && to.Family != AddressFamily.InterNetwork))
            return SocketError.NetworkUnreachable;
        if (Host.FailsUdpSends && !IsTcp)
            return SocketError.NoBufferSpaceAvailable;
        var count = batch.IsEmpty ? 1 : (batch.Length + segment - 1) / segment;
        for (var position = 0; position < count; position++)
        {
            var datagram = batch.Slice(sent, Math.Min(segment, batch.Length - sent));
            var target = remote ?? EndPointOf(to.Buffer.Span);
            if (SendsBatches)
                fabric.Send(this, target, datagram, position, count);
            else
                fabric.Send(this, target, datagram, position: 0, batchLength: 1);
            sent += datagram.Length;
        }
        return SocketError.Success;
    }

    /// <summary>Receives a datagram. Call <see cref="EndBatch"/> after the last one of a batch.</summary>
    public void Receive(byte[] datagram, SocketAddress source)
    {
        lock (_gate)
        {
            if (_closed)
                return;
            if (_handler is not null)
            {
                _handler.OnDatagram(datagram, source, memory: null);
            }
            else if (_earlyBytes + datagram.Length <= receiveBuffer)
            {
                // There is no handler yet, so the datagram waits in the receive buffer.
                _earlyBytes += datagram.Length;
                _early.Enqueue((datagram, source));
            }
        }
    }

    public void EndBatch()
    {
        lock (_gate)
        {
            if (!_closed)
                _handler?.OnBatchEnd();
        }
    }

    /// <summary>Reports that the port of an earlier datagram was closed.</summary>
    public void Refuse()
    {
        lock (_gate)
        {
            if (!_closed)
                _handler?.OnNetworkError(SocketError.ConnectionRefused);
        }
    }

    public void Sever()
    {
        _severed = true;
        Dispose();
    }

    public void Dispose()
    {
        if (_closed)
            return;
        _closed = true;
        fabric.Release(this);
        network.Remove(this);
    }

    // sockaddr_in: family, port and address in network order.
    private static IPEndPoint EndPointOf(ReadOnlySpan<byte> address) =>
        new(new IPAddress(address[4..8]), BinaryPrimitives.ReadUInt16BigEndian(address[2..]));
}
