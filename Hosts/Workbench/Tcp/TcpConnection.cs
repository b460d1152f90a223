using System.Buffers.Binary;
using System.Collections.Concurrent;

namespace ActorUdp.Workbench.Tcp;

/// <summary>Handles a received message. Its memory is reused afterwards.</summary>
internal delegate void MessageHandler(ReadOnlySpan<byte> message);

/// <summary>
/// The kernel TCP baseline: length-prefixed messages over one connection, with blocking calls and without Nagle's algorithm.
/// A ping is sent as soon as the write in progress has ended. The other end returns it as an ordinary message.
/// </summary>
internal sealed class TcpConnection : IDisposable
{
    /// <summary>Each message follows its length (u32, little-endian), whose highest bit marks a ping.</summary>
    public const int HeaderLength = sizeof(uint);

    /// <summary>Bytes per system call. Small messages are fastest in blocks of this size.</summary>
    public const int WriteLength = 64 * 1024;

    private const int ReadLength = 256 * 1024;
    private const byte PingFlag = 0x80;

    private readonly Stream _stream;
    private readonly Lock _writing = new();
    private readonly ConcurrentQueue<byte[]> _pings = new();

    public TcpConnection(Stream stream)
    {
        _stream = stream;
        Background.Serve(() => ReadAll(stream, message => Received?.Invoke(message)));
    }

    /// <summary>Called for each message, on a thread of this connection.</summary>
    public MessageHandler? Received { get; set; }

    /// <summary>Returns a message after its length.</summary>
    public static byte[] Frame(ReadOnlySpan<byte> message) => [.. BitConverter.GetBytes(message.Length), .. message];

    /// <summary>Writes a message with its length.</summary>
    public static void WriteFrame(Span<byte> target, ReadOnlySpan<byte> message)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(target, (uint)message.Length);
        message.CopyTo(target[HeaderLength..]);
    }

    /// <summary>Reads messages until the connection ends, and returns pings.</summary>
    public static void ReadAll(Stream stream, MessageHandler received)
    {
        var buffer = new byte[ReadLength];
        (var filled, var needed) = (0, 0);

        // A message that is longer than the buffer is read alone, so that its bytes aren't moved.
        while (stream.Read(buffer.AsSpan(filled, Math.Max(needed, ReadLength) - filled)) is > 0 and int count)
        {
            var rest = buffer.AsSpan(0, filled + count);
            for (; rest.Length >= (needed = FrameLength(rest)); rest = rest[needed..])
            {
                if ((rest[HeaderLength - 1] & PingFlag) == 0)
                    received(rest[HeaderLength..needed]);
                else
                    Write(stream, Frame(rest[HeaderLength..needed]));
            }
            if (needed > buffer.Length)
                buffer = new byte[needed];
            rest.CopyTo(buffer);
            filled = rest.Length;
        }
    }

    /// <summary>Sends whole frames. Blocks until the kernel has taken them.</summary>
    public void Send(ReadOnlySpan<byte> frames)
    {
        lock (_writing)
            Write(_stream, frames);
        SendPings();
    }

    /// <summary>Sends a ping. Any thread may call this.</summary>
    public void Ping(byte[] message)
    {
        var frame = Frame(message);
        frame[HeaderLength - 1] |= PingFlag;
        _pings.Enqueue(frame);
        SendPings();
    }

    public void Dispose() => _stream.Dispose();

    private static int FrameLength(ReadOnlySpan<byte> bytes) =>
        HeaderLength + (BinaryPrimitives.TryReadInt32LittleEndian(bytes, out var header) ? header & int.MaxValue : 0);

    private static void Write(Stream stream, ReadOnlySpan<byte> bytes)
    {
        for (var at = 0; at < bytes.Length; at += WriteLength)
            stream.Write(bytes.Slice(at, Math.Min(bytes.Length - at, WriteLength)));
    }

    // If another thread has the lock, it sends the ping after releasing it.
    private void SendPings()
    {
        while (!_pings.IsEmpty && _writing.TryEnter())
        {
            try
            {
                while (_pings.TryDequeue(out var frame))
                    Write(_stream, frame);
            }
            finally
            {
                _writing.Exit();
            }
        }
    }
}
