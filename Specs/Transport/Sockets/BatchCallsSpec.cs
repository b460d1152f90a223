using System.Net;
using System.Net.Sockets;
using System.Runtime.ExceptionServices;
using ActorUdp.Sockets;
using ActorUdp.Sockets.Linux;

namespace ActorUdp.Specs.Transport.Sockets;

/// <summary>Batch calls that are interrupted, incomplete or refused, and calls that receive several batches.</summary>
public sealed class BatchCallsSpec : IDisposable
{
    private const int Segment = 1_000;
    private const int Interrupted = SystemErrors.Interrupted;
    private const int InputOutput = SystemErrors.InputOutput;

    private readonly ScriptedCalls _calls = new();
    private readonly List<SocketError> _refusals = [];
    private readonly ReceivePool _pool = new();
    private readonly List<IDisposable> _sockets = [];

    public void Dispose()
    {
        _sockets.ForEach(s => s.Dispose());
        Assert.Equal(0, _pool.Outstanding);
    }

    [LinuxSocketFact]
    public void An_interrupted_send_is_repeated_and_arrives_once()
    {
        var receiver = Bind();
        IDatagramSocket sender = Connect(receiver);
        Push(_calls.Errors, Interrupted, Interrupted);
        Assert.Equal(SocketError.Success, sender.SendTo([1, 2, 3], Address(receiver)));
        Push(_calls.Errors, Interrupted);
        Assert.Equal(SocketError.Success, sender.SendBatch(Bytes(2_500).AsSpan(), Segment, Address(receiver), out var sent));

        Assert.Equal(2_500, sent);
        Assert.Equal([[1, 2, 3], .. Bytes(2_500).Chunk(Segment)], Taken(receiver).Select(d => d.Bytes));
    }

    /// <summary>For each exception, .NET calls the application's listeners for metrics, here on the transport's thread.</summary>
    [LinuxSocketFact]
    public void A_socket_that_is_closed_just_before_its_turn_throws_no_exception()
    {
        var socket = Bind();
        socket.Start(new Recorder());
        var receiver = new BatchReceiver(_calls);
        var thread = Environment.CurrentManagedThreadId;
        List<Exception> thrown = [];
        socket.Dispose();

        AppDomain.CurrentDomain.FirstChanceException += OnThrown;
        socket.Drain(receiver);
        AppDomain.CurrentDomain.FirstChanceException -= OnThrown;

        Assert.Empty(thrown);

        void OnThrown(object? source, FirstChanceExceptionEventArgs e)
        {
            if (Environment.CurrentManagedThreadId == thread)
                thrown.Add(e.Exception);
        }
    }

    [LinuxSocketFact]
    public void A_device_without_segmentation_is_tried_once_and_reported_once()
    {
        var receiver = Bind();
        IDatagramSocket sender = Connect(receiver);
        (_calls.SegmentError, _calls.RefusedSegment) = (InputOutput, 0);
        for (var i = 0; i < 3; i++)
        {
            Assert.Equal(
                SocketError.Success,
                sender.SendBatch(Bytes(2_500).AsSpan(), i == 0 ? Segment : 10, Address(receiver), out var sent));
            Assert.Equal(2_500, sent);
        }
        var parts = new DatagramParts();
        Assert.True(parts.TryAdd(0, Bytes(5_000)));
        Assert.Equal(SocketError.Success, sender.SendBatch(new byte[5_000], parts, Segment, Address(receiver), out _));

        Assert.Equal([SystemErrors.ToSocketError(InputOutput)], _refusals);
        Assert.Equal(1, _calls.Segmented);
        byte[][] small = [.. Bytes(2_500).Chunk(10)];
        Assert.Equal(
            [.. Bytes(2_500).Chunk(Segment), .. small, .. small, .. Bytes(5_000).Chunk(Segment)],
            Taken(receiver).Select(d => d.Bytes));
    }

