using Microsoft.Win32.SafeHandles;

namespace ActorUdp.Streams;

/// <summary>
/// Appends to a file. Written data goes to the disk soon, so that the end of a large file doesn't take long. It goes there in
/// small parts, which never keep the processor busy for long.
/// </summary>
internal sealed class FileWriter : IDisposable
{
    private const long FlushInterval = 16 << 20;

    private readonly Disk _disk;
    private long _flushed;

    public FileWriter(Disk disk, string path, FileMode mode, bool isPublic)
    {
        _disk = disk;
        Handle = disk.OpenFile(path, mode, isPublic);
        try
        {
            Length = mode == FileMode.CreateNew ? 0 : RandomAccess.GetLength(Handle);
        }
        catch
        {
            // Its lock would fail the next attempt.
            Handle.Dispose();
            throw;
        }
        _flushed = Length;
    }

    public SafeFileHandle Handle { get; }

    public long Length { get; private set; }

    public void Write(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var length = Math.Min(bytes.Length, StreamThreads.StepSize);
            _disk.Write(Handle, bytes[..length], Length);
            Length += length;
            bytes = bytes[length..];
            StreamThreads.Yield();
            if (Length - _flushed >= FlushInterval)
            {
                DiskSync.BeginFlush(Handle, _flushed, Length - _flushed);
                _flushed = Length;
                StreamThreads.Yield();
            }
        }
    }

    public void Dispose() => Handle.Dispose();
}
