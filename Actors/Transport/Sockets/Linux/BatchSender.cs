using System.Buffers;
using System.Net;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ActorUdp.Protocol.Wire;
using static ActorUdp.Sockets.Linux.LibC;
using static ActorUdp.Sockets.Linux.SystemErrors;

namespace ActorUdp.Sockets.Linux;

/// <summary>
/// Sends datagrams without waiting. Uses the local address of a <see cref="PathAddress"/>. All methods return 0 or an error
/// number.
/// </summary>
/// <param name="calls">The system calls.</param>
/// <param name="socket">The socket.</param>
internal sealed unsafe class BatchSender(SystemCalls calls, SafeHandle socket)
{
    // Whether the system refuses sendmmsg.
    private bool _isRefused;

    /// <summary>Sends one datagram.</summary>
    /// <param name="datagram">The datagram.</param>
    /// <param name="to">The destination, or null for connected sockets.</param>
    public int SendOne(ReadOnlySpan<byte> datagram, SocketAddress? to)
    {
        fixed (byte* bytes = datagram)
        {
            var vector = new IoVector { Base = bytes, Length = (nuint)datagram.Length };
            return Send(&vector, 1, to, null);
        }
    }

    /// <summary>
    /// Sends a batch that the kernel or the device segments (UDP_SEGMENT). Either everything is sent, or nothing.
    /// </summary>
    public int SendSegmented(ReadOnlySpan<byte> batch, int segment, SocketAddress? to)
    {
        fixed (byte* bytes = batch)
        {
            var vector = new IoVector { Base = bytes, Length = (nuint)batch.Length };
            return Send(&vector, 1, to, segment);
        }
    }

    /// <summary>
    /// Sends a batch, or one datagram, with parts that are stored elsewhere. Either everything is sent, or nothing.
    /// </summary>
    /// <param name="batch">The datagrams, with gaps for the parts.</param>
    /// <param name="parts">The parts.</param>
    /// <param name="segment">The size of each datagram except the last.</param>
    /// <param name="to">The destination, or null for connected sockets.</param>
    public int SendGathered(ReadOnlySpan<byte> batch, DatagramParts parts, int segment, SocketAddress? to)
    {
        var vectors = stackalloc IoVector[(2 * DatagramParts.Maximum) + 1];
        Pins pins = default;
        var pinned = 0;
        try
        {
            fixed (byte* bytes = batch)
            {
                var count = 0;
                var at = 0;
                for (; pinned < parts.Count; pinned++)
                {
                    var part = parts[pinned];
                    vectors[count++] = new IoVector { Base = bytes + at, Length = (nuint)(parts.OffsetOf(pinned) - at) };
                    pins[pinned] = part.Pin();
                    vectors[count++] = new IoVector { Base = (byte*)pins[pinned].Pointer, Length = (nuint)part.Length };
                    at = parts.OffsetOf(pinned) + part.Length;
                }
                vectors[count++] = new IoVector { Base = bytes + at, Length = (nuint)(batch.Length - at) };
                return Send(vectors, count, to, batch.Length > segment ? segment : null);
            }
        }
        finally
        {
            while (pinned-- > 0)
                pins[pinned].Dispose();
        }
    }

    /// <summary>Sends the datagrams of a batch separately, with as few calls as possible (sendmmsg).</summary>
    /// <param name="batch">The datagrams.</param>
    /// <param name="segment">The size of each datagram except the last.</param>
    /// <param name="to">The destination, or null for connected sockets.</param>
    /// <param name="sent">Bytes of the sent datagrams.</param>
    public int SendSeparately(ReadOnlySpan<byte> batch, int segment, SocketAddress? to, out int sent)
    {
        var count = (batch.Length + segment - 1) / segment;
        var messages = stackalloc MultiMessageHeader[count];
        var vectors = stackalloc IoVector[count];
        var space = stackalloc byte[PacketInformation.Space];
        var control = new ControlWriter(space);
        PacketInformation.Write(ref control, to);
        var taken = 0;
        var error = 0;
        fixed (byte* data = batch, name = NameOf(to))
        {
            for (var i = 0; i < count; i++)
            {
                vectors[i] =
                    new IoVector { Base = data + (i * segment), Length = (nuint)Math.Min(segment, batch.Length - (i * segment)) };
                messages[i] = default;
                messages[i].Header.Name = name;
                messages[i].Header.NameLength = (uint)(to?.Size ?? 0);
                messages[i].Header.Vectors = &vectors[i];
                messages[i].Header.VectorCount = 1;
                messages[i].Header.Control = control.Length == 0 ? null : space;
                messages[i].Header.ControlLength = (nuint)control.Length;
            }
            while (taken < count && error is 0 or Interrupted)
            {
                // A call returns an error only if it concerns the first datagram. Otherwise, the next call returns it.
                var result = _isRefused ? 0 : calls.SendMessages(socket, messages + taken, (uint)(count - taken));
                if (calls.RefusesSending(-result))
                    _isRefused = true;
                if (_isRefused)
                    result = Math.Min(calls.SendMessage(socket, messages[taken].Header), 1);
                error = Math.Max(-result, 0);
                taken += Math.Max(result, 0);
            }
        }
        sent = Math.Min(batch.Length, taken * segment);
        return error;
    }

    private int Send(IoVector* vectors, int count, SocketAddress? to, int? segment)
    {
        var space = stackalloc byte[ControlSpace(sizeof(ushort)) + PacketInformation.Space];
        var control = new ControlWriter(space);
        if (segment is { } size)
            control.Add(SolUdp, UdpSegment, (ushort)size);
        PacketInformation.Write(ref control, to);
        fixed (byte* name = NameOf(to))
        {
            var message = new MessageHeader
            {
                Name = name,
                NameLength = (uint)(to?.Size ?? 0),
                Vectors = vectors,
                VectorCount = (nuint)count,
                Control = control.Length == 0 ? null : space,
                ControlLength = (nuint)control.Length,
            };
            var error = 0;
            var isRepeated = false;
            do
            {
                // The first EMSGSIZE may be an ICMP message about an earlier datagram, which each call reports only once.
                isRepeated |= error == MessageSize;
                error = Math.Max(-calls.SendMessage(socket, message), 0);
            }
            while (error == Interrupted || (error == MessageSize && !isRepeated));
            return error;
        }
    }

    private static ReadOnlySpan<byte> NameOf(SocketAddress? to) => to is null ? default : to.Buffer.Span[..to.Size];

    [InlineArray(DatagramParts.Maximum)]
    private struct Pins
    {
        private MemoryHandle _first;
    }
}
