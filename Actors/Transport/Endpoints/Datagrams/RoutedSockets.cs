using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>Creates the sockets beside the listener's, and the routers for their datagrams. Thread-safe.</summary>
internal sealed class RoutedSockets(
    NodeServices services, SocketBuffers buffers, ConnectionTable<EndpointLink, InboundLink> connections, Handshakes handshakes,
    ConnectionFactory factory)
{
    private static readonly TimeSpan _probeTimeout = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<ulong, TaskCompletionSource<ulong>> _probes = new();

    /// <summary>Creates the handler with which a socket must be started.</summary>
    public DatagramRouter NewRouter(IDatagramSocket socket, SocketOwner? owner = null) =>
        new(services, connections, handshakes, _probes, socket, owner);

    /// <summary>Opens a UDP socket that only talks to one address.</summary>
    /// <param name="to">The address.</param>
    /// <param name="thread">The thread that receives from it; null: the first one.</param>
    /// <exception cref="SocketException">There is no route, or no socket.</exception>
    public IDatagramSocket Connect(IPEndPoint to, EndpointThread? thread = null)
    {
        var own = buffers.Poller is null || thread is null ? buffers : buffers with { Poller = thread.Poller };
        return services.Environment.Network.Connect(to, own, Datagram.MaximumSize);
    }

    /// <summary>Lets a TCP connection carry datagrams.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="firstTimeout">How long it may take until its first datagram.</param>
    public TcpDatagramSocket Wrap(Socket connection, TimeSpan firstTimeout) =>
        new(connection, buffers.Pool, services.Environment.Time, firstTimeout, services.Settings.IdleTimeout);

    /// <summary>Asks with a single Hello who runs at the other end of a socket that has a router.</summary>
    /// <param name="peer">The peer.</param>
    /// <param name="socket">The socket.</param>
    /// <param name="to">The peer's address.</param>
    /// <param name="rtt">The round trip in nanoseconds, or 0. The answer of a far peer must count, too.</param>
    /// <param name="refused">Completes if the port is closed.</param>
    /// <returns>The UID of the process, or 0 if none answers; and why the Hello couldn't be sent.</returns>
    public async Task<(ulong Uid, SocketError Error)> ProbeAsync(
        PeerAddress peer, IDatagramSocket socket, SocketAddress to, long rtt, Task? refused = null)
    {
        var (id, hello) = factory.CreateProbe(peer);
        var answer = new TaskCompletionSource<ulong>(TaskCreationOptions.RunContinuationsAsynchronously);
        _probes[id] = answer;
        var error = socket.SendTo(hello, to);
        if (error == SocketError.Success)
        {
            Task ended = Task.WhenAny(answer.Task, refused ?? answer.Task);
            var timeout = _probeTimeout + TimeSpan.FromTicks(2 * rtt / TimeSpan.NanosecondsPerTick);
            await ended.WaitAsync(timeout, services.Environment.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        _probes.TryRemove(id, out _);
        return (answer.Task.IsCompleted ? await answer.Task.ConfigureAwait(false) : 0, error);
    }
}
