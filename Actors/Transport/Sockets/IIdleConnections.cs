using System.Net;
using ActorUdp.Protocol;

namespace ActorUdp.Sockets;

/// <summary>What has happened to an idle connection. Only <see cref="Opened"/> is followed by another report.</summary>
internal enum IdleState
{
    /// <summary>The expected process has accepted it.</summary>
    Opened,

    /// <summary>The expected process has answered, but through a proxy or a translated port.</summary>
    Indirect,

    /// <summary>Nobody listens at the port.</summary>
    Refused,

    /// <summary>It was open, and has ended with FIN.</summary>
    Closed,

    /// <summary>It was open, and the process has said that its shards and singletons have stopped for ever.</summary>
    Stopped,

    /// <summary>Anything else: a reset, silence, or another process.</summary>
    Broken,
}

/// <summary>
/// TCP connections without traffic, so that the system ends them with FIN when a process ends. A running process only ever
/// resets them. Thread-safe.
/// </summary>
internal interface IIdleConnections
{
    /// <summary>Whether this process can reset connections. If not, it must not listen: its FIN would pass for its end.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">There is no socket.</exception>
    bool CanReset() => true;

    /// <summary>Whether an address belongs to an interface of this machine.</summary>
    bool IsOwn(IPAddress address);

    /// <summary>Accepts the connections of those who know a ticket, until the result is disposed.</summary>
    /// <remarks>When <c>stopped</c> is cancelled, their dialers get <see cref="IdleState.Stopped"/>.</remarks>
    /// <exception cref="System.Net.Sockets.SocketException">The address can't be bound.</exception>
    IDisposable Listen(IPEndPoint local, UInt128 ticket, AkkaUid uid, out int port, CancellationToken stopped = default);

    /// <summary>Opens a connection, and reports on any thread what happens to it. Disposing resets it.</summary>
    IDisposable Open(IPEndPoint remote, UInt128 ticket, AkkaUid uid, Action<IdleState> report);
}
