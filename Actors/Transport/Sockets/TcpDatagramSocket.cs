using System.Buffers;
using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Sockets;

/// <summary>
/// A "socket" whose datagrams travel over a TCP connection or a WebSocket, each after its length (docs/internals/wire.md). Loss
/// recovery and congestion control work as over UDP, so a connection can change its path at any time. Sending is thread-safe and
/// never waits.
/// </summary>
internal sealed class TcpDatagramSocket : IDatagramSocket
{
    /// <summary>The size in bytes of the length before each datagram.</summary>
    public const int LengthSize = sizeof(ushort);

    // Data that waits here or in the system delays control messages. Twice this size can wait here.
    private const int MaximumWaiting = 128 << 10;
    private const int MaximumUnsent = 128 << 10;

    private readonly Lock _lock = new();
    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Stream _stream;
    private readonly ReceivePool _pool;
    private readonly ITimer _timer;
    private byte[] _waiting = [];
    private int _waitingBytes;
    private bool _isSending;
    private bool _isClosed;
    private volatile bool _hasReceived;

    /// <param name="socket">The connected socket, which this object owns.</param>
    /// <param name="pool">The pool of receive buffers.</param>
    /// <param name="time">Measures the timeouts.</param>
    /// <param name="firstTimeout">The connection is closed if no datagram arrives for this time at first,</param>
    /// <param name="idleTimeout">or for this time later.</param>
    /// <param name="options">Sets the options; null: those of the system.</param>
    /// <exception cref="SocketException">The connection has ended.</exception>
    /// <exception cref="IOException">The connection has ended.</exception>
    public TcpDatagramSocket(
        Socket socket, ReceivePool pool, TimeProvider time, TimeSpan firstTimeout, TimeSpan idleTimeout,
        SocketOptions? options = null)
        : this(
            new NetworkStream(socket, ownsSocket: true), socket.RemoteEndPoint!.Serialize(),
            pool, time, firstTimeout, idleTimeout)
    {
        LocalEndPoint = (IPEndPoint)socket.LocalEndPoint!;

        // Last, because .NET may regard a socket as disconnected after a refusal, although it works.
        options ??= SocketOptions.Instance;
        options.TrySet(socket, SocketOption.NoDelay, 1);
        if (OperatingSystem.IsLinux())
            options.TrySet(socket, SocketOption.LinuxUnsentLimit, MaximumUnsent);
    }

    /// <param name="stream">The connection, which this object owns. Disposing it must not block.</param>
    /// <param name="remote">The address of the other end.</param>
    /// <param name="pool">As above, like the other parameters.</param>
    /// <param name="time">Measures the timeouts.</param>
    /// <param name="firstTimeout">The first timeout.</param>
    /// <param name="idleTimeout">Later ones.</param>
    public TcpDatagramSocket(
        Stream stream, SocketAddress remote, ReceivePool pool, TimeProvider time, TimeSpan firstTimeout, TimeSpan idleTimeout)
    {
        _stream = stream;
        _pool = pool;
        Remote = remote;
        _timer = time.CreateTimer(_ => CloseIfIdle(), null, firstTimeout, idleTimeout);
    }

    /// <summary>The local address. Not known for WebSockets.</summary>
    public IPEndPoint LocalEndPoint { get; } = new(IPAddress.Any, 0);

    /// <summary>The address of the other end.</summary>
    public SocketAddress Remote { get; }

    /// <summary>Whether the datagrams travel over a WebSocket.</summary>
    public bool IsWebSocket => _stream is WebSocketStream;

    /// <summary>Completes when the connection is closed.</summary>
    public Task Closed => _closed.Task;

    /// <summary>Larger datagrams would only delay urgent ones.</summary>
    public int DatagramSize => 16 << 10;

    public bool IsOverTcp => true;

    /// <summary>Whether the connection has ended. Thread-safe.</summary>
    public bool IsClosed => Volatile.Read(ref _isClosed);

    /// <inheritdoc/>
    public void Start(IDatagramHandler handler) => _ = Task.Run(() => ReceiveAsync(handler));

    /// <inheritdoc/>
    public SocketError SendTo(ReadOnlySpan<byte> datagram, SocketAddress to) => SendBatch(datagram, datagram.Length, to, out _);

