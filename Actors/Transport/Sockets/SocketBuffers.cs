using System.Net;
using System.Net.Sockets;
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
    // If the system refuses even this size in bytes, the socket keeps its default.
    private const int SmallestRequest = 32 << 10;

    /// <summary>The pool of receive buffers.</summary>
    public ReceivePool Pool { get; init; } = new();

    public PortableSockets Portable { get; } = new();

    /// <summary>The system calls for batches.</summary>
    public SystemCalls Calls { get; init; } = SystemCalls.Instance;

    /// <summary>Sets the options.</summary>
    public SocketOptions Options { get; init; } = SocketOptions.Instance;

    /// <summary>Called once per socket if the system refuses segmentation, with the socket's address and the error.</summary>
    public Action<IPEndPoint, SocketError>? SegmentationRefused { get; init; }

    /// <summary>Called once for each thread that receives if the system refuses to receive several datagrams with one call.</summary>
    public Action? BatchesRefused { get; init; }

    /// <summary>
    /// Called with the number of datagrams that the system has dropped since the last call because a receive buffer was full.
    /// Runs on the receiving thread.
    /// </summary>
    public Action<long>? Overflowed { get; init; }

    public void ApplyTo(Socket socket)
    {
        Request(socket, SocketOptionName.ReceiveBuffer, "receive", Receive);
        Request(socket, SocketOptionName.SendBuffer, "send", Send);
    }

    private void Request(Socket socket, SocketOptionName option, string buffer, int wanted)
    {
        // Above their limit, macOS and the BSDs refuse instead of granting less.
        var size = wanted;
        while (!Options.TrySet(socket, SocketOptionLevel.Socket, option, size) && size > SmallestRequest)
            size /= 2;
        if (Granted(socket, option) is { } granted && granted < wanted)
            Clamped?.Invoke(buffer, wanted, granted);
    }

    /// <returns>Null if the system doesn't tell.</returns>
    private static int? Granted(Socket socket, SocketOptionName option)
    {
        try
        {
            // Linux reports twice the granted size. The other half is for its own data.
            return (int)socket.GetSocketOption(SocketOptionLevel.Socket, option)! / (OperatingSystem.IsLinux() ? 2 : 1);
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
