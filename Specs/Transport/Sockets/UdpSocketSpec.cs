using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Runtime.ExceptionServices;
using System.Threading.Channels;
using ActorUdp.Configuration;
using ActorUdp.Endpoints;
using ActorUdp.Sockets;
using ActorUdp.Sockets.Linux;
using ActorUdp.Timing;

namespace ActorUdp.Specs.Transport.Sockets;

/// <summary>The behaviour of portable sockets and of those with batch calls, for UDP and for unix datagrams.</summary>
public sealed class UdpSocketSpec : IDisposable
{
    private static readonly IPEndPoint _anyPort = new(OwnLoopback.Address, 0);

    private readonly EndpointThread _thread = new(new TransportClock(TimeProvider.System), IdleStrategyKind.Blocking, "spec");

    public static TheoryData<bool> Implementations => LinuxUdpSocket.IsSupported ? [false, true] : [false];

    /// <summary>Whether sockets have batch calls, and whether they are unix sockets.</summary>
    public static TheoryData<bool, bool> Kinds => LinuxUdpSocket.IsSupported
        ? new() { { false, false }, { true, false }, { false, true }, { true, true } }
        : new() { { false, false } };

    public void Dispose() => _thread.Dispose();

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_batch_arrives_as_separate_datagrams(bool batches, bool isUnix)
    {
        using var receiver = UdpSocket.Bind(Any(isUnix), Buffers(batches), 65_507);
        using var sender = UdpSocket.Connect(receiver.LocalEndPoint, Buffers(batches), 65_507);
        var recorder = Recorder.On(receiver);

        Assert.Equal(SocketError.Success, ((IDatagramSocket)sender).SendBatch(Bytes(2_500), 1_000, Address(receiver), out _));
        Assert.Equal(SocketError.Success, ((IDatagramSocket)sender).SendBatch(Bytes(3_000), 1_000, Address(receiver), out _));
        Assert.Equal(SocketError.Success, ((IDatagramSocket)sender).SendBatch(Bytes(10), 1_000, Address(receiver), out _));

        byte[][] expected = [.. Cut(Bytes(2_500), 1_000), .. Cut(Bytes(3_000), 1_000), Bytes(10)];
        foreach (var datagram in expected)
        {
            (var bytes, var source) = await recorder.Next();
            Assert.Equal(datagram, bytes);
            Assert.Equal(sender.LocalEndPoint, source);
        }
    }