    [LinuxSocketFact]
    public void Only_datagrams_that_are_too_large_for_segmentation_are_sent_separately()
    {
        var receiver = Bind();
        IDatagramSocket sender = Connect(receiver);
        (_calls.SegmentError, _calls.RefusedSegment) = (SystemErrors.MessageSize, Segment);
        foreach (var segment in new[] { Segment, Segment, Segment - 1, Segment + 1 })
            Assert.Equal(SocketError.Success, sender.SendBatch(Bytes(2_500).AsSpan(), segment, Address(receiver), out _));
        Assert.Equal([SocketError.MessageSize], _refusals);

        // A refused call is repeated, because ICMP causes the same error once.
        Assert.Equal(3, _calls.Segmented);
        Assert.Equal([3, 3, 3], _calls.Counts);
        Assert.Equal(12, Taken(receiver).Count);
    }

    [LinuxSocketFact]
    public void A_partly_sent_batch_continues_where_it_stopped()
    {
        var receiver = Bind();
        IDatagramSocket sender = Connect(receiver);
        (_calls.SegmentError, _calls.RefusedSegment, _calls.MaximumMessages) = (InputOutput, 0, 4);
        Push(_calls.Errors, Interrupted);
        Assert.Equal(SocketError.Success, sender.SendBatch(Bytes(9_500).AsSpan(), Segment, Address(receiver), out var sent));

        Assert.Equal(9_500, sent);
        Assert.Equal([4, 4, 2], _calls.Counts);
        Assert.Equal(Bytes(9_500).Chunk(Segment), Taken(receiver).Select(d => d.Bytes));
    }

    [LinuxSocketTheory]
    [InlineData(SystemErrors.Again, SocketError.WouldBlock)]
    [InlineData(105, SocketError.NoBufferSpaceAvailable)]
    [InlineData(SystemErrors.MessageSize, SocketError.MessageSize)]
    [InlineData(111, SocketError.ConnectionRefused)]
    public void An_error_after_some_datagrams_concerns_the_first_unsent_one(int error, SocketError expected)
    {
        var receiver = Bind();
        var failing = new FailingAfter(3, error);
        IDatagramSocket sender = Connect(receiver, failing);

        Assert.Equal(expected, sender.SendBatch(Bytes(9_500).AsSpan(), Segment, Address(receiver), out var sent));

        Assert.Equal(3 * Segment, sent);
        Assert.Equal(Bytes(9_500).Chunk(Segment).Take(3), Taken(receiver).Select(d => d.Bytes));
    }

    [LinuxSocketTheory]
    [InlineData(SystemErrors.NotPermitted)]
    [InlineData(SystemErrors.NotImplemented)]
    [InlineData(SystemErrors.NotSupported)]
    public void A_system_that_refuses_calls_for_several_datagrams_is_asked_once(int error)
    {
        var receiver = Bind();
        IDatagramSocket sender = Connect(receiver);
        (_calls.SegmentError, _calls.RefusedSegment, _calls.BatchError) = (InputOutput, 0, error);

        for (var i = 0; i < 3; i++)
            Assert.Equal(SocketError.Success, sender.SendBatch(Bytes(2_500).AsSpan(), Segment, Address(receiver), out _));

        byte[][] sent = [.. Bytes(2_500).Chunk(Segment)];
        Assert.Equal([.. sent, .. sent, .. sent], Taken(receiver).Select(d => d.Bytes));
        Assert.Equal(2, _calls.Refused);
        List<string> reported = [];
        _calls.Failed.Subscribe(failed => reported.Add(failed.Name));
        Assert.Equal(["sendmmsg", "recvmmsg"], reported);
    }

    [LinuxSocketFact]
    public void One_call_receives_datagrams_of_several_senders_with_their_sources()
    {
        var receiver = Bind(IPAddress.Any);
        LinuxUdpSocket[] senders =
            [.. Enumerable.Range(0, 5).Select(i => Connect(receiver, IPAddress.Parse("127.0.0." + (i + 1))))];
        var expected = new List<(byte[] Bytes, int Port, LocalAddress Local)>();
        for (var i = 0; i < 40; i++)
        {
            // One datagram is long, and one message is a batch. The kernel doesn't coalesce datagrams of different senders.
            IDatagramSocket sender = senders[i % senders.Length];
            var bytes = Bytes(i == 13 ? 40_000 : 100 + i);
            sender.SendBatch(bytes.AsSpan(), i == 22 ? 50 : bytes.Length, Address(receiver), out _);
            var local = new LocalAddress(BitConverter.ToUInt32([127, 0, 0, (byte)((i % senders.Length) + 1)]), 0, 0);
            expected.AddRange(bytes.Chunk(i == 22 ? 50 : bytes.Length).Select(d => (d, sender.LocalEndPoint.Port, local)));
        }
        var taken = Taken(receiver);

        Assert.Equal(
            expected, taken, (a, b) => a.Bytes.AsSpan().SequenceEqual(b.Bytes) && (a.Port, a.Local) == (b.Port, b.Local));
        Assert.Equal(40, _calls.Counts.Sum());
        Assert.Equal(BatchReceiver.MaximumBatches, _calls.Counts.Max());
        Assert.InRange(_calls.Counts.Count, 5, 14);
    }

