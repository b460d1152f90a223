namespace ActorUdp.TestKit.Http;

/// <summary>Passes each write to a function. A flush is an empty write, because it sends the headers.</summary>
internal sealed class ResponseStream(Func<ReadOnlyMemory<byte>, Task> write) : Stream
{
    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        cancellationToken.IsCancellationRequested ? ValueTask.FromCanceled(cancellationToken) : new(write(buffer));

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override void Write(byte[] buffer, int offset, int count) =>
        write(buffer.AsMemory(offset, count)).GetAwaiter().GetResult();

    public override Task FlushAsync(CancellationToken cancellationToken) => WriteAsync([], 0, 0, cancellationToken);

    public override void Flush() => Write([], 0, 0);

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
