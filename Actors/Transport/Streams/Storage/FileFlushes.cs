using System.Runtime.ExceptionServices;
using Microsoft.Win32.SafeHandles;

namespace ActorUdp.Streams;

/// <summary>
/// Flushes and closes files in the background, several at a time. They then share their waits for the device, and the transfer
/// goes on. Used by one caller at a time.
/// </summary>
/// <param name="disk">Runs the flushes.</param>
/// <param name="flush">Makes the content of a file durable.</param>
internal sealed class FileFlushes(Disk disk, Action<SafeFileHandle> flush)
{
    // Each one takes a thread and an open file. More are hardly faster.
    public const int MaximumRunning = 16;

    // Its monitor guards the other fields.
    private readonly object _gate = new();
    private int _running;
    private ExceptionDispatchInfo? _failure;

    /// <summary>Takes over a file. Blocks while <see cref="MaximumRunning"/> flushes run.</summary>
    /// <exception cref="IOException">An earlier flush has failed.</exception>
    public void Add(SafeFileHandle file)
    {
        lock (_gate)
        {
            while (_running == MaximumRunning)
                Monitor.Wait(_gate);
            if (_failure is not null)
            {
                file.Dispose();
                _failure.Throw();
            }
            disk.StartFlush(() => FlushAndClose(file));
            _running++;
        }
    }

    /// <summary>Blocks until all files are durable and closed.</summary>
    /// <exception cref="IOException">A flush has failed.</exception>
    public void Finish() => WaitForAll()?.Throw();

    /// <summary>Blocks until all files are closed.</summary>
    /// <returns>False if a flush has failed.</returns>
    public bool TryFinish() => WaitForAll() is null;

    private ExceptionDispatchInfo? WaitForAll()
    {
        lock (_gate)
        {
            while (_running > 0)
                Monitor.Wait(_gate);
            return _failure;
        }
    }

    private void FlushAndClose(SafeFileHandle file)
    {
        ExceptionDispatchInfo? failure = null;
        try
        {
            using (file)
                flush(file);
        }
        catch (Exception e)
        {
            failure = ExceptionDispatchInfo.Capture(e);
        }
        lock (_gate)
        {
            _failure ??= failure;
            _running--;
            Monitor.PulseAll(_gate);
        }
    }
}
