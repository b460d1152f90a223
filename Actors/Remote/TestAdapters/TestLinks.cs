using System.Collections.Concurrent;
using Akka.Remote.Transport;

namespace ActorUdp.Remote.TestAdapters;

/// <summary>
/// Obeys the commands for Akka's test adapters. Like those, it acts on messages, above the connection: dropped datagrams would
/// be sent again, and would stop both directions. Thread-safe.
/// </summary>
/// <remarks>
/// Akka's adapters need the commands for nodes without ActorUdp. A method returns true if they must not get it, because they
/// would apply it to datagrams over TCP.
/// </remarks>
internal sealed class TestLinks(
    LocalNode local, RemotePeers peers, Quarantines quarantines, LifecycleEvents events, DeadLetterLog deadLetters,
    WayChooser ways, TurnEncoder encoder, MessageSender next) : ITestLinks
{
    private readonly ConcurrentDictionary<PeerAddress, TestLink> _links = new();

    /// <summary>The transport has started. It must not tell a node about its quarantine through a cut link.</summary>
    public void Start()
    {
        var refuses = local.Refused.IsBlocked;
        local.Refused.IsBlocked = (peer, uid) =>
            _links.GetValueOrDefault(peer) is not { Outbound.IsCut: true } && refuses(peer, uid);
    }

    public ITestLink? Find(PeerAddress name, IActorRef? recipient) =>
        _links.TryGetValue(name, out var link) && recipient?.Path.ToStringWithoutAddress() != LaneChoice.Announcer ? link : null;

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
        local.Log.Info("A test changes the link to {Node}: {Change}.", name.HostAndPort, change);
        return _links.GetOrAdd(
            name, new TestLink(local, peers, quarantines, events, deadLetters, ways, encoder, next, name, IsConnected(name)));
    }

    private bool IsConnected(PeerAddress name) => !peers.At(name).Any(peer => peer.Snapshot.UsesAkkaRemote)
        && (peers.At(name).Any(peer => peer.Snapshot.IsConnected) || local.Inbound.DialersAt(name) is [_, ..]);

    private bool UsesTcp(PeerAddress name) => IsConnected(name)
        && (local.Outbound.Find(name)?.UsesTcp == true || local.Inbound.DialersAt(name).Any(link => link.Path.IsTcp));
}
