using System.Net;
using System.Net.Sockets;
using ActorUdp.Endpoints;
using ActorUdp.Sockets;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// A "socket" whose datagrams travel through the connections of Akka's own remoting: in frames of their own if there is an
/// <see cref="IBatchConnection"/>, and otherwise as messages between the supervisors of both transports. Loss recovery and
/// congestion control work as over UDP, so a connection can change its path at any time. Sending is thread-safe.
/// </summary>
internal sealed class AkkaSocket(RemoteRefs refs, AkkaCalls akka) : IDatagramSocket, IBatchSocket
{
    public const string Supervisor = "actor-udp";

    /// <summary>
    /// A receiver closes the connection if a frame is longer than its maximum-frame-size, which may change with each connection.
    /// Akka allows no less than 32,000 bytes. The rest of the frame is for the paths of both supervisors, whose host and system
    /// names can be long.
    /// </summary>
    public const int MaximumDatagram = 30_000;

    private const int MaximumKnown = 1_024;

    private readonly LocalNode _local = refs.Local;
    private readonly Dictionary<IActorRef, ActorAddress> _known = [];
    private DatagramRouter? _router;

    public IPEndPoint LocalEndPoint => _local.Core.Listener.LocalEndPoint;

    public int DatagramSize => MaximumDatagram;

    public bool IsOverTcp => true;

    public BatchConnections Connections { get; } = new();

    /// <summary>Whether a connection has left it since the last reset, after UDP had failed. Benchmarks check that.</summary>
    public bool WasNeeded { get; set; }

    /// <summary>The number of frames and messages sent.</summary>
    public long Sent { get; private set; }

    // The path without UID remains valid when the node restarts.
    public UdpActorRef SupervisorAt(Address system) => refs.ActorAt(system, RemotingInternals.Guardian, Supervisor);

    /// <summary>A datagram arrived as a message. Called by this node's supervisor.</summary>
    public void OnDatagram(byte[] datagram, IActorRef sender)
    {
        if (!_local.AllowsTcp)
            return;

        // The sender's address may be any text.
        if (sender is not UdpActorRef { IsSupervisor: true } || !AkkaAddresses.TryToPeer(sender.Path.Address, out _))
            return;
        if (!_known.TryGetValue(sender, out var source))
        {
            if (_known.Count >= MaximumKnown)
                _known.Clear();
            _known[sender] = source = new ActorAddress(sender);
        }
        _router ??= _local.Core.Sockets.NewRouter(this);
        _router.OnDatagram(datagram, source, memory: null);
        _router.OnBatchEnd();
    }

    public (IDatagramHandler Router, ActorAddress Source)? TryRoute(Address node, IBatchConnection connection)
    {
        if (_local.Core is not { Supervisor: not Nobody } core || !_local.AllowsTcp)
            return null;
        var source = new ActorAddress(SupervisorAt(node));
        Connections.OnArrival(source, connection);
        return (core.Sockets.NewRouter(this), source);
    }

    public SocketError SendTo(ReadOnlySpan<byte> datagram, SocketAddress to) => SendBatch(datagram, datagram.Length, to, out _);

    public SocketError SendBatch(ReadOnlySpan<byte> batch, int segment, SocketAddress to, out int sent)
    {
        sent = 0;
        var supervisor = (RemoteActorRef)((ActorAddress)to).Actor;
        while (sent < batch.Length)
        {
            var rest = batch[sent..];
            var first = rest[..Math.Min(segment, rest.Length)];
            if (first.Length > MaximumDatagram)
                return SocketError.MessageSize;
            Sent++;
            if (Connections.TryWrite(rest, first.Length, (ActorAddress)to))
            {
                sent += rest.Length;
                continue;
            }

            // The answer is lost with its connection. A message would make Akka dial a node that may have no open port.
            // Until that dial fails, Akka wouldn't read the node's next connection.
            if (Connections.IsAnswer((ActorAddress)to))
            {
                sent = batch.Length;
                break;
            }
            if (!akka.TrySend(new Datagram(first.ToArray()), _local.Core.Supervisor, supervisor))
                return SocketError.NetworkDown;
            sent += first.Length;
        }
        return SocketError.Success;
    }

    public void Start(IDatagramHandler handler) => throw new NotSupportedException("Akka's connections receive the datagrams.");

    public void Dispose()
    {
    }
}