    [LinuxSocketFact]
    public void A_socket_that_is_rarely_readable_receives_one_batch_per_call()
    {
        var receiver = Bind();
        IDatagramSocket sender = Connect(receiver);
        var handler = new Recorder();
        receiver.Start(handler);
        var batches = new BatchReceiver(_calls);
        for (var i = 0; i < 3; i++)
        {
            sender.SendTo([(byte)i], Address(receiver));
            batches.Polls += 2;
            receiver.Drain(batches);
        }
        Assert.Equal([[0], [1], [2]], handler.Datagrams.Select(d => d.Bytes));
        Assert.Equal([1, 1, 1], _calls.Counts);
    }

    [LinuxSocketFact]
    public void Receiving_continues_after_interruptions_and_network_errors_but_not_after_a_socket_failure()
    {
        var receiver = Bind();
        IDatagramSocket sender = Connect(receiver);
        sender.SendTo([7], Address(receiver));
        var handler = new Recorder();
        receiver.Start(handler);
        var batches = new BatchReceiver(_calls);
        Push(_calls.Errors, Interrupted, 111, Interrupted, 113);
        receiver.Drain(batches);

        Assert.Equal([SocketError.ConnectionRefused, SocketError.HostUnreachable], handler.Errors);
        Assert.Equal([7], Assert.Single(handler.Datagrams).Bytes);
        Assert.Null(handler.Cause);

        Push(_calls.Errors, 9);
        receiver.Drain(batches);
        Assert.Equal(SocketError.OperationAborted, Assert.IsType<SocketException>(handler.Cause).SocketErrorCode);
    }

    [LinuxSocketTheory]
    [InlineData(SystemErrors.Invalid)]
    [InlineData(107)]
    public void Another_error_only_ends_receiving_if_it_repeats(int error)
    {
        var receiver = Bind();
        Connect(receiver).SendTo([7], Address(receiver));
        var handler = new Recorder();
        receiver.Start(handler);
        var batches = new BatchReceiver(_calls);
        Push(_calls.Errors, error);
        receiver.Drain(batches);

        Assert.Null(handler.Cause);
        Assert.Equal([7], Assert.Single(handler.Datagrams).Bytes);

        Push(_calls.Errors, [.. Enumerable.Repeat(error, 2_000)]);
        while (_calls.Errors.Count > 0 && handler.Cause is null)
            receiver.Drain(batches);
        Assert.Equal(SystemErrors.ToSocketError(error), Assert.IsType<SocketException>(handler.Cause).SocketErrorCode);
    }

    [LinuxSocketFact]
    public void Dropped_datagrams_are_reported_with_the_next_received_one()
    {
        const int Sent = 400;
        var overflows = new List<long>();
        var receiver = Made((LinuxUdpSocket)UdpSocket.Bind(
            new IPEndPoint(OwnLoopback.Address, 0),
            Buffers(_calls) with { Receive = 64 * 1024, Overflowed = overflows.Add },
            65_507));
        IDatagramSocket sender = Connect(receiver);
        var received = 0;
        for (var round = 0; round < 2; round++)
        {
            for (var i = 0; i < Sent; i++)
                Assert.Equal(SocketError.Success, sender.SendTo(Bytes(1_000), Address(receiver)));

            // The datagrams in the buffer arrived before the others were dropped, so only the next one reports the drops.
            received += Taken(receiver).Count;
            Assert.Equal(round, overflows.Count);
            sender.SendTo([1], Address(receiver));
            received += Taken(receiver).Count;
            Assert.Equal(((round + 1) * (Sent + 1)) - received, overflows.Sum());
        }
        Assert.All(overflows, o => Assert.InRange(o, 1, Sent));
    }

