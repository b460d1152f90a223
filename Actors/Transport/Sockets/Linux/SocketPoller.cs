using System.Collections.Concurrent;
using System.Net.Sockets;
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
    private readonly BatchReceiver _receiver = new(SystemCalls.Instance);
    private readonly LinuxSleeper _sleeper;
    private readonly SafeFileHandle _poll;
    private long _lastId;

    private SocketPoller(LinuxSleeper sleeper, SafeFileHandle poll)
    {
        _sleeper = sleeper;
        _poll = poll;
    }

    /// <summary>Ends a sleep, too. Null if the system refuses it.</summary>
    public LinuxAlarm? Alarm { get; private set; }

    /// <summary>Returns null if the system doesn't support it.</summary>
    public static SocketPoller? TryCreate()
    {
        if (!LinuxUdpSocket.IsSupported || LinuxSleeper.TryCreate() is not { } sleeper)
            return null;
        var poll = epoll_create1(CloseOnExec);
        var error = poll.IsInvalid ? Marshal.GetLastPInvokeError() : 0;
        var poller = new SocketPoller(sleeper, poll);
        if (Works("epoll_create1", error) && poller.TryStart())
            return poller;
        poller.Dispose();
        return null;
    }

    public void Add(IPolledSocket socket)
    {
        var id = (ulong)Interlocked.Increment(ref _lastId);
        _sockets[id] = socket;
        _ids[socket] = id;
        var error = Control(ControlAdd, socket.Handle, id);
        if (error == 0)
            return;

        // Nobody would read the socket. Those of .NET are no way out, because they need the same call.
        Remove(socket);
        FailedCalls.OfProcess.Report("epoll_ctl", error, "A new socket can't receive. Check fs.epoll.max_user_watches.");
        throw new SocketException((int)SocketError.NoBufferSpaceAvailable, $"epoll_ctl: {Marshal.GetPInvokeErrorMessage(error)}");
    }

    public void Remove(IPolledSocket socket)
    {
        // If this fails, closing the socket removes it.
        if (_ids.TryRemove(socket, out var id) && _sockets.TryRemove(id, out _))
            _ = Control(ControlDelete, socket.Handle, id);
    }

    /// <summary>Reads all readable sockets without waiting, and resets the wake-up.</summary>
    /// <returns>Whether any socket was readable.</returns>
    public bool Receive()
    {
        var ready = Wait(milliseconds: 0);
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
    public void Sleep(long nanos)
    {
        // The descriptors stay readable for the next Receive.
        if (!_sleeper.TrySleepOn(_poll, nanos, out _))
            Wait(MonitorSleeper.ToMilliseconds(nanos));
    }

    public void Wake() => _sleeper.Wake();

    public void Dispose()
    {
        _poll.Dispose();
        Alarm?.Dispose();
        _sleeper.Dispose();
    }

    private static bool Works(string call, int error)
    {
        if (error != 0)
            FailedCalls.OfProcess.Report(call, error, LinuxSleeper.WithoutSleeper);
        return error == 0;
    }

    private bool TryStart()
    {
        if (!Works("epoll_ctl", Control(ControlAdd, _sleeper.Handle, WakeId)))
            return false;
        if (!Works("epoll_wait", Wait(milliseconds: 0) < 0 ? Marshal.GetLastPInvokeError() : 0))
            return false;
        Alarm = LinuxAlarm.TryCreate();
        return Alarm is null || Works("epoll_ctl", Control(ControlAdd, Alarm.Handle, AlarmId));
    }

    /// <returns>The number of events, or -1.</returns>
    private int Wait(int milliseconds)
    {
        fixed (byte* events = _events)
        {
            return epoll_wait(_poll, events, MaximumEvents, milliseconds);
        }
    }

    /// <returns>0, or the system's error number.</returns>
    private int Control(int operation, SafeHandle descriptor, ulong id)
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
                var result = epoll_ctl(_poll, operation, (int)descriptor.DangerousGetHandle(), wanted);
                return result == 0 ? 0 : Marshal.GetLastPInvokeError();
            }
            finally
            {
                descriptor.DangerousRelease();
            }
        }
        catch (ObjectDisposedException)
        {
            // The socket or the poller is already closed, which has also removed the registration.
            return 0;
        }
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial SafeFileHandle epoll_create1(int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int epoll_ctl(SafeFileHandle poll, int operation, int descriptor, byte* wanted);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int epoll_wait(SafeFileHandle poll, byte* events, int maximum, int timeout);
}
