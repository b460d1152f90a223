using System.Net;
using System.Net.Sockets;
using ActorUdp.Endpoints;
using ActorUdp.Sockets;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// A "socket" whose datagrams travel as messages through Akka's own remoting, between the supervisors of both transports. Loss recovery and
/// congestion control work as over UDP, so a connection can change its path at any time. Sending is thread-safe.
/// </summary>
internal sealed class AkkaSocket(LocalNode local, AkkaCalls akka) : IDatagramSocket
{
    private const int MaximumKnown = 1_024;

    // A receiver closes the connection if a frame is longer than its maximum-frame-size, which this node doesn't know. Akka allows no less than
    // 32,000 bytes. The rest of the frame is for the paths of both supervisors, whose host and system names can be long.
    private const int MaximumDatagram = 30_000;

    private readonly Dictionary<IActorRef, ActorAddress> _known = [];
    private DatagramRouter? _router;

    public IPEndPoint LocalEndPoint => local.Core.Listener.LocalEndPoint;

    public int DatagramSize => MaximumDatagram;

    /// <summary>The number of datagrams sent. Benchmarks check that there are none.</summary>
    public long Sent { get; private set; }

    /// <summary>A datagram arrived as a message. Called by this node's supervisor.</summary>
    public void OnDatagram(byte[] datagram, IActorRef sender)
    {
        if (!local.AllowsTcp)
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
        _router ??= local.Core.Sockets.NewRouter(this);
        _router.OnDatagram(datagram, source, memory: null);
        _router.OnBatchEnd();
    }

    public SocketError SendTo(ReadOnlySpan<byte> datagram, SocketAddress to)
    {
        if (datagram.Length > MaximumDatagram)
            return SocketError.MessageSize;
        Sent++;
        var supervisor = (RemoteActorRef)((ActorAddress)to).Actor;
        var isSent = akka.TrySend(new Datagram(datagram.ToArray()), local.Core.Supervisor, supervisor);
        return isSent ? SocketError.Success : SocketError.NetworkDown;
    }

    public void Start(IDatagramHandler handler) => throw new NotSupportedException("The supervisor receives the datagrams.");

    public void Dispose()
    {
    }
}
