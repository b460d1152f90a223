using System.Net;
using System.Net.Sockets;
using ActorUdp.Protocol.Wire;
using ActorUdp.Sockets.Linux;

namespace ActorUdp.Sockets;

/// <summary>The buffer sizes and other options of new sockets.</summary>
/// <param name="Receive">The requested receive buffer in bytes.</param>
/// <param name="Send">The requested send buffer in bytes.</param>
/// <param name="Clamped">
/// Called with the buffer's name, the requested and the granted size if the system grants less. May be null.
/// </param>
/// <param name="Poller">The poller for sockets with batch calls. Null: sockets don't use batch calls.</param>
internal sealed record SocketBuffers(int Receive, int Send, Action<string, long, long>? Clamped, ISocketPoller? Poller = null)
{
    /// <summary>The pool of receive buffers.</summary>
    public ReceivePool Pool { get; init; } = new();

    public PortableSockets Portable { get; } = new();

    /// <summary>The size of datagrams that needs no probe. Sockets send no more if they can't forbid IP fragments.</summary>
    public int SafeDatagram { get; init; } = Datagram.HelloMinimumSize;

    /// <summary>The system calls for batches.</summary>
    public SystemCalls Calls { get; init; } = SystemCalls.Instance;

    /// <summary>Sets the options.</summary>
    public SocketOptions Options { get; init; } = SocketOptions.Instance;

    /// <summary>Called once per socket if the system refuses segmentation, with the socket's address and the error.</summary>
    public Action<IPEndPoint, SocketError>? SegmentationRefused { get; init; }

    /// <summary>
    /// Called with the number of datagrams that the system has dropped since the last call because a receive buffer was full.
    /// Runs on the receiving thread.
    /// </summary>
    public Action<long>? Overflowed { get; init; }

    public void ApplyTo(Socket socket)
    {
        Request(socket, SocketOption.ReceiveBuffer, "receive", Receive);
        Request(socket, SocketOption.SendBuffer, "send", Send);
    }

    private void Request(Socket socket, SocketOption option, string buffer, int wanted)
    {
        if (Options.SetBuffer(socket, option, wanted) is { } granted && granted < wanted)
            Clamped?.Invoke(buffer, wanted, granted);
    }
}
