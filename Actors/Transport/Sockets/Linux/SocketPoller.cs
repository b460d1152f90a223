using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using ActorUdp.Timing;
using Microsoft.Win32.SafeHandles;

namespace ActorUdp.Sockets.Linux;

/// <summary>
/// Waits for sockets, a wake-up or a timeout with epoll(7). The eventfd of a <see cref="LinuxSleeper"/> is one of the
/// descriptors. Only one thread may sleep and receive. All threads may add and remove sockets.
/// </summary>
internal sealed unsafe partial class SocketPoller : ISleeper, ISocketPoller
{
    private const int CloseOnExec = 0x80000;
    private const int ControlAdd = 1;
    private const int ControlDelete = 2;
    private const uint Readable = 1;
    private const int MaximumEvents = 64;
    private const ulong WakeId = 0, AlarmId = ulong.MaxValue;

    // struct epoll_event is packed only on x86-64.
    private static readonly int _dataOffset = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 4 : 8;
    private static readonly int _eventSize = _dataOffset + sizeof(ulong);

    private readonly ConcurrentDictionary<ulong, IPolledSocket> _sockets = new();
    private readonly ConcurrentDictionary<IPolledSocket, ulong> _ids = new();
    private readonly byte[] _events = GC.AllocateUninitializedArray<byte>(MaximumEvents * _eventSize, pinned: true);
    private readonly TrainReceiver _receiver = new(SystemCalls.Instance);
    private readonly LinuxSleeper _sleeper;
    private readonly SafeFileHandle _poll;
    private long _lastId;

    private SocketPoller(LinuxSleeper sleeper, SafeFileHandle poll)
    {
        _sleeper = sleeper;
        _poll = poll;
        Control(ControlAdd, sleeper.Handle, WakeId);
        if (Alarm is not null)
            Control(ControlAdd, Alarm.Handle, AlarmId);
    }

    /// <summary>Ends a sleep, too. Null if the system refuses it.</summary>
    public LinuxAlarm? Alarm { get; } = LinuxAlarm.TryCreate();

    /// <summary>Returns null if the system doesn't support it.</summary>
    public static SocketPoller? TryCreate()
    {
        if (!LinuxUdpSocket.IsSupported || LinuxSleeper.TryCreate() is not { } sleeper)
            return null;
        var poll = epoll_create1(CloseOnExec);
        if (poll.IsInvalid)
        {
            sleeper.Dispose();
            return null;
        }
        return new SocketPoller(sleeper, poll);
    }

    public void Add(IPolledSocket socket)
    {
        var id = (ulong)Interlocked.Increment(ref _lastId);
        _sockets[id] = socket;
        _ids[socket] = id;
        Control(ControlAdd, socket.Handle, id);
    }

    public void Remove(IPolledSocket socket)
    {
        if (_ids.TryRemove(socket, out var id) && _sockets.TryRemove(id, out _))
            Control(ControlDelete, socket.Handle, id);
    }

    /// <summary>Reads all readable sockets without waiting, and resets the wake-up.</summary>
    /// <returns>Whether any socket was readable.</returns>
    public bool Receive()
    {
        int ready;
        fixed (byte* events = _events)
        {
            ready = epoll_wait(_poll, events, MaximumEvents, 0);
        }
        var any = false;
        _receiver.Polls++;
        for (var i = 0; i < ready; i++)
        {
            var id = BitConverter.ToUInt64(_events, (i * _eventSize) + _dataOffset);
            if (id == WakeId)
            {
                _sleeper.Clear();
            }
            else if (id == AlarmId)
            {
                Alarm!.Clear();
            }
            else if (_sockets.TryGetValue(id, out var socket))
            {
                any = true;
                socket.Drain(_receiver);
            }
        }
        return any;
    }

    /// <summary>Sleeps until a socket is readable, until a wake-up, or until the timeout.</summary>
    public void Sleep(long nanos) => _sleeper.SleepOn(_poll, nanos);

    public void Wake() => _sleeper.Wake();

    public void Dispose()
    {
        _poll.Dispose();
        Alarm?.Dispose();
        _sleeper.Dispose();
    }

    private void Control(int operation, SafeHandle descriptor, ulong id)
    {
        var wanted = stackalloc byte[_eventSize];
        *(uint*)wanted = Readable;
        *(ulong*)(wanted + _dataOffset) = id;
        try
        {
            var added = false;
            descriptor.DangerousAddRef(ref added);
            try
            {
                _ = epoll_ctl(_poll, operation, (int)descriptor.DangerousGetHandle(), wanted);
            }
            finally
            {
                descriptor.DangerousRelease();
            }
        }
        catch (ObjectDisposedException)
        {
            // The socket or the poller is already closed, which has also removed the registration.
        }
    }

    [LibraryImport("libc")]
    private static partial SafeFileHandle epoll_create1(int flags);

    [LibraryImport("libc")]
    private static partial int epoll_ctl(SafeFileHandle poll, int operation, int descriptor, byte* wanted);

    [LibraryImport("libc")]
    private static partial int epoll_wait(SafeFileHandle poll, byte* events, int maximum, int timeout);
}