    /// <inheritdoc/>
    public SocketError SendBatch(ReadOnlySpan<byte> batch, int segment, SocketAddress to, out int sent)
    {
        sent = 0;
        lock (_lock)
        {
            while (sent < batch.Length && !_isClosed)
            {
                var datagram = batch.Slice(sent, Math.Min(segment, batch.Length - sent));
                if (_waitingBytes + LengthSize + datagram.Length > MaximumWaiting)
                    return SocketError.WouldBlock;
                if (_waiting.Length == 0)
                    _waiting = ArrayPool<byte>.Shared.Rent(MaximumWaiting);
                BinaryPrimitives.WriteUInt16LittleEndian(_waiting.AsSpan(_waitingBytes), (ushort)datagram.Length);
                datagram.CopyTo(_waiting.AsSpan(_waitingBytes + LengthSize));
                _waitingBytes += LengthSize + datagram.Length;
                sent += datagram.Length;
            }
            if (_isClosed)
                return SocketError.OperationAborted;
            if (_isSending)
                return SocketError.Success;
            _isSending = true;
        }

        // Usually, the system takes everything during this call.
        _ = SendWaitingAsync();
        return SocketError.Success;
    }

    /// <summary>Closes the connection. Data that waits is lost.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            if (_isClosed)
                return;
            _isClosed = true;
            Return(_waiting);
            _waiting = [];
        }
        _timer.Dispose();
        _ = CloseAsync();
    }

    private static void Return(byte[] buffer)
    {
        if (buffer.Length > 0)
            ArrayPool<byte>.Shared.Return(buffer);
    }

    private async Task CloseAsync()
    {
        try
        {
            await _stream.DisposeAsync().ConfigureAwait(false);
        }
        finally
        {
            _closed.SetResult();
        }
    }

    private void CloseIfIdle()
    {
        if (!_hasReceived)
            Dispose();
        _hasReceived = false;
    }

    private async Task SendWaitingAsync()
    {
        try
        {
            while (TryTake(out var buffer, out var length))
            {
                try
                {
                    await _stream.WriteAsync(buffer.AsMemory(0, length)).ConfigureAwait(false);
                }
                finally
                {
                    Return(buffer);
                }
            }
        }
        catch (Exception)
        {
            // The connection has ended. Each kind of stream has other exceptions for that.
            Dispose();
        }
    }

    private bool TryTake(out byte[] buffer, out int length)
    {
        lock (_lock)
        {
            (buffer, length) = (_waiting, _waitingBytes);
            (_waiting, _waitingBytes) = ([], 0);
            _isSending = length > 0 && !_isClosed;
            return _isSending;
        }
    }

    private async Task ReceiveAsync(IDatagramHandler handler)
    {
        Exception? cause = null;
        try
        {
            do
            {
                // Only waits, so that an idle connection needs no buffer.
                await _stream.ReadAsync(Memory<byte>.Empty).ConfigureAwait(false);
            }
            while (await ReceiveDatagramsAsync(handler).ConfigureAwait(false));
        }
        catch (Exception e)
        {
            cause = e;
        }
        Dispose();
        handler.OnStopped(cause ?? new SocketException((int)SocketError.ConnectionReset));
    }

    /// <summary>Receives until no incomplete datagram is left. Returns false if the connection must be closed.</summary>
    private async Task<bool> ReceiveDatagramsAsync(IDatagramHandler handler)
    {
        var buffer = _pool.Rent();
        try
        {
            var used = 0;
            do
            {
                var received = await _stream.ReadAsync(buffer.Memory.AsMemory(used)).ConfigureAwait(false);
                if (received == 0)
                    return false;
                used += received;
                var taken = Deliver(buffer.Memory.AsSpan(0, used), handler);
                if (taken < 0)
                    return false;
                buffer.Memory.AsSpan(taken, used - taken).CopyTo(buffer.Memory);
                used -= taken;

                // Connections on which data always waits must not keep the threads from others.
                await Task.Yield();
            }
            while (used > 0);

            return true;
        }
        finally
        {
            buffer.Release();
        }
    }

    /// <summary>Delivers all complete datagrams.</summary>
    /// <returns>The number of bytes that they use, or -1 if the other end doesn't use this protocol.</returns>
    private int Deliver(ReadOnlySpan<byte> received, IDatagramHandler handler)
    {
        var taken = 0;
        while (received.Length - taken >= LengthSize)
        {
            int length = BinaryPrimitives.ReadUInt16LittleEndian(received[taken..]);
            if (length is < Datagram.MinimumSize or > Datagram.MaximumSize)
            {
                taken = -1;
                break;
            }
            if (received.Length - taken - LengthSize < length)
                break;
            var datagram = received.Slice(taken + LengthSize, length);
            handler.OnDatagram(datagram, Remote, memory: null);
            if (PacketHeader.Read(datagram, out _) == Verdict.BadMagic)
            {
                taken = -1;
                break;
            }
            taken += LengthSize + length;
        }
        _hasReceived |= taken > 0;
        handler.OnBatchEnd();
        return taken;
    }
}
