using System.Net;
using System.Net.Sockets;
using ActorUdp.Sockets;

namespace ActorUdp.TestKit.Tcp;

/// <summary>
/// A simulated TCP connection, as ActorUdp's own code sees it. It fails like a <see cref="NetworkStream"/>. Thread-safe.
/// </summary>
internal sealed class SimulatedStream(TcpMachine machine, TcpConnection connection) : Stream, ITcpConnection, ITcpUser
{
    private readonly Queue<ReadOnlyMemory<byte>> _unread = [];
    private readonly Signal _changed = new();

    // The bytes that were read of the first part.
    private int _taken;
    private bool _isOpen;
    private SocketError? _end;

    /// <summary>Called when the handshake is complete.</summary>
    public Action<ITcpConnection>? Opened { get; init; }

    public Stream Stream => this;

    public IPEndPoint Remote => connection.Remote;

    public bool IsSilent
    {
        get
        {
            lock (machine.Lock)
                return _unread.Count == 0 && _end is null;
        }
    }

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <exception cref="SocketException">The connection is refused.</exception>
    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _changed.UntilAsync(machine.Lock, () => _isOpen || _end is not null, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            Dispose();
            throw;
        }
        if (!_isOpen)
            throw new SocketException((int)_end!);
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (IsSilent)
            await _changed.UntilAsync(machine.Lock, () => !IsSilent, cancellationToken).ConfigureAwait(false);
        lock (machine.Lock)
        {
            if (_unread.Count == 0)
                return _end == SocketError.Success ? 0 : throw Failure(_end!.Value);
            return Take(buffer.Span);
        }
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Write(buffer.Span);
        return ValueTask.CompletedTask;
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        lock (machine.Lock)
        {
            if (!connection.IsWritable)
                throw Failure(SocketError.Shutdown);
            connection.Write(buffer.ToArray());
        }
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
        // Each write is sent at once.
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public void Configure(Action<Socket> configure)
    {
        // There is no socket.
    }

    public void EndSending()
    {
        lock (machine.Lock)
            connection.Close();
    }

    public void OnOpened()
    {
        _isOpen = true;
        _changed.Set();
        Opened?.Invoke(this);
    }

    public void OnBytes(ReadOnlyMemory<byte> bytes)
    {
        _unread.Enqueue(bytes);
        _changed.Set();
    }

    public void OnEnded(SocketError error)
    {
        _end ??= error;
        _changed.Set();
    }

    protected override void Dispose(bool disposing)
    {
        lock (machine.Lock)
        {
            connection.Abandon();
            _unread.Clear();
            OnEnded(SocketError.OperationAborted);
        }
        base.Dispose(disposing);
    }

    private int Take(Span<byte> buffer)
    {
        var total = 0;
        while (total < buffer.Length && _unread.TryPeek(out var part))
        {
            var count = Math.Min(buffer.Length - total, part.Length - _taken);
            part.Span.Slice(_taken, count).CopyTo(buffer[total..]);
            total += count;
            _taken += count;
            if (_taken == part.Length)
            {
                _unread.Dequeue();
                _taken = 0;
            }
        }
        return total;
    }

    private static IOException Failure(SocketError error) =>
        new($"The connection has ended: {error}", new SocketException((int)error));
}
