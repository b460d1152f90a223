using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Sockets;

namespace ActorUdp.Specs;

/// <summary>A listener without actors, driven by hand.</summary>
internal sealed class ManualListener : IDisposable
{
    private readonly ProtocolSettings _settings = new() { InitialWindow = 64 << 20, MaximumWindow = 64 << 20 };
    private readonly Socket _socket;
    private readonly byte[] _buffer = new byte[ushort.MaxValue];
    private readonly byte[] _reply = new byte[ushort.MaxValue];
    private readonly Dictionary<ulong, InboundConnection> _byDialer = [];
    private readonly Dictionary<ulong, InboundConnection> _byId = [];
    private readonly ListenerHandshake _handshake;
    private readonly LocalIdentity _identity;

    /// <param name="host">An IP address, or unix:/path.</param>
    public ManualListener(string host)
    {
        var local = UnixEndPoint.IsUnix(host)
            ? new UnixEndPoint(host[UnixEndPoint.Prefix.Length..])
            : new IPEndPoint(IPAddress.Parse(host), 0);
        _socket = new Socket(local.AddressFamily, SocketType.Dgram, ProtocolType.Unspecified);
        _socket.Bind(local);
        Address = _socket.LocalEndPoint!.ToString()!;
        _identity = new LocalIdentity(NewId(), "default", "manual", Address);
        var key = new byte[ActorUdp.Protocol.Wire.Cookie.KeySize];
        _handshake = new ListenerHandshake(_settings, _identity, key, key);
    }

    public string Address { get; }

    public int Port => ((IPEndPoint)_socket.LocalEndPoint!).Port;

    public int Messages { get; private set; }

    /// <summary>The last received message with its envelope.</summary>
    public byte[] LastMessage { get; private set; } = [];

    public int DataReceived { get; private set; }

    public long BytesSent { get; private set; }

    /// <summary>Waits for a Hello, and doesn't answer anything.</summary>
    /// <param name="source">The socket that sent it.</param>
    public PacketHeader CaptureHello(out SocketAddress source)
    {
        _socket.ReceiveTimeout = 20_000;
        while (true)
        {
            PacketHeader.Read(ReceiveFrom(out source), out var header);
            if (header.Type == PacketType.Hello)
                return header;
        }
    }

    /// <summary>Answers nothing until nothing has arrived for longer than the interval of Hellos.</summary>
    public void IgnoreUntilQuiet()
    {
        while (_socket.Poll(TimeSpan.FromSeconds(1.5), SelectMode.SelectRead))
            _socket.Receive(_buffer);
    }

    public void Run(Func<bool> until)
    {
        var watch = Stopwatch.StartNew();
        while (!until())
        {
            Assert.True(watch.Elapsed < TimeSpan.FromSeconds(20), "The condition did not come true.");
            if (_socket.Poll(TimeSpan.FromMilliseconds(5), SelectMode.SelectRead))
                Receive();
        }
    }

    public void Receive()
    {
        if (_socket.Available == 0)
            return;
        var datagram = ReceiveFrom(out var source);
        PacketHeader.Read(datagram, out var header);
        if (header.Type == PacketType.Hello)
        {
            OnHello(datagram, source);
        }
        else if (header.Type == PacketType.Data && _byId.TryGetValue(header.ConnectionId, out var connection))
        {
            DataReceived++;
            connection.OnDatagram(new(datagram, HostilePeer.Now));
            Answer(connection, source);
        }
    }

    public void Dispose()
    {
        var file = _socket.LocalEndPoint as UnixEndPoint;
        _socket.Dispose();
        if (file is not null)
            UnixSocketFile.Remove(file);
    }

    private static ulong NewId() => (ulong)Random.Shared.NextInt64(1, long.MaxValue);

    private ReadOnlySpan<byte> ReceiveFrom(out SocketAddress source)
    {
        source = new SocketAddress(_socket.AddressFamily);
        return _buffer.AsSpan(0, _socket.ReceiveFrom(_buffer, SocketFlags.None, source));
    }

    private void Answer(InboundConnection connection, SocketAddress to)
    {
        while (connection.PollMessage(out var message))
        {
            LastMessage = message.Payload.ToArray();
            Messages++;
        }
        connection.FlushAcknowledgements(HostilePeer.Now);
        connection.OnTimeout(HostilePeer.Now);
        int length;
        while ((length = connection.PollTransmit(_reply, HostilePeer.Now)) > 0)
            Send(length, to);
    }

    private void OnHello(ReadOnlySpan<byte> datagram, SocketAddress source)
    {
        (_, var length, var hello) = _handshake.OnHello(datagram, source.Buffer.Span[..source.Size], HostilePeer.Now, _reply);
        if (hello is not null)
        {
            if (!_byDialer.TryGetValue(hello.ConnectionId, out var connection))
            {
                var id = NewId();
                connection = new InboundConnection(_settings, _identity, hello, id, _handshake.TokenOf(id), HostilePeer.Now);
                _byDialer[hello.ConnectionId] = _byId[id] = connection;
            }
            length = connection.WriteWelcome(_reply);
        }
        Send(length, source);
    }

    private void Send(int length, SocketAddress to)
    {
        if (length > 0)
            BytesSent += _socket.SendTo(_reply.AsSpan(0, length), SocketFlags.None, to);
    }
}
