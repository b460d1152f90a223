using System.IO.Pipelines;
using ActorUdp.Security;

namespace ActorUdp.Remote.Tcp;

/// <summary>
/// The stream below TLS on a TCP connection. During a handshake, it limits the bytes, lets the <see cref="HandshakeScheduler"/>
/// decide when they are processed, and never reads beyond a record: the next one may belong to the previous handshake.
/// </summary>
/// <param name="inner">The connection.</param>
/// <param name="head">What was already read from it.</param>
internal sealed class TlsInnerStream(Stream inner, ReadOnlyMemory<byte> head = default) : Stream
{
    private const int RecordHeadSize = 5;

    private ReadOnlyMemory<byte> _unread = head;
    private bool _isInRecord;
    private PipeScheduler? _gate;
    private int _received;

    /// <summary>Whether the other end has sent the head of a TLS record.</summary>
    public bool SpeaksTls { get; private set; }

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public void BeginHandshake(PipeScheduler gate) => (_gate, _received) = (gate, 0);

    public void EndHandshake() => _gate = null;

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _isInRecord ? new(Take(buffer))
        : _gate is null ? inner.ReadAsync(buffer, cancellationToken)
        : ReadRecordAsync(_gate, buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        inner.WriteAsync(buffer, cancellationToken);

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => inner.Write(buffer, offset, count);

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    private async ValueTask<int> ReadRecordAsync(PipeScheduler gate, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var record = new byte[RecordHeadSize];
        _unread.CopyTo(record);
        await inner.ReadExactlyAsync(record.AsMemory(_unread.Length), cancellationToken).ConfigureAwait(false);
        if (record is not [>= 0x14 and <= 0x17, 3, ..])
            throw new IOException("the other end has sent something else than TLS");
        SpeaksTls = true;
        var size = RecordHeadSize + (record[3] << 8) + record[4];
        if ((_received += size) > TlsPipe.Limit)
            throw new IOException($"the handshake has more than {TlsPipe.Limit} bytes");
        Array.Resize(ref record, size);
        await inner.ReadExactlyAsync(record.AsMemory(RecordHeadSize), cancellationToken).ConfigureAwait(false);
        (_unread, _isInRecord) = (record, true);

        // The caller continues within the turn.
        var turn = new TaskCompletionSource();
        gate.Schedule(static state => ((TaskCompletionSource)state!).SetResult(), turn);
        await turn.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        return Take(buffer);
    }

    private int Take(Memory<byte> buffer)
    {
        var count = Math.Min(buffer.Length, _unread.Length);
        _unread[..count].CopyTo(buffer);
        _unread = _unread[count..];
        _isInRecord = !_unread.IsEmpty;
        return count;
    }
}
