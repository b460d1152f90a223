using System.Security.Cryptography;
using System.Text;
using ActorUdp.Protocol;
using Microsoft.Win32.SafeHandles;

namespace ActorUdp.Streams;

/// <summary>The bytes of a stream to send. Used by one caller at a time.</summary>
internal abstract class StreamContent : IAsyncDisposable
{
    /// <summary>The number of bytes, or <see cref="StreamFrame.Offer.UnknownLength"/>.</summary>
    public virtual long Length => StreamFrame.Offer.UnknownLength;

    /// <summary>Identifies the content; null if nothing does.</summary>
    public virtual Guid? Id => null;

    /// <summary>Whether everybody may read the source. False if that isn't known.</summary>
    public virtual bool IsPublic => false;

    /// <summary>Whether a read was begun. Content that can't be read twice is then used up.</summary>
    public bool IsBegun { get; set; }

    /// <summary>
    /// Completes when code of the application that outlasts <see cref="DisposeAsync"/> has ended, with its exception.
    /// </summary>
    public Task Stopped { get; protected set; } = Task.CompletedTask;

    /// <summary>Fills the target with the next bytes. Returns fewer only at the end of the content.</summary>
    public abstract ValueTask<int> ReadAsync(Memory<byte> target, CancellationToken cancellationToken);

    /// <summary>Continues at an earlier position. Returns false if the content can't be read twice.</summary>
    public virtual bool TryRewind(long position) => false;

    /// <summary>Returns how the content has changed since the beginning, or null.</summary>
    public virtual string? FindChange() => null;

    public virtual ValueTask DisposeAsync() => ValueTask.CompletedTask;
}

/// <summary>A regular file.</summary>
internal sealed class FileContent : StreamContent
{
    private readonly string _path;
    private readonly SafeFileHandle _handle;
    private readonly DateTime _changed;
    private long _position;

    /// <exception cref="IOException">The file doesn't exist, can't be read, or is none.</exception>
    /// <exception cref="UnauthorizedAccessException">The file can't be read.</exception>
    public FileContent(string path)
    {
        _path = path;

        // Otherwise, Windows refuses a file that has a writer, and keeps writers out. FindChange notices what they do.
        _handle = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete, options: FileOptions.SequentialScan);
        if (HasNoLength(_handle))
        {
            _handle.Dispose();
            throw new IOException($"{path} is a pipe or a device. Open it as a stream.");
        }
        _changed = File.GetLastWriteTimeUtc(_handle);
        Length = RandomAccess.GetLength(_handle);
        IsPublic = Readers.IsPublic(_handle);
        var identity = Encoding.UTF8.GetBytes($"{Path.GetFileName(path)}\n{Length}\n{_changed.Ticks}");
        Id = new Guid(SHA256.HashData(identity).AsSpan(0, 16));
    }

    public override long Length { get; }

    public override Guid? Id { get; }

    public override bool IsPublic { get; }

    public override ValueTask<int> ReadAsync(Memory<byte> target, CancellationToken cancellationToken)
    {
        var filled = 0;
        while (filled < target.Length && RandomAccess.Read(_handle, target.Span[filled..], _position) is > 0 and int read)
        {
            filled += read;
            _position += read;
        }
        return new(filled);
    }

    public override bool TryRewind(long position)
    {
        _position = position;
        return true;
    }

    public override string? FindChange() =>
        RandomAccess.GetLength(_handle) != Length || File.GetLastWriteTimeUtc(_handle) != _changed
            ? $"{_path} changed while it was sent"
            : null;

    public override ValueTask DisposeAsync()
    {
        _handle.Dispose();
        return ValueTask.CompletedTask;
    }

    // Pipes, devices and files of /proc have the length 0, although they have content.
    private static bool HasNoLength(SafeFileHandle handle)
    {
        try
        {
            return RandomAccess.GetLength(handle) == 0 && RandomAccess.Read(handle, stackalloc byte[1], 0) > 0;
        }
        catch (NotSupportedException)
        {
            return true;
        }
    }
}

/// <summary>A .NET stream from its current position on. The caller disposes it.</summary>
internal sealed class ReaderContent(Stream stream) : StreamContent
{
    private readonly long _start = stream.CanSeek ? stream.Position : 0;

    public override long Length { get; } = stream.CanSeek ? stream.Length - stream.Position : StreamFrame.Offer.UnknownLength;

    // The mode of anything else says nothing about its content.
    public override bool IsPublic { get; } =
        StreamThreads.IsRegularFile(stream) && Readers.IsPublic(((FileStream)stream).SafeFileHandle);

    public override async ValueTask<int> ReadAsync(Memory<byte> target, CancellationToken cancellationToken)
    {
        var filled = 0;
        while (filled < target.Length)
        {
            var read = await StreamThreads.ReadAsync(stream, target[filled..], cancellationToken).ConfigureAwait(true);
            if (read == 0)
                break;
            filled += read;
        }
        return filled;
    }

    public override bool TryRewind(long position)
    {
        if (stream.CanSeek)
            stream.Position = _start + position;
        return stream.CanSeek;
    }
}

/// <summary>A sequence of byte blocks.</summary>
internal sealed class SequenceContent(IAsyncEnumerable<ReadOnlyMemory<byte>> blocks) : StreamContent
{
    private IAsyncEnumerator<ReadOnlyMemory<byte>>? _enumerator;
    private Task<bool>? _step;
    private ReadOnlyMemory<byte> _rest;

    public override async ValueTask<int> ReadAsync(Memory<byte> target, CancellationToken cancellationToken)
    {
        _enumerator ??= blocks.GetAsyncEnumerator(cancellationToken);
        var filled = 0;
        while (filled < target.Length)
        {
            if (_rest.IsEmpty)
            {
                if (!await MoveNextAsync(_enumerator, cancellationToken).ConfigureAwait(true))
                    break;
                _rest = _enumerator.Current;
            }
            var length = Math.Min(_rest.Length, target.Length - filled);
            _rest[..length].CopyTo(target[filled..]);
            _rest = _rest[length..];
            filled += length;
        }
        return filled;
    }

    public override ValueTask DisposeAsync()
    {
        if (_step is { IsCompleted: false } step)
        {
            Stopped = DisposeAfterAsync(step);
            return ValueTask.CompletedTask;
        }
        return _enumerator?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    // Many sequences ignore the token. The sender learns the result anyway.
    private ValueTask<bool> MoveNextAsync(IAsyncEnumerator<ReadOnlyMemory<byte>> enumerator, CancellationToken cancellationToken)
    {
        var step = enumerator.MoveNextAsync();
        return step.IsCompleted ? step : new((_step = step.AsTask()).WaitAsync(cancellationToken));
    }

    private async Task DisposeAfterAsync(Task step)
    {
        await step.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _enumerator!.DisposeAsync().ConfigureAwait(false);
        if (step.IsFaulted)
            await step.ConfigureAwait(false);
    }
}
