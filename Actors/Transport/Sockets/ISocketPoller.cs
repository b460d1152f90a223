using ActorUdp.Sockets.Linux;

namespace ActorUdp.Sockets;

/// <summary>A thread that waits for many sockets and reads those that have datagrams. Thread-safe.</summary>
internal interface ISocketPoller
{
    /// <summary>Adds a socket. The thread calls <see cref="IPolledSocket.Drain"/> when it is readable.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">The system can't watch another socket.</exception>
    void Add(IPolledSocket socket);

    /// <summary>Removes a socket. A running call to <see cref="IPolledSocket.Drain"/> may continue.</summary>
    void Remove(IPolledSocket socket);
}

/// <summary>A socket that an <see cref="ISocketPoller"/> reads.</summary>
internal interface IPolledSocket
{
    /// <summary>The file descriptor.</summary>
    System.Runtime.InteropServices.SafeHandle Handle { get; }

    /// <summary>
    /// Reads the available datagrams, up to a limit, and passes them to the handler. Called only by the poller's thread. Doesn't
    /// throw.
    /// </summary>
    /// <param name="receiver">The receiver of that thread.</param>
    void Drain(BatchReceiver receiver);
}
