using ActorUdp.Streams;
using Microsoft.Win32.SafeHandles;

namespace ActorUdp.Consensus;

/// <summary>A file as it was when its snapshot began.</summary>
internal readonly record struct SourceFile(string Path, long Length, DateTime Changed, bool IsPublic)
{
    /// <exception cref="IOException">The file doesn't exist.</exception>
    public static SourceFile At(string path)
    {
        var file = LinkedFile.At(path);
        return new SourceFile(path, file.Length, file.LastWriteTimeUtc, Readers.IsPublic(file));
    }
}

/// <summary>Reads some bytes, and then files one after another. Fails if a file has changed.</summary>
internal sealed class FileSequence : Stream
{
    private readonly ReadOnlyMemory<byte> _head;
    private readonly IReadOnlyList<SourceFile> _files;
    private readonly SafeFileHandle?[] _handles;
    private readonly bool _keepsOpen;
    private long _position;

    // The file that the position is in or before, and where that file begins.
    private int _current;
    private long _start;

    /// <param name="head">The bytes before the files.</param>
    /// <param name="files">The files.</param>
    /// <param name="keepsOpen">
    /// Whether all files are opened now, so that they may be deleted. Otherwise, one is open at a time.
    /// </param>
    /// <exception cref="IOException">A file can't be read.</exception>
    /// <exception cref="UnauthorizedAccessException">A file can't be read.</exception>
    public FileSequence(ReadOnlyMemory<byte> head, IReadOnlyList<SourceFile> files, bool keepsOpen)
    {
        _head = head;
        _files = files;
        _handles = new SafeFileHandle?[files.Count];
        _keepsOpen = keepsOpen;
        _start = head.Length;
        Length = head.Length + files.Sum(file => file.Length);
        if (keepsOpen)
            OpenAll();
    }

    public override bool CanRead => true;

    public override bool CanSeek => true;

    public override bool CanWrite => false;

    public override long Length { get; }

    public override long Position
    {
        get => _position;
        set => Seek(value, SeekOrigin.Begin);
    }

    public override int Read(Span<byte> buffer)
    {
        var read = _position < _head.Length ? ReadHead(buffer) : ReadFile(buffer);
        _position += read;
        return read;
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    // Each stream has its own thread for reading, so asynchronous reads have no advantage.
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        new(Read(buffer.Span));

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        Task.FromResult(Read(buffer.AsSpan(offset, count)));

    public override long Seek(long offset, SeekOrigin origin)
    {
        _position = origin switch
        {
            SeekOrigin.Begin => offset,
            SeekOrigin.Current => _position + offset,
            _ => Length + offset,
        };
        LeaveFile();
        _current = 0;
        _start = _head.Length;
        return _position;
    }

    public override void Flush()
    {
    }

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        Array.ForEach(_handles, handle => handle?.Dispose());
        base.Dispose(disposing);
    }

    private SafeFileHandle Open(int file) => _handles[file] ??=
        File.OpenHandle(
            _files[file].Path, FileMode.Open, FileAccess.Read,
            FileShare.ReadWrite | FileShare.Delete, FileOptions.SequentialScan);

    private void OpenAll()
    {
        try
        {
            // Pipes and devices have no length either, and opening them may block.
            for (var i = 0; i < _files.Count; i++)
            {
                if (_files[i].Length > 0)
                    Open(i);
            }
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    private int ReadHead(Span<byte> buffer)
    {
        var length = Math.Min(buffer.Length, _head.Length - (int)_position);
        _head.Span.Slice((int)_position, length).CopyTo(buffer);
        return length;
    }

    private int ReadFile(Span<byte> buffer)
    {
        while (_current < _files.Count && _position >= _start + _files[_current].Length)
        {
            LeaveFile();
            _start += _files[_current].Length;
            _current++;
        }
        if (_current == _files.Count || buffer.IsEmpty)
            return 0;
        var file = _files[_current];
        var handle = Open(_current);
        var rest = _start + file.Length - _position;
        var read = RandomAccess.Read(handle, buffer[..(int)Math.Min(buffer.Length, rest)], _position - _start);
        if (read == 0 || (read == rest && HasChanged(file, handle)))
            throw new IOException($"{file.Path} changed while it was sent");
        return read;
    }

    private static bool HasChanged(SourceFile file, SafeFileHandle handle) =>
        RandomAccess.GetLength(handle) != file.Length || File.GetLastWriteTimeUtc(handle) != file.Changed;

    private void LeaveFile()
    {
        if (_keepsOpen || _current == _files.Count)
            return;
        _handles[_current]?.Dispose();
        _handles[_current] = null;
    }
}
