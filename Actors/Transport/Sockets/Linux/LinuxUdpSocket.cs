using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using ActorUdp.Protocol.Wire;
using static ActorUdp.Sockets.Linux.LibC;
using static ActorUdp.Sockets.Linux.SystemErrors;

namespace ActorUdp.Sockets.Linux;

/// <summary>
/// Sends and receives many datagrams with one system call: UDP_SEGMENT (Linux 4.18) and UDP_GRO (Linux 5.0). Uses sendmmsg if the
/// system refuses segmentation, and a call for each datagram if it refuses that, too. One thread waits for all of these sockets.
/// </summary>
internal sealed class LinuxUdpSocket : UdpSocket, IDatagramSocket, IPolledSocket
{
    // Limits of one Drain. Large enough to empty the system's buffer faster than it fills, and small enough not to delay the
    // actors.
    private const int MaximumReceives = 64;
    private const int MaximumBytes = 256 * 1024;

    // Receiving from a closed socket would throw, and .NET calls the application's listeners for metrics about each exception.
    private readonly Lock _closing = new();

    private readonly ISocketPoller _poller;
    private readonly ReceivePool _pool;
    private readonly BatchSender _sender;
    private readonly SocketAddress _source;
    private readonly Action<IPEndPoint, SocketError>? _segmentationRefused;
    private readonly Action<long>? _overflowed;

    // The system refuses segmentation for datagrams of this size and above.
    private volatile int _segmentationLimit = int.MaxValue;
    private IDatagramHandler? _handler;

    // Only used by the poller's thread. The number of batches since the last long one.
    private int _batchesSinceLong = BatchReceiver.MaximumBatches;

    // The value of BatchReceiver.Polls at the last Drain.
    private long _lastPoll;

    // The last reported number of datagrams that the system has dropped.
    private uint _dropped;

    /// <param name="socket">The socket. This object now owns it.</param>
    /// <param name="connected">Whether it is connected.</param>
    /// <param name="buffers">The poller, the pool and the callbacks.</param>
    public LinuxUdpSocket(Socket socket, bool connected, SocketBuffers buffers)
        : base(socket, connected)
    {
        _poller = buffers.Poller!;
        _pool = buffers.Pool;
        _sender = new BatchSender(buffers.Calls, socket.SafeHandle);
        _source = NewSource(buffers.Options);
        _segmentationRefused = buffers.SegmentationRefused;
        _overflowed = buffers.Overflowed;
        if (LocalEndPoint is UnixEndPoint)
        {
            // Unix sockets have no segmentation, and would send a batch as one datagram.
            _segmentationLimit = 0;
            return;
        }

        // Each batch names its own segment size. A system without the option may ignore that, and send one large datagram.
        if (!buffers.Options.TrySet(socket, SocketOption.LinuxSegment, 0))
            _segmentationLimit = 0;
        buffers.Options.TrySet(socket, SocketOption.LinuxCoalesce, 1);
        CountsOverflows = buffers.Options.TrySet(socket, SocketOption.LinuxCountDrops, 1);
    }

    /// <summary>Whether this is Linux, with the expected structures.</summary>
    public static bool IsSupported { get; } = Probe();

    public SafeHandle Handle => Socket.SafeHandle;

    public bool SendsBatches => _segmentationLimit > 0;

    public bool CountsOverflows { get; }

    public override SocketError SendTo(ReadOnlySpan<byte> datagram, SocketAddress to)
    {
        if (datagram.Length > LargestSent)
            return SocketError.MessageSize;
        try
        {
            return IsDisposed ? SocketError.OperationAborted : ToSocketError(_sender.SendOne(datagram, NameOf(to)));
        }
        catch (ObjectDisposedException)
        {
            return SocketError.OperationAborted;
        }
    }

    public SocketError SendBatch(ReadOnlySpan<byte> batch, int segment, SocketAddress to, out int sent)
    {
        SocketError error;
        if (batch.Length <= segment)
        {
            error = SendTo(batch, to);
            sent = error == SocketError.Success ? batch.Length : 0;
            return error;
        }
        sent = 0;
        if (segment > LargestSent)
            return SocketError.MessageSize;
        try
        {
            return IsDisposed ? SocketError.OperationAborted : ToSocketError(Send(batch, segment, NameOf(to), out sent));
        }
        catch (ObjectDisposedException)
        {
            return SocketError.OperationAborted;
        }
    }

    public SocketError SendBatch(Span<byte> batch, DatagramParts parts, int segment, SocketAddress to, out int sent)
    {
        var isWhole = batch.Length <= segment || segment < _segmentationLimit;
        var mayGather = parts.Count > 0 && isWhole && segment <= LargestSent;
        if (mayGather && TryGather(batch, parts, segment, to, out var error))
        {
            sent = error == SocketError.Success ? batch.Length : 0;
            return error;
        }
        parts.CopyTo(batch);
        return SendBatch(batch, segment, to, out sent);
    }

    /// <exception cref="SocketException">The system can't watch another socket.</exception>
    public override void Start(IDatagramHandler handler)
    {
        _handler = handler;
        _poller.Add(this);
    }

    public void Drain(BatchReceiver receiver)
    {
        var buffer = _pool.Rent();
        try
        {
            Drain(receiver, _handler!, ref buffer);
        }
        catch (ObjectDisposedException) when (IsDisposed)
        {
            // Another thread has closed the socket.
        }
        catch (Exception e)
        {
            _poller.Remove(this);
            if (!IsDisposed)
                _handler!.OnStopped(e);
        }
        finally
        {
            buffer.Release();
        }
    }

