using System.Net;
using System.Net.Sockets;
using System.Threading.Tasks.Sources;

namespace ActorUdp.Sockets;

/// <summary>
/// A socket that uses only .NET, for all systems. It sends and receives one datagram per call. Specs override
/// <see cref="PeekAsync"/> and <see cref="Take"/> to imitate other systems.
/// </summary>
internal class ManagedUdpSocket : UdpSocket
{
    // Large enough to amortise the wake-up of the actor, and small enough not to delay acknowledgements.
    private const int MaximumBatch = 64;

    // One byte more than the largest allowed datagram, to detect longer ones instead of truncating them.
    private readonly int _maximumDatagram;
    private readonly ReceivePool _pool;

    // Held while datagrams are taken.
    private readonly Lock _taking = new();
    private readonly SocketAddress _source;

    // Whether the datagram that the last peek has found may be gone.
    private bool _wasHelped;

    public ManagedUdpSocket(Socket socket, bool connected, int maximumDatagram, ReceivePool pool)
        : base(socket, connected)
    {
        _maximumDatagram = maximumDatagram + 1;
        _pool = pool;
        _source = NewSource();

        // Nobody may wait for a full send buffer, or for a datagram that the system has dropped because of a wrong checksum.
        socket.Blocking = false;
    }

    public PortableSockets? Group { get; init; }

    public override SocketError SendTo(ReadOnlySpan<byte> datagram, SocketAddress to)
    {
        if (IsDisposed)
            return SocketError.OperationAborted;
        if (datagram.Length > LargestSent)
            return SocketError.MessageSize;
        try
        {
            if (IsConnected)
            {
                Socket.Send(datagram, SocketFlags.None, out var error);
                if (error == SocketError.MessageSize)
                {
                    // It may be an ICMP message about an earlier datagram, which each call reports only once.
                    Socket.Send(datagram, SocketFlags.None, out error);
                }
                return error;
            }
            Socket.SendTo(datagram, SocketFlags.None, to);
            return SocketError.Success;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode;
        }
        catch (ObjectDisposedException)
        {
            return SocketError.OperationAborted;
        }
    }

    public override void Start(IDatagramHandler handler)
    {
        Group?.Add(this, handler);
        _ = Task.Run(() => RunLoop(handler));
    }

    /// <summary>Takes waiting datagrams on the caller's thread, unless the thread pool is doing that.</summary>
    public void ReceiveNow(IDatagramHandler handler)
    {
        if (!_taking.TryEnter())
            return;
        try
        {
            if (IsDisposed || Socket.Available == 0)
                return;
            _wasHelped = true;
            Drain(handler, SocketError.Success);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The loop reports a broken socket.
        }
        finally
        {
            _taking.Exit();
        }
    }

    /// <summary>Waits for a datagram or an error.</summary>
    protected virtual ValueTask<SocketError> PeekAsync(Arrival arrival) => arrival.At(Socket);

    /// <summary>Takes a datagram or an error without waiting.</summary>
    protected virtual SocketError Take(Span<byte> buffer, SocketAddress source, out int length)
    {
        if (IsConnected)
        {
            length = Socket.Receive(buffer, SocketFlags.None, out var error);
            return error;
        }
        try
        {
            // The last address may have been shorter.
            source.Size = source.Buffer.Length;
            length = Socket.ReceiveFrom(buffer, SocketFlags.None, source);
            return SocketError.Success;
        }
        catch (SocketException e)
        {
            length = 0;
            return e.SocketErrorCode;
        }
    }

    private async Task RunLoop(IDatagramHandler handler)
    {
        try
        {
            await Receive(handler).ConfigureAwait(false);
        }
        catch (Exception e) when (!IsDisposed)
        {
            handler.OnStopped(e);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException or OperationCanceledException)
        {
            // Dispose has closed the socket, which ends the loop.
        }
        finally
        {
            Group?.Remove(this);
        }
    }

    /// <summary>Reads until the socket is disposed, or until a permanent error.</summary>
    private async Task Receive(IDatagramHandler handler)
    {
        using var arrival = new Arrival();
        while (!IsDisposed)
        {
            var peek = PeekAsync(arrival);
            if (!peek.IsCompleted)
            {
                // A broken socket fails at once. One that waits only gets errors from the network, however many.
                OnReceiveWorked();
            }
            var error = await peek.ConfigureAwait(false);
            if (IsDisposed)
                return;

            // Windows reports datagrams that are longer than the buffer.
            if (error == SocketError.MessageSize)
                error = SocketError.Success;
            lock (_taking)
            {
                if (!_wasHelped || error != SocketError.Success || Socket.Available > 0)
                    Drain(handler, error);
                _wasHelped = false;
            }
        }
    }

    private void Drain(IDatagramHandler handler, SocketError peeked)
    {
        var buffer = _pool.Rent();
        try
        {
            Drain(handler, buffer.Memory.AsSpan(0, _maximumDatagram), _source, peeked);
        }
        finally
        {
            buffer.Release();
        }
    }

    /// <summary>
    /// Also receives after an error of the peek. On Linux, the peek has taken that error. On Windows, it stays in front of all
    /// datagrams until a receive takes it (libuv, src/win/udp.c).
    /// </summary>
    private void Drain(IDatagramHandler handler, Span<byte> buffer, SocketAddress source, SocketError peeked)
    {
        var batch = 0;
        do
        {
            var error = Take(buffer, source, out var length);
            if (batch == 0 && peeked != SocketError.Success && peeked != error)
            {
                OnReceiveFailed(handler, peeked);
                if (error == SocketError.WouldBlock)
                    return;
            }
            switch (error)
            {
                case SocketError.Success:
                    OnReceiveWorked();
                    handler.OnDatagram(buffer[..length], source, memory: null);
                    break;
                case SocketError.WouldBlock or SocketError.MessageSize:
                    // The system has dropped a datagram, because its checksum is wrong, or because it is too long (Windows).
                    handler.OnNetworkError(error);
                    break;
                default:
                    OnReceiveFailed(handler, error);
                    break;
            }
            batch++;
        }
        while (batch < MaximumBatch && !IsDisposed && Socket.Available > 0);

        handler.OnBatchEnd();
    }

    /// <summary>
    /// Waits for a datagram. Only peeks, so that a waiting socket needs no receive buffer.
    /// Returns errors, because exceptions are slow.
    /// </summary>
    protected sealed class Arrival : SocketAsyncEventArgs, IValueTaskSource<SocketError>
    {
        private ManualResetValueTaskSourceCore<SocketError> _source;

        public Arrival() => SetBuffer(new byte[1]);

        public ValueTask<SocketError> At(Socket socket)
        {
            _source.Reset();

            // The last call has replaced them.
            SocketFlags = SocketFlags.Peek;
            return socket.ReceiveAsync(this) ? new(this, _source.Version) : new(SocketError);
        }

        SocketError IValueTaskSource<SocketError>.GetResult(short token) => _source.GetResult(token);

        ValueTaskSourceStatus IValueTaskSource<SocketError>.GetStatus(short token) => _source.GetStatus(token);

        void IValueTaskSource<SocketError>.OnCompleted(
            Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
            _source.OnCompleted(continuation, state, token, flags);

        protected override void OnCompleted(SocketAsyncEventArgs e) => _source.SetResult(SocketError);
    }
}
