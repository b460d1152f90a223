using System.Security.Cryptography;
using ActorUdp.Protocol;

namespace ActorUdp.Streams;

/// <summary>
/// Reads the content of a stream in chunks, computes its hash, and keeps the chunks until the receiver has stored them. So most
/// losses need no second reading. Used by one caller at a time.
/// </summary>
/// <param name="id">The stream's ID.</param>
/// <param name="content">The content.</param>
/// <param name="chunkLength">The bytes of content in a chunk.</param>
/// <param name="onFailed">Gets what the content throws.</param>
internal sealed class StreamWindow(Guid id, StreamContent content, int chunkLength, Action<Exception> onFailed) : IDisposable
{
    private readonly IncrementalHash _incremental = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly Queue<Chunk> _kept = [];
    private readonly Stack<byte[]> _free = [];
    private long _read;
    private long _hashed;

    /// <summary>The length of the content, once its end was read.</summary>
    public long? Length { get; private set; }

    /// <summary>The SHA-256 of the whole content, once its end was read.</summary>
    public byte[] Hash { get; private set; } = [];

    /// <summary>Releases chunks that the receiver has stored.</summary>
    public void Release(long stored)
    {
        while (_kept.TryPeek(out var chunk) && chunk.End <= stored)
        {
            // The transport may still send this buffer again, because acknowledgements are later than the receiver's report. The
            // receiver ignores such a repetition, so the buffer can get new content.
            _free.Push(_kept.Dequeue().Buffer);
        }
    }

    /// <summary>Returns the chunk with the byte at a position, or null at the end of the content.</summary>
    /// <exception cref="StreamContentException">The content can't be read again, or has changed.</exception>
    public async ValueTask<Chunk?> ReadAsync(long position, CancellationToken cancellationToken)
    {
        if (_kept.TryPeek(out var first) ? position < first.Offset : position < _read)
            Rewind(position);
        foreach (var kept in _kept)
        {
            if (position < kept.End)
                return kept;
        }
        while (true)
        {
            if (!_free.TryPop(out var buffer))
                buffer = GC.AllocateUninitializedArray<byte>(StreamFrame.Chunk.HeaderLength + chunkLength);
            var offset = _read;
            var length = await FillAsync(buffer.AsMemory(StreamFrame.Chunk.HeaderLength), cancellationToken).ConfigureAwait(true);
            Append(buffer.AsSpan(StreamFrame.Chunk.HeaderLength, length));
            if (length < chunkLength)
                End();
            var chunk = new Chunk(buffer, offset, length);
            if (position < chunk.End)
            {
                StreamFrame.Chunk.WriteHeader(buffer, id, offset);
                _kept.Enqueue(chunk);
                return chunk;
            }

            // An earlier attempt has stored these bytes.
            _free.Push(buffer);
            if (Length is not null)
                return null;

            // Reading them for the hash may take minutes. The caller continues to talk to the receiver.
            cancellationToken.ThrowIfCancellationRequested();
            await Task.Yield();
        }
    }

    public void Dispose() => _incremental.Dispose();

    private async ValueTask<int> FillAsync(Memory<byte> target, CancellationToken cancellationToken)
    {
        content.IsBegun = true;
        try
        {
            return await content.ReadAsync(target, cancellationToken).ConfigureAwait(true);
        }
        catch (Exception e) when (e is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            throw Failure(e);
        }
    }

    private T Ask<T>(Func<T> question)
    {
        try
        {
            return question();
        }
        catch (Exception e)
        {
            throw Failure(e);
        }
    }

    // The application's stream or sequence can throw anything.
    private StreamContentException Failure(Exception thrown)
    {
        onFailed(thrown);
        return new StreamContentException(thrown.Message, thrown);
    }

    private void Rewind(long position)
    {
        if (!Ask(() => content.TryRewind(position)))
        {
            throw new StreamContentException(
                "the receiver has lost bytes that it had stored, and this content can't be read twice; "
                    + "use a file or a seekable stream");
        }
        _kept.Clear();
        _read = position;
    }

    private void Append(ReadOnlySpan<byte> bytes)
    {
        // Bytes that are read again are in the hash already.
        var known = Math.Clamp(_hashed - _read, 0, bytes.Length);
        _read += bytes.Length;
        StreamThreads.Append(_incremental, bytes[(int)known..]);
        _hashed = Math.Max(_hashed, _read);
    }

    private void End()
    {
        var change = Ask(content.FindChange);
        if (content.Length >= 0 && content.Length != _read)
            change ??= $"the content has {_read} bytes, but had {content.Length} at the beginning";
        if (change is not null || (Length ?? _read) != _read)
            throw new StreamContentException(change ?? "the content has changed");
        Length = _read;
        Hash = Hash.Length > 0 ? Hash : _incremental.GetHashAndReset();
    }

    /// <summary>Consecutive bytes of the content.</summary>
    /// <param name="Buffer">The header, and the bytes.</param>
    /// <param name="Offset">Their position in the content.</param>
    /// <param name="Length">The number of bytes.</param>
    internal readonly record struct Chunk(byte[] Buffer, long Offset, int Length)
    {
        public long End => Offset + Length;

        public ReadOnlyMemory<byte> Message => Buffer.AsMemory(0, StreamFrame.Chunk.HeaderLength + Length);
    }
}

/// <summary>The content of a stream can't be sent.</summary>
internal sealed class StreamContentException(string message, Exception? cause = null) : Exception(message, cause);