    public override void Dispose()
    {
        _poller.Remove(this);
        lock (_closing)
            base.Dispose();
    }

    private static bool Probe()
    {
        if (!OperatingSystem.IsLinux())
            return false;
        try
        {
            _ = ControlSpace(0);
            return true;
        }
        catch (TypeInitializationException)
        {
            return false;
        }
    }

    private SocketAddress NewSource(SocketOptions options)
    {
        var any = NewSource();
        if (IsConnected || !PacketInformation.IsNeeded(LocalEndPoint))
            return any;
        PacketInformation.Enable(Socket, options);
        return new PathAddress(any.Family, any.Size);
    }

    private SocketAddress? NameOf(SocketAddress to) => IsConnected ? null : to;

    /// <returns>False if the system refuses segmentation. The parts must then be copied.</returns>
    private bool TryGather(ReadOnlySpan<byte> batch, DatagramParts parts, int segment, SocketAddress to, out SocketError error)
    {
        error = SocketError.OperationAborted;
        try
        {
            if (IsDisposed)
                return true;
            var result = _sender.SendGathered(batch, parts, segment, NameOf(to));
            error = ToSocketError(result);
            return batch.Length <= segment || !IsSegmentationRefused(result);
        }
        catch (ObjectDisposedException)
        {
            return true;
        }
    }

    // The device doesn't support segmentation, or the kernel refuses it for these datagrams.
    private static bool IsSegmentationRefused(int error) => error is InputOutput or Invalid or NotSupported or MessageSize;

    private int Send(ReadOnlySpan<byte> batch, int segment, SocketAddress? to, out int sent)
    {
        var refusal = 0;
        if (segment < _segmentationLimit)
        {
            refusal = _sender.SendSegmented(batch, segment, to);
            if (!IsSegmentationRefused(refusal))
            {
                sent = refusal == 0 ? batch.Length : 0;
                return refusal;
            }
        }
        var error = _sender.SendSeparately(batch, segment, to, out sent);
        if (refusal != 0 && sent > 0)
            DisableSegmentation(refusal, segment);
        return error;
    }

    /// <summary>Disables segmentation for datagrams of this size and above, after sending them separately has worked.</summary>
    private void DisableSegmentation(int error, int segment)
    {
        var first = _segmentationLimit == int.MaxValue;

        // EIO: there is no checksum offload, so segmentation never works. Other errors may only concern datagrams of this size,
        // for example those above the MTU of the interface.
        _segmentationLimit = error == InputOutput ? 0 : segment;
        if (first)
            _segmentationRefused?.Invoke(LocalEndPoint, ToSocketError(error));
    }

    private void Drain(BatchReceiver receiver, IDatagramHandler handler, ref ReceiveBuffer buffer)
    {
        // A socket that is readable in consecutive polls probably has several datagrams.
        var isBusy = receiver.Polls - _lastPoll <= 1;
        _lastPoll = receiver.Polls;
        var taken = 0;
        for (var i = 0; i < MaximumReceives && taken < MaximumBytes;)
        {
            // Only the first batch can stay in its buffer, so receive one at a time while there are long batches. A connected
            // socket also receives one at a time, because the kernel has already coalesced the datagrams of its peer.
            var wanted = isBusy && !IsConnected && _batchesSinceLong >= BatchReceiver.MaximumBatches
                ? BatchReceiver.MaximumBatches
                : 1;
            int error, received;
            lock (_closing)
            {
                if (IsDisposed)
                    return;
                error = receiver.Receive(Socket.SafeHandle, buffer, wanted, out received);
            }
            if (error is not (0 or Again))
            {
                OnReceiveFailed(handler, ToSocketError(error));
                i++;
                continue;
            }
            OnReceiveWorked();
            if (error == Again)
                break;
            taken += Deliver(handler, receiver, received, buffer, out var isSingle);
            if (received < wanted || (i == 0 && wanted == 1 && isSingle))
            {
                // The socket is probably empty. The next poll finds out as cheaply as another call.
                break;
            }
            i += received;
            isBusy = true;
            if (buffer.ShouldKeep)
            {
                // The handler may have kept a reference. Rent before releasing, so that the caller always has a buffer to
                // release.
                var full = buffer;
                buffer = _pool.Rent();
                full.Release();
            }
        }
        handler.OnBatchEnd();
    }

    /// <summary>Passes the received datagrams to the handler. It can only keep a reference to the first batch.</summary>
    /// <returns>The number of bytes.</returns>
    private int Deliver(IDatagramHandler handler, BatchReceiver receiver, int received, ReceiveBuffer first, out bool isSingle)
    {
        var taken = 0;
        isSingle = false;
        for (var i = 0; i < received; i++)
        {
            var batch = receiver.Take(i, IsConnected ? null : _source, out var segment);
            var memory = i == 0 && first.ShouldKeep ? first : null;
            isSingle = batch.Length <= segment;
            if (receiver.Dropped != 0 && receiver.Dropped != _dropped)
            {
                // The system's counter overflows after 2^32.
                _overflowed?.Invoke(unchecked(receiver.Dropped - _dropped));
                _dropped = receiver.Dropped;
            }
            _batchesSinceLong = ReceiveBuffer.IsLong(batch.Length)
                ? 0
                : Math.Min(_batchesSinceLong + 1, BatchReceiver.MaximumBatches);
            taken += batch.Length;
            var offset = 0;
            do
            {
                var length = Math.Min(segment, batch.Length - offset);
                handler.OnDatagram(batch.Slice(offset, length), _source, memory);
                offset += length;
            }
            while (offset < batch.Length);
        }
        return taken;
    }
}