    private static void Push(Queue<int> queue, params int[] errors) => Array.ForEach(errors, queue.Enqueue);

    private static SocketAddress Address(IDatagramSocket socket) => socket.LocalEndPoint.Serialize();

    private static byte[] Bytes(int length)
    {
        var bytes = new byte[length];
        new Random(length).NextBytes(bytes);
        return bytes;
    }

    /// <summary>All datagrams in the socket. Loopback delivers them before a send returns.</summary>
    private List<(byte[] Bytes, int Port, LocalAddress Local)> Taken(LinuxUdpSocket socket)
    {
        var handler = new Recorder();
        socket.Start(handler);
        var batches = new BatchReceiver(_calls);
        _calls.MaximumMessages = int.MaxValue;
        _calls.Counts.Clear();
        int before;
        do
        {
            before = handler.Datagrams.Count;
            batches.Polls++;
            socket.Drain(batches);
        }
        while (handler.Datagrams.Count > before);

        Assert.Null(handler.Cause);
        return handler.Datagrams;
    }

    private LinuxUdpSocket Bind(IPAddress? address = null) =>
        Made((LinuxUdpSocket)UdpSocket.Bind(
            new IPEndPoint(address ?? OwnLoopback.Address, 0), Buffers(SystemCalls.Instance), 65_507));

    private LinuxUdpSocket Connect(LinuxUdpSocket to, SystemCalls? calls = null) => Connect(to, OwnLoopback.Address, calls);

    private LinuxUdpSocket Connect(LinuxUdpSocket to, IPAddress address, SystemCalls? calls = null) =>
        Made((LinuxUdpSocket)UdpSocket.Connect(new IPEndPoint(address, to.LocalEndPoint.Port), Buffers(calls ?? _calls), 65_507));

    private LinuxUdpSocket Made(LinuxUdpSocket socket)
    {
        _sockets.Add(socket);
        return socket;
    }

    private SocketBuffers Buffers(SystemCalls calls) =>
        new(1 << 20, 1 << 20, Clamped: null, new NoPoller())
        {
            Pool = _pool,
            Calls = calls,
            SegmentationRefused = (_, error) => _refusals.Add(error),
        };

    /// <summary>Does nothing, because the spec calls Drain.</summary>
    private sealed class NoPoller : ISocketPoller
    {
        public void Add(IPolledSocket socket)
        {
        }

        public void Remove(IPolledSocket socket)
        {
        }
    }

    /// <summary>Refuses segmentation, and fails after a number of datagrams.</summary>
    private sealed unsafe class FailingAfter(int count, int error) : SystemCalls
    {
        private int _left = count;

        public override int SendMessage(System.Runtime.InteropServices.SafeHandle socket, in LibC.MessageHeader message) =>
            -InputOutput;

        public override int SendMessages(
            System.Runtime.InteropServices.SafeHandle socket, LibC.MultiMessageHeader* messages, uint count)
        {
            if (_left == 0)
                return -error;
            var taken = base.SendMessages(socket, messages, (uint)Math.Min(_left, (int)count));
            _left -= taken;
            return taken;
        }
    }

    private sealed class Recorder : IDatagramHandler
    {
        public List<(byte[] Bytes, int Port, LocalAddress Local)> Datagrams { get; } = [];

        public List<SocketError> Errors { get; } = [];

        public Exception? Cause { get; private set; }

        public void OnDatagram(ReadOnlySpan<byte> datagram, SocketAddress source, ReceiveBuffer? memory)
        {
            if (memory is not null)
                Assert.InRange(memory.OffsetOf(datagram), 0, ReceiveBuffer.Size - datagram.Length);
            if (OwnLoopback.IsStray(datagram))
                return;
            Datagrams.Add(
                (datagram.ToArray(), (source.Buffer.Span[2] << 8) | source.Buffer.Span[3], PathAddress.LocalOf(source)));
        }

        public void OnBatchEnd()
        {
        }

        public void OnNetworkError(SocketError error) => Errors.Add(error);

        public void OnStopped(Exception cause) => Cause = cause;
    }
}
