using System.Net;
using System.Net.Sockets;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Transport.Sockets;

/// <summary>Datagrams over a TCP connection.</summary>
public sealed class StreamSocketSpec : IAsyncLifetime
{
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(20);

    private readonly ReceivePool _pool = new();
    private TcpDatagramSocket _path = null!;
    private Socket _other = null!;

    public async Task InitializeAsync()
    {
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        _other = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await _other.ConnectAsync(listener.LocalEndPoint!);
        _path = new TcpDatagramSocket(await Accepting.NextAsync(listener), _pool, TimeProvider.System, _timeLimit, _timeLimit);
    }

    public async Task DisposeAsync()
    {
        _path.Dispose();
        _other.Dispose();
        await Eventually.Holds(() => _pool.Outstanding == 0, () => "A receive buffer is still in use.");
    }

    [Fact]
    public async Task A_full_connection_holds_datagrams_back_and_loses_none()
    {
        var datagram = new byte[10_000];
        var sent = 0;
        while (_path.SendTo(datagram, _path.Remote) == SocketError.Success)
        {
            BitConverter.TryWriteBytes(datagram, ++sent);
            Assert.True(sent < 10_000, "The other end reads nothing, so the memory must be limited.");
        }
        var received = new byte[TcpDatagramSocket.LengthSize + datagram.Length];
        for (var i = 0; i < sent; i++)
        {
            await Receive(received);
            Assert.Equal(datagram.Length, BitConverter.ToUInt16(received));
            Assert.Equal(i, BitConverter.ToInt32(received, TcpDatagramSocket.LengthSize));
        }
        Assert.Equal(SocketError.Success, _path.SendTo(datagram, _path.Remote));
    }

    [Fact]
    public async Task Datagrams_are_found_however_the_stream_is_cut()
    {
        var handler = new Handler();
        _path.Start(handler);
        byte[] stream = [.. Framed(24), .. Framed(Datagram.MaximumSize), .. Framed(1_200)];

        foreach (var piece in (byte[][])[stream[..1], stream[1..3], stream[3..40], stream[40..60_000], stream[60_000..]])
            await _other.SendAsync(piece);
        await Eventually.Holds(() => handler.Sizes.Length == 3, () => $"{handler.Sizes.Length} of 3 datagrams arrived.");
        Assert.Equal([24, Datagram.MaximumSize, 1_200], handler.Sizes);
    }

    [Theory]
    [InlineData("GET / HTTP/1.1\r\nHost: here\r\n\r\n")]
    [InlineData("\0\0\0\0")]
    [InlineData("\u0018\0xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx")]
    public async Task Another_protocol_ends_the_connection(string text)
    {
        var handler = new Handler();
        _path.Start(handler);

        await _other.SendAsync(System.Text.Encoding.ASCII.GetBytes(text.PadRight(ushort.MaxValue, 'x')));

        await handler.Stopped.WaitAsync(_timeLimit);
        Assert.Equal(SocketError.OperationAborted, _path.SendTo(new byte[24], _path.Remote));
    }

    [Fact]
    public async Task Connections_on_which_data_always_waits_take_turns()
    {
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        var floods = new List<Flood>();
        try
        {
            // Far more than the thread pool has threads.
            for (var i = 0; i < 300; i++)
            {
                var other = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
                await other.ConnectAsync(listener.LocalEndPoint!);
                floods.Add(new Flood(
                    other,
                    new TcpDatagramSocket(
                        await Accepting.NextAsync(listener), _pool, TimeProvider.System, _timeLimit, _timeLimit)));
            }
            floods.ForEach(flood => flood.Start());

            await Eventually.Holds(
                () => floods.TrueForAll(f => f.Batches >= 3), () => $"{floods.Count(f => f.Batches < 3)} connections wait.");
        }
        finally
        {
            floods.ForEach(flood => flood.Dispose());
        }
    }

    private static byte[] Framed(int size)
    {
        var framed = new byte[TcpDatagramSocket.LengthSize + size];
        BitConverter.TryWriteBytes(framed, (ushort)size);
        BitConverter.TryWriteBytes(framed.AsSpan(TcpDatagramSocket.LengthSize), PacketHeader.Magic);
        return framed;
    }

    private async Task Receive(byte[] buffer)
    {
        for (var received = 0; received < buffer.Length;)
        {
            var length = await _other.ReceiveAsync(buffer.AsMemory(received)).AsTask().WaitAsync(_timeLimit);
            Assert.NotEqual(0, length);
            received += length;
        }
    }

    /// <summary>A connection whose next datagram arrives before the last one is processed.</summary>
    private sealed class Flood(Socket other, TcpDatagramSocket path) : IDatagramHandler, IDisposable
    {
        private volatile int _batches;

        public int Batches => _batches;

        public void Start()
        {
            other.Send(Framed(24));
            path.Start(this);
        }

        public void OnDatagram(ReadOnlySpan<byte> datagram, SocketAddress source, ReceiveBuffer? memory)
        {
        }

        public void OnBatchEnd()
        {
            // An incomplete datagram remains, so that the connection keeps its buffer.
            var next = Framed(24);
            other.Send(_batches++ == 0 ? [.. next, next[0]] : [.. next.AsSpan(1), next[0]]);
        }

        public void OnNetworkError(SocketError error)
        {
        }

        public void OnStopped(Exception cause)
        {
        }

        public void Dispose()
        {
            path.Dispose();
            other.Dispose();
        }
    }

    private sealed class Handler : IDatagramHandler
    {
        private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public int[] Sizes { get; private set; } = [];

        public Task Stopped => _stopped.Task;

        public void OnDatagram(ReadOnlySpan<byte> datagram, SocketAddress source, ReceiveBuffer? memory) =>
            Sizes = [.. Sizes, datagram.Length];

        public void OnBatchEnd()
        {
        }

        public void OnNetworkError(SocketError error)
        {
        }

        public void OnStopped(Exception cause) => _stopped.TrySetResult();
    }
}
