using System.Buffers;
using System.IO.Pipelines;

namespace ActorUdp.Security;

/// <summary>
/// The bytes between an <see cref="System.Net.Security.SslStream"/> and the owner of its exchange. The stream's end is
/// asynchronous and continues where its scheduler says; the owner's end never waits.
/// </summary>
/// <param name="written">Called when there is something to take.</param>
/// <param name="reader">Runs what processes the received bytes.</param>
internal sealed class TlsPipe(Action written, PipeScheduler reader) : Stream
{
    /// <summary>The most bytes in each direction. A handshake with a few certificates needs 2 to 10 KB.</summary>
    public const int Limit = 64 << 10;

    private readonly Pipe _in =
        new(new PipeOptions(readerScheduler: reader, pauseWriterThreshold: 0, useSynchronizationContext: false));

    private readonly Pipe _out = new(new PipeOptions(pauseWriterThreshold: 0, useSynchronizationContext: false));
    private volatile bool _isClosed;
    private int _received;
    private int _read;
    private int _processed;
    private int _sent;
    private int _taken;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <summary>Whether the stream's end hasn't finished with all received bytes. The owner calls it.</summary>
    public bool IsComputing => Volatile.Read(ref _processed) != _received;

    /// <summary>Takes bytes of the other end. The owner calls it.</summary>
    /// <returns>False if they are more than allowed. They are dropped then.</returns>
    public bool Receive(ReadOnlySpan<byte> bytes)
    {
        if (_isClosed || bytes.Length > Limit - _received)
            return _isClosed;
        _received += bytes.Length;
        Write(_in.Writer, bytes);
        return true;
    }

    /// <summary>Writes the next bytes for the other end. The owner calls it.</summary>
    public int Take(Span<byte> target)
    {
        // The owner asks often. During a flood, most handshakes have nothing new.
        if (Volatile.Read(ref _sent) == _taken || _isClosed || !_out.Reader.TryRead(out var result))
            return 0;
        var taken = Read(_out.Reader, result, target);
        _taken += taken;
        return taken;
    }

    /// <summary>Ends the stream for its reader. The owner calls it.</summary>
    public void CloseOwnerEnd()
    {
        _isClosed = true;
        _in.Writer.Complete();
        _out.Reader.Complete();
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Volatile.Write(ref _processed, _read);
        var result = await _in.Reader.ReadAsync(cancellationToken).ConfigureAwait(false);
        var read = Read(_in.Reader, result, _isClosed ? [] : buffer.Span);
        _read += read;
        return read;
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (buffer.Length > Limit - _sent)
            throw new IOException($"The handshake needs more than {Limit} bytes; is the certificate's chain too long?");
        _sent += buffer.Length;
        Write(_out.Writer, buffer.Span);
        written();
        return ValueTask.CompletedTask;
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        _in.Reader.Complete();
        _out.Writer.Complete();
        base.Dispose(disposing);
    }

    private static int Read(PipeReader reader, ReadResult result, Span<byte> target)
    {
        var size = (int)Math.Min(target.Length, result.Buffer.Length);
        var next = result.Buffer.Slice(0, size);
        next.CopyTo(target);
        reader.AdvanceTo(next.End);
        return size;
    }

    // Without a threshold, a flush is complete at once.
    private static void Write(PipeWriter writer, ReadOnlySpan<byte> bytes)
    {
        writer.Write(bytes);
        _ = writer.FlushAsync().GetAwaiter().GetResult();
    }
}
