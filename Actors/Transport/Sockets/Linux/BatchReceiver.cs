using System.Net;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using static ActorUdp.Sockets.Linux.LibC;
using static ActorUdp.Sockets.Linux.SystemErrors;

namespace ActorUdp.Sockets.Linux;

/// <summary>
/// Receives many datagrams with one system call: coalesced datagrams of one sender (UDP_GRO) or batches of several senders
/// (recvmmsg). One instance serves all sockets of a thread. Not thread-safe.
/// </summary>
/// <param name="calls">The system calls.</param>
internal sealed unsafe class BatchReceiver(SystemCalls calls)
{
    /// <summary>The largest number of batches per call.</summary>
    public const int MaximumBatches = 8;

    private const int NameSize = 128;
    private const int ControlSize = 128;

    // The arrays are pinned because the kernel accesses them.
    private readonly MultiMessageHeader[] _messages = GC.AllocateArray<MultiMessageHeader>(MaximumBatches, pinned: true);
    private readonly IoVector[] _vectors = GC.AllocateArray<IoVector>(MaximumBatches, pinned: true);
    private readonly byte[] _names = GC.AllocateArray<byte>(MaximumBatches * NameSize, pinned: true);
    private readonly byte[] _controls = GC.AllocateArray<byte>(MaximumBatches * ControlSize, pinned: true);

    // The buffer for all batches except the first. Allocated when it is first needed.
    private byte[] _others = [];

    /// <summary>Whether the system refuses recvmmsg, so that each call receives one batch.</summary>
    public bool IsRefused { get; private set; }

    /// <summary>How often the thread has polled its sockets.</summary>
    public long Polls { get; set; }

    /// <summary>
    /// The total number of datagrams that the socket had dropped when it received the last one read by <see cref="Take"/>.
    /// </summary>
    public uint Dropped { get; private set; }

    /// <summary>Receives up to a number of batches without waiting.</summary>
    /// <param name="socket">The socket.</param>
    /// <param name="first">The buffer for the first batch.</param>
    /// <param name="wanted">
    /// The maximum number of batches, up to <see cref="MaximumBatches"/>. All except the first are only valid until the next
    /// call.
    /// </param>
    /// <param name="received">The number of received batches.</param>
    /// <returns>0, or the system's error number.</returns>
    public int Receive(SafeHandle socket, ReceiveBuffer first, int wanted, out int received)
    {
        Prepare(first, wanted);
        received = Receive(socket, wanted);
        if (!IsRefused && calls.RefusesReceiving(-received))
        {
            IsRefused = true;
            received = Receive(socket, wanted);
        }

        if (received < 0)
        {
            var error = -received;
            received = 0;
            return error;
        }
        first.Used = (int)_messages[0].Length;
        return 0;
    }

    /// <summary>Returns a received batch: datagrams of the same size, except that the last one may be shorter.</summary>
    /// <param name="index">The index of the batch.</param>
    /// <param name="source">
    /// Receives the source address. A <see cref="PathAddress"/> also receives the local one. Null for connected sockets.
    /// </param>
    /// <param name="segment">The size of each datagram except the last. At least 1.</param>
    public ReadOnlySpan<byte> Take(int index, SocketAddress? source, out int segment)
    {
        ref var message = ref _messages[index];
        segment = Math.Max(1, (int)message.Length);
        if (source is not null)
        {
            _names.AsSpan(index * NameSize, (int)message.Header.NameLength).CopyTo(source.Buffer.Span);
            source.Size = (int)message.Header.NameLength;
        }
        Dropped = ReadControl(message.Header, source as PathAddress, ref segment);
        return new ReadOnlySpan<byte>(_vectors[index].Base, (int)message.Length);
    }

    private static T* Pointer<T>(T[] pinned, int index = 0)
        where T : unmanaged => (T*)Unsafe.AsPointer(ref MemoryMarshal.GetArrayDataReference(pinned)) + index;

    /// <returns>The total number of datagrams that the socket has dropped.</returns>
    private static uint ReadControl(in MessageHeader message, PathAddress? path, ref int segment)
    {
        LocalAddress local = default;
        uint dropped = 0;
        var control = new ControlReader(message.Control, message.ControlLength);
        while (control.TryNext(out var level, out var type, out var payload))
        {
            if (level == SolUdp && type == UdpGro && MemoryMarshal.TryRead(payload, out int size) && size > 0)
                segment = size;
            else if (level == SolSocket && type == ReceiveOverflow)
                _ = MemoryMarshal.TryRead(payload, out dropped);
            else
                PacketInformation.TryRead(level, type, payload, ref local);
        }
        if (path is not null)
            path.Local = local;
        return dropped;
    }

    /// <returns>The number of batches, or a negative error number.</returns>
    private int Receive(SafeHandle socket, int wanted)
    {
        int result;
        do
        {
            result = IsRefused
                ? calls.ReceiveMessage(socket, ref _messages[0].Header)
                : calls.ReceiveMessages(socket, Pointer(_messages), (uint)wanted);
        }
        while (result == -Interrupted);

        if (!IsRefused || result < 0)
            return result;
        _messages[0].Length = (uint)result;
        return 1;
    }

    private void Prepare(ReceiveBuffer first, int wanted)
    {
        if (wanted > 1 && _others.Length == 0)
            _others = GC.AllocateUninitializedArray<byte>((MaximumBatches - 1) * ReceiveBuffer.Size, pinned: true);
        for (var i = 0; i < wanted; i++)
        {
            var target = i == 0 ? Pointer(first.Memory) : Pointer(_others, (i - 1) * ReceiveBuffer.Size);
            _vectors[i] = new IoVector { Base = target, Length = ReceiveBuffer.Size };
            _messages[i].Header = new MessageHeader
            {
                Name = Pointer(_names, i * NameSize),
                NameLength = NameSize,
                Vectors = Pointer(_vectors, i),
                VectorCount = 1,
                Control = Pointer(_controls, i * ControlSize),
                ControlLength = ControlSize,
            };
        }
    }
}