    [Theory]
    [MemberData(nameof(Implementations))]
    public async Task A_connected_socket_names_the_source_of_its_datagrams(bool batches)
    {
        using var listener = UdpSocket.Bind(_anyPort, Buffers(batches), 65_507);
        using var dialer = UdpSocket.Connect(listener.LocalEndPoint, Buffers(batches), 65_507);
        var recorder = Recorder.On(dialer);

        Assert.Equal(SocketError.Success, listener.SendTo(Bytes(10), Address(dialer)));

        var (_, source) = await recorder.Next();
        Assert.Equal(listener.LocalEndPoint, source);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_batch_arrives_with_its_parts(bool batches, bool isUnix)
    {
        using var receiver = UdpSocket.Bind(Any(isUnix), Buffers(batches), 65_507);
        using var sender = UdpSocket.Connect(receiver.LocalEndPoint, Buffers(batches), 65_507);
        var recorder = Recorder.On(receiver);
        var batch = Bytes(60_000);

        foreach (var segment in new[] { 60_000, 25_000 })
        {
            var parts = new DatagramParts();
            var torn = Torn(batch, parts, [(20, 9_000), (9_100, 30_000), (41_000, 18_996)]);
            Assert.Equal(
                SocketError.Success, ((IDatagramSocket)sender).SendBatch(torn, parts, segment, Address(receiver), out var sent));
            Assert.Equal(batch.Length, sent);
        }
        foreach (var datagram in Cut(batch, 60_000).Concat(Cut(batch, 25_000)))
            Assert.Equal(datagram, (await recorder.Next()).Bytes);
    }

    [LinuxSocketFact]
    public async Task Without_segmentation_a_batch_is_sent_separately_with_its_parts()
    {
        const int NoChecksum = 11;
        using var receiver = UdpSocket.Bind(_anyPort, Buffers(true), 65_507);
        using var sender = UdpSocket.Connect(receiver.LocalEndPoint, Buffers(true), 65_507);
        var recorder = Recorder.On(receiver);
        sender.Socket.SetRawSocketOption(1, NoChecksum, BitConverter.GetBytes(1));
        var batch = Bytes(20_000);
        var parts = new DatagramParts();
        var torn = Torn(batch, parts, [(100, 12_000)]);

        Assert.Equal(
            SocketError.Success, ((IDatagramSocket)sender).SendBatch(torn, parts, 9_000, Address(receiver), out var sent));

        Assert.Equal(batch.Length, sent);
        foreach (var datagram in Cut(batch, 9_000))
            Assert.Equal(datagram, (await recorder.Next()).Bytes);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task The_longest_batch_arrives_completely(bool batches, bool isUnix)
    {
        using var receiver = UdpSocket.Bind(Any(isUnix), Buffers(batches), 65_507);
        using var sender = UdpSocket.Bind(Any(isUnix), Buffers(batches), 65_507);
        var recorder = Recorder.On(receiver);
        const int Segment = 1_023;
        var batch = Bytes(IDatagramSocket.MaximumBatchSegments * Segment);

        var sent = 0;
        SocketError error;
        while ((error = ((IDatagramSocket)sender).SendBatch(batch.AsSpan(sent), Segment, Address(receiver), out var accepted))
            == SocketError.WouldBlock)
        {
            // A unix socket has room for only ten datagrams.
            sent += accepted;
            Assert.True(isUnix);
        }
        Assert.Equal(SocketError.Success, error);
        foreach (var datagram in Cut(batch, Segment))
            Assert.Equal(datagram, (await recorder.Next()).Bytes);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task The_largest_and_the_empty_datagram_arrive_between_senders(bool batches, bool isUnix)
    {
        using var receiver = UdpSocket.Bind(Any(isUnix), Buffers(batches), 65_507);
        using var first = UdpSocket.Bind(Any(isUnix), Buffers(batches), 65_507);
        using var second = UdpSocket.Bind(Any(isUnix), Buffers(batches), 65_507);
        var recorder = Recorder.On(receiver);

        first.SendTo(Bytes(65_507), Address(receiver));
        Assert.Equal(first.LocalEndPoint, await recorder.NextOfLength(65_507));
        second.SendTo([], Address(receiver));
        Assert.Equal(second.LocalEndPoint, await recorder.NextOfLength(0));
        first.SendTo([1], Address(receiver));
        Assert.Equal(first.LocalEndPoint, await recorder.NextOfLength(1));
    }

    [Theory]
    [MemberData(nameof(Implementations))]
    public async Task A_closed_port_is_reported_and_receiving_continues(bool batches)
    {
        IPEndPoint nobody;
        using (var gone = UdpSocket.Bind(_anyPort, Buffers(batches), 65_507))
            nobody = gone.LocalEndPoint;
        using var sender = UdpSocket.Connect(nobody, Buffers(batches), 65_507);
        var recorder = Recorder.On(sender);

        Assert.Equal(SocketError.Success, sender.SendTo([1], Address(sender)));
        var closed = OperatingSystem.IsWindows() ? SocketError.ConnectionReset : SocketError.ConnectionRefused;
        Assert.Equal(closed, await recorder.NextError());

        using var back = UdpSocket.Bind(nobody, Buffers(batches), 65_507);
        back.SendTo([2], sender.LocalEndPoint.Serialize());
        Assert.Equal([2], (await recorder.Next()).Bytes);
    }

    /// <summary>On Windows, each wait for datagrams ends with an error. Elsewhere, a closed port causes one.</summary>
    [Fact]
    public async Task A_portable_socket_gets_errors_without_exceptions_while_it_waits()
    {
        IPEndPoint nobody;
        using (var gone = UdpSocket.Bind(_anyPort, Buffers(false), 65_507))
            nobody = gone.LocalEndPoint;
        using var sender = UdpSocket.Connect(nobody, Buffers(false), 65_507);
        var thrown = new ConcurrentQueue<Exception>();

        // The loop of the socket inherits the value. Other specs don't.
        var isOwn = new AsyncLocal<bool> { Value = true };
        AppDomain.CurrentDomain.FirstChanceException += OnThrown;
        try
        {
            var recorder = Recorder.On(sender);
            sender.SendTo([1], Address(sender));
            await recorder.NextError();
        }
        finally
        {
            AppDomain.CurrentDomain.FirstChanceException -= OnThrown;
        }

        Assert.Empty(thrown);

        void OnThrown(object? source, FirstChanceExceptionEventArgs e)
        {
            if (isOwn.Value)
                thrown.Enqueue(e.Exception);
        }
    }

    [Fact]
    public async Task A_portable_socket_that_is_closed_while_it_waits_receives_no_more()
    {
        var group = new PortableSockets();
        using var socket = new LikeWindows(null) { Group = group };
        Recorder.On(socket);
        await socket.Waits.Task.WaitAsync(TimeSpan.FromSeconds(30));

        socket.Dispose();

        Assert.True(await Task.Run(() => SpinWait.SpinUntil(() => group.IsEmpty, TimeSpan.FromSeconds(30))));
        Assert.Equal(0, socket.Receives);
    }

    [Theory]
    [InlineData(SocketError.ConnectionReset, true)]
    [InlineData(SocketError.ConnectionReset, false)]
    [InlineData(SocketError.NetworkReset, true)]
    [InlineData(SocketError.NetworkReset, false)]
    [InlineData(SocketError.InvalidArgument, false)]
    public async Task An_error_that_a_peek_leaves_in_the_socket_is_reported_once(SocketError error, bool isConnected)
    {
        using var sender = UdpSocket.Bind(_anyPort, Buffers(false), 65_507);
        using var receiver = new LikeWindows(isConnected ? sender.LocalEndPoint : null) { Error = error };
        var recorder = Recorder.On(receiver);

        sender.SendTo([1], Address(receiver));

        Assert.Equal([1], (await recorder.Next()).Bytes);
        Assert.Equal(error, await recorder.NextError());
        Assert.False(recorder.HasError);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_portable_socket_receives_again_after_its_peer_was_down_for_long(bool isLikeWindows)
    {
        IPEndPoint nobody;
        using (var gone = UdpSocket.Bind(_anyPort, Buffers(false), 65_507))
            nobody = gone.LocalEndPoint;
        using var sender = isLikeWindows ? new LikeWindows(nobody) : UdpSocket.Connect(nobody, Buffers(false), 65_507);
        var recorder = Recorder.On(sender);

        // More errors than a broken socket may have in a row.
        for (var i = 0; i < 1_100; i++)
        {
            Assert.Equal(SocketError.Success, sender.SendTo([1], Address(sender)));
            await recorder.NextError();
        }
        using var back = UdpSocket.Bind(nobody, Buffers(false), 65_507);
        back.SendTo([2], Address(sender));

        Assert.Equal([2], (await recorder.Next()).Bytes);
        Assert.False(recorder.HasError);
    }

    [Fact]
    public async Task A_portable_socket_stops_if_an_error_never_ends()
    {
        using var socket = new LikeWindows(peer: null) { Error = SocketError.NotSocket, IsBroken = true };

        var stopped = await Assert.ThrowsAsync<ChannelClosedException>(Recorder.On(socket).Next);

        Assert.Equal(SocketError.NotSocket, Assert.IsType<SocketException>(stopped.InnerException).SocketErrorCode);
    }

    [OwnNetworkTheory]
    [Trait("Category", "Slow")]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Receiving_continues_after_ICMP_errors_of_all_kinds(bool batches, bool isV6)
    {
        string[] kinds = isV6
            ? ["admin-prohibited", "policy-fail", "reject-route", "port-unreachable"]
            : ["prot-unreachable", "admin-prohibited", "host-prohibited", "net-prohibited", "port-unreachable"];

        // The firewall recognizes datagrams by their length, which includes the header.
        var rules = string.Join(
            '\n', kinds.Select((kind, i) => $"udp length {8 + i} reject with {(isV6 ? "icmpv6" : "icmp")} {kind}"));
        (var receiver, var sender) = OwnNetwork.Open(rules, () =>
        {
            var bound = UdpSocket.Bind(
                new IPEndPoint(isV6 ? IPAddress.IPv6Loopback : IPAddress.Loopback, 0), Buffers(batches), 65_507);
            return (bound, UdpSocket.Connect(bound.LocalEndPoint, Buffers(batches), 65_507));
        });
        using (receiver)
        using (sender)
        {
            Recorder recorder = Recorder.On(sender), atReceiver = Recorder.On(receiver);
            for (var i = 0; i < kinds.Length; i++)
            {
                Assert.Equal(SocketError.Success, sender.SendTo(Bytes(i), Address(receiver)));
                await recorder.NextError();
            }
            Assert.Equal(SocketError.Success, sender.SendTo(Bytes(100), Address(receiver)));
            Assert.Equal(sender.LocalEndPoint, await atReceiver.NextOfLength(100));
            receiver.SendTo(Bytes(200), sender.LocalEndPoint.Serialize());
            Assert.Equal(200, (await recorder.Next()).Bytes.Length);
        }
    }

    [Theory]
    [MemberData(nameof(Implementations))]
    public async Task IPv6_and_dual_mode_work_too(bool batches)
    {
        using var receiver = UdpSocket.Bind(new IPEndPoint(IPAddress.IPv6Any, 0), Buffers(batches), 65_507);
        using var six = UdpSocket.Connect(
            new IPEndPoint(IPAddress.IPv6Loopback, receiver.LocalEndPoint.Port), Buffers(batches), 65_507);
        using var four = UdpSocket.Connect(
            new IPEndPoint(IPAddress.Loopback, receiver.LocalEndPoint.Port), Buffers(batches), 65_507);
        var recorder = Recorder.On(receiver);

        ((IDatagramSocket)six).SendBatch(Bytes(2_100), 1_000, Address(receiver), out _);
        Assert.Equal(1_000, (await recorder.Next()).Bytes.Length);
        Assert.Equal(1_000, (await recorder.Next()).Bytes.Length);
        Assert.Equal(six.LocalEndPoint, await recorder.NextOfLength(100));
        ((IDatagramSocket)four).SendBatch(Bytes(2_100), 2_000, Address(receiver), out _);
        Assert.Equal(2_000, (await recorder.Next()).Bytes.Length);
        var source = await recorder.NextOfLength(100);
        Assert.Equal(four.LocalEndPoint.Port, source.Port);
        Assert.Equal(IPAddress.Loopback, source.Address.MapToIPv4());
    }

    [Theory]
    [MemberData(nameof(Implementations))]
    public async Task A_datagram_that_is_too_large_for_the_interface_is_not_sent(bool batches)
    {
        using var receiver = UdpSocket.Bind(_anyPort, Buffers(batches), 65_507);
        using var sender = UdpSocket.Connect(receiver.LocalEndPoint, Buffers(batches), 65_507);
        var recorder = Recorder.On(receiver);

        Assert.Equal(SocketError.MessageSize, sender.SendTo(Bytes(65_508), Address(receiver)));
        Assert.Equal(
            SocketError.MessageSize, ((IDatagramSocket)sender).SendBatch(Bytes(65_508), 65_508, Address(receiver), out var sent));
        Assert.Equal(0, sent);
        Assert.Equal(SocketError.Success, ((IDatagramSocket)sender).SendBatch(Bytes(300), 100, Address(receiver), out sent));

        Assert.Equal(300, sent);
        Assert.Equal(100, (await recorder.Next()).Bytes.Length);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_datagram_above_the_maximum_is_not_truncated_to_it(bool batches, bool isUnix)
    {
        using var receiver = UdpSocket.Bind(Any(isUnix), Buffers(batches), 1_000);
        using var sender = UdpSocket.Connect(receiver.LocalEndPoint, Buffers(batches), 65_507);
        var recorder = Recorder.On(receiver);

        sender.SendTo(Bytes(1_500), Address(receiver));
        sender.SendTo(Bytes(1_000), Address(receiver));

        // Windows drops it, and reports that. Other systems cut it.
        if (OperatingSystem.IsWindows())
            Assert.Equal(SocketError.MessageSize, await recorder.NextError());
        else
            Assert.InRange((await recorder.Next()).Bytes.Length, 1_001, 1_500);
        Assert.Equal(Bytes(1_000), (await recorder.Next()).Bytes);
    }

    [LinuxSocketFact]
    public async Task Refused_segmentation_is_reported_once_and_datagrams_are_sent_separately()
    {
        const int NoChecksum = 11;
        var refusals = new List<(IPEndPoint Socket, SocketError Error)>();
        var buffers = Buffers(batches: true) with { SegmentationRefused = (socket, error) => refusals.Add((socket, error)) };
        using var receiver = UdpSocket.Bind(_anyPort, Buffers(true), 65_507);
        using var sender = UdpSocket.Connect(receiver.LocalEndPoint, buffers, 65_507);
        var recorder = Recorder.On(receiver);

        // The kernel refuses segmentation for a socket without checksums, as for a device without checksum offload.
        sender.Socket.SetRawSocketOption(1, NoChecksum, BitConverter.GetBytes(1));
        for (var i = 0; i < 3; i++)
        {
            Assert.Equal(
                SocketError.Success, ((IDatagramSocket)sender).SendBatch(Bytes(2_500), 1_000, Address(receiver), out var sent));
            Assert.Equal(2_500, sent);
        }
        for (var i = 0; i < 3; i++)
        {
            foreach (var datagram in Cut(Bytes(2_500), 1_000))
                Assert.Equal(datagram, (await recorder.Next()).Bytes);
        }
        Assert.Equal([(sender.LocalEndPoint, SocketError.InvalidArgument)], refusals);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void After_dispose_sending_returns_an_error(bool batches, bool isUnix)
    {
        var socket = UdpSocket.Bind(Any(isUnix), Buffers(batches), 65_507);
        var address = Address(socket);
        Recorder.On(socket);
        socket.Dispose();

        Assert.Equal(SocketError.OperationAborted, socket.SendTo([1], address));
        Assert.Equal(SocketError.OperationAborted, ((IDatagramSocket)socket).SendBatch(Bytes(3_000), 1_000, address, out _));
    }

    private static IPEndPoint Any(bool isUnix) =>
        Node.NewAddress(isUnix).UnixPath is { } path ? new UnixEndPoint(path) : _anyPort;

    private SocketBuffers Buffers(bool batches) => new(1 << 20, 1 << 20, Clamped: null, batches ? _thread.Poller : null);

    private static SocketAddress Address(UdpSocket socket) => socket.LocalEndPoint.Serialize();

    private static byte[] Bytes(int length)
    {
        var bytes = new byte[length];
        new Random(length).NextBytes(bytes);
        return bytes;
    }

    /// <summary>Moves the runs from the batch to the parts.</summary>
    private static byte[] Torn(byte[] batch, DatagramParts parts, (int Offset, int Length)[] runs)
    {
        byte[] torn = [.. batch];
        foreach ((var offset, var length) in runs)
        {
            Assert.True(parts.TryAdd(offset, batch.AsMemory(offset, length).ToArray()));
            torn.AsSpan(offset, length).Clear();
        }
        return torn;
    }

    private static IEnumerable<byte[]> Cut(byte[] batch, int segment) => batch.Chunk(segment);

    /// <summary>An error stays in front of all datagrams until a receive without a peek takes it.</summary>
    /// <param name="peer">Null: the socket isn't connected.</param>
    private sealed class LikeWindows(IPEndPoint? peer) : ManagedUdpSocket(Open(peer), peer is not null, 65_507, new ReceivePool())
    {
        public SocketError Error { get; set; }

        /// <summary>Whether the error stays for ever.</summary>
        public bool IsBroken { get; init; }

        public TaskCompletionSource Waits { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public int Receives { get; private set; }

        protected override async ValueTask<SocketError> PeekAsync(Arrival arrival)
        {
            if (Error != SocketError.Success)
                return Error;
            var peek = base.PeekAsync(arrival);
            Waits.TrySetResult();
            if (await peek is not SocketError.MessageSize and var error)
                Error = error;
            return Error;
        }

        protected override SocketError Take(Span<byte> buffer, SocketAddress source, out int length)
        {
            (var error, length) = (Error, 0);
            Receives++;
            Error = IsBroken ? error : SocketError.Success;
            return error == SocketError.Success ? base.Take(buffer, source, out length) : error;
        }

        private static Socket Open(IPEndPoint? peer)
        {
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
            socket.Bind(_anyPort);
            if (peer is not null)
                socket.Connect(peer);
            return socket;
        }
    }

    private sealed class Recorder : IDatagramHandler
    {
        private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(30);

        private readonly Channel<(byte[] Bytes, IPEndPoint Source)> _datagrams = Channel.CreateUnbounded<(byte[], IPEndPoint)>();
        private readonly Channel<SocketError> _errors = Channel.CreateUnbounded<SocketError>();
        private readonly IPEndPoint _local;

        private Recorder(IPEndPoint local) => _local = local;

        public bool HasError => _errors.Reader.TryPeek(out _);

        public static Recorder On(UdpSocket socket)
        {
            var recorder = new Recorder(socket.LocalEndPoint);
            socket.Start(recorder);
            return recorder;
        }

        public Task<(byte[] Bytes, IPEndPoint Source)> Next() => _datagrams.Reader.ReadAsync().AsTask().WaitAsync(_timeLimit);

        public Task<SocketError> NextError() => _errors.Reader.ReadAsync().AsTask().WaitAsync(_timeLimit);

        public async Task<IPEndPoint> NextOfLength(int length)
        {
            (var bytes, var source) = await Next();
            Assert.Equal(length, bytes.Length);
            return source;
        }

        public void OnDatagram(ReadOnlySpan<byte> datagram, SocketAddress source, ReceiveBuffer? memory)
        {
            if (!OwnLoopback.IsStray(datagram))
            {
                var isNamed = source.Size > 2 && source.Buffer.Span[2..].ContainsAnyExcept((byte)0);
                _datagrams.Writer.TryWrite((datagram.ToArray(), isNamed ? (IPEndPoint)_local.Create(source) : _local));
            }
        }

        public void OnBatchEnd()
        {
        }

        public void OnNetworkError(SocketError error) => _errors.Writer.TryWrite(error);

        public void OnStopped(Exception cause) => _datagrams.Writer.TryComplete(cause);
    }
}
