using System.Collections.Concurrent;
using Akka.Remote.Transport;

namespace ActorUdp.Remote;

/// <summary>
/// Obeys the commands for Akka's test adapters. Like those, it acts on messages, above the connection: dropped datagrams would
/// be sent again, and would stop both directions. Thread-safe.
/// </summary>
/// <remarks>
/// Akka's adapters need the commands for nodes without ActorUdp. A method returns true if they must not get it, because they
/// would apply it to datagrams over TCP.
/// </remarks>
internal sealed class TestLinks(UdpRemoting remoting)
{
    private readonly ConcurrentDictionary<PeerAddress, TestLink> _links = new();

    /// <summary>The transport has started. It must not tell a node about its quarantine through a cut link.</summary>
    public void Start()
    {
        var refuses = remoting.Core.Peers.Refuses;
        remoting.Core.Peers.Refuses = (peer, uid) => Find(peer) is not { Outbound.IsCut: true } && refuses(peer, uid);
    }

    /// <returns>Null if no command has named the node.</returns>
    public TestLink? Find(PeerAddress name) => _links.GetValueOrDefault(name);

    /// <summary>The link for a message to an actor. Questions about formats are a part of the connection, and have none.</summary>
    public TestLink? Find(PeerAddress name, IActorRef recipient) =>
        Find(name) is { } link && recipient.Path.ToStringWithoutAddress() != IMessageFormats.Announcer ? link : null;

    public bool Throttle(SetThrottle command)
    {
        if (!AkkaAddresses.TryToPeer(command.Address, out var name))
            return false;
        Open(name, $"{command.Mode.GetType().Name}, direction {command.Direction}").Throttle(command.Direction, command.Mode);
        return command.Mode is not Unthrottled && UsesTcp(name);
    }

    public bool Lose(Address node, FailureInjectorTransportAdapter.Drop? drop)
    {
        if (!AkkaAddresses.TryToPeer(node, out var name))
            return false;
        var (outbound, inbound) = (drop?.OutboundDropP ?? 0, drop?.InboundDropP ?? 0);
        Open(name, $"it drops {outbound:P0} of sent and {inbound:P0} of received messages").Lose(outbound, inbound);
        return drop is not null && UsesTcp(name);
    }

    public bool Disconnect(Address node, DisassociateInfo? reason)
    {
        if (!AkkaAddresses.TryToPeer(node, out var name) || !IsConnected(name))
            return false;
        Open(name, "it is disconnected").Disconnect(reason);
        return true;
    }

    private TestLink Open(PeerAddress name, string change)
    {
        remoting.Log.Info("A test changes the link to {Node}: {Change}.", name.HostAndPort, change);
        return _links.GetOrAdd(name, new TestLink(remoting, name, IsConnected(name)));
    }

    private bool IsConnected(PeerAddress name) => !remoting.Peers.At(name).Any(peer => peer.Snapshot.IsPlain)
        && (remoting.Peers.At(name).Any(peer => peer.Snapshot.IsConnected) || remoting.Core.Peers.DialersAt(name) is [_, ..]);

    private bool UsesTcp(PeerAddress name) => IsConnected(name)
        && (remoting.Core.Peers.Find(name)?.UsesTcp == true || remoting.Core.Peers.DialersAt(name).Any(link => link.Path.IsTcp));
}
