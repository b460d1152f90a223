using System.Collections;
using System.Collections.Concurrent;
using ActorUdp.Protocol;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>The connections that peers have dialed, by the addresses that they claim. Thread-safe.</summary>
internal sealed class InboundLinks(
    NodeServices services, EndpointThreads threads, OwnIdentity identity, ConnectionTable<EndpointLink, InboundLink> connections)
    : IEnumerable<InboundLink>
{
    // The newest first. Changed under its own lock.
    private readonly ConcurrentDictionary<PeerAddress, InboundLink[]> _dialers = new();

    // Changed under the same lock.
    private readonly ConcurrentDictionary<ulong, InboundLink[]> _processes = new();

    public Introductions Introductions { get; } = new();

    /// <summary>The connections whose dialers advertise an address, or have it as their alias. The newest first.</summary>
    public InboundLink[] DialersAt(PeerAddress peer) => _dialers.GetValueOrDefault(peer, []);

    /// <summary>The connections whose dialers name a UID.</summary>
    public InboundLink[] OfProcess(ulong uid) => _processes.GetValueOrDefault(uid, []);

    /// <summary>Whether the node at an address uses TCP because this one doesn't answer it over UDP.</summary>
    public bool KeepsOnTcp(PeerAddress peer) => Array.Exists(DialersAt(peer), dialer => dialer.IsKeptOnTcp);

    /// <summary>
    /// The connection whose flow leads to a peer without an address. A process may have left earlier ones behind.
    /// </summary>
    public InboundLink? FlowOf(PeerAddress unadvertised) => DialersAt(unadvertised) switch
    {
        [var only] => only,
        var all => all.MaxBy(dialer => dialer.Connection.HeardAt.Value),
    };

    /// <summary>The path of <see cref="FlowOf"/>.</summary>
    public ArrivalPath? PathTo(PeerAddress unadvertised) => FlowOf(unadvertised)?.Path;

    /// <summary>The address that users see for a peer. For an alias, it is the one that the process claims.</summary>
    public PeerAddress NameOf(PeerAddress peer) =>
        peer.IsUnadvertised && DialersAt(peer) is [var dialer, ..] ? dialer.Peer : peer;

    /// <summary>The connection for which this node has chosen an ID.</summary>
    public InboundLink? Find(ulong connectionId) => connections.Find(connectionId) as InboundLink;

    public bool Contains(InboundLink link) => connections.FindInbound(link.Connection.Peer) == link;

    /// <summary>Calls an action when Akka's messages are delivered that have arrived from the dialers at an address.</summary>
    public void AfterDelivery(PeerAddress peer, Action delivered)
    {
        var dialers = DialersAt(peer);
        var missing = dialers.Length + 1;
        Array.ForEach(dialers, dialer => dialer.AfterDelivery(CountDown));
        CountDown();

        void CountDown()
        {
            if (Interlocked.Decrement(ref missing) == 0)
                delivered();
        }
    }

    /// <summary>Creates the link for an accepted connection. Its datagrams are routed to it from now on.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="certificate">The value of <see cref="InboundLink.Certificate"/>.</param>
    public InboundLink Add(InboundConnection connection, string? certificate)
    {
        // A dialer's next connection continues where the last one has ended, so their turns must not overlap.
        var previous = DialersAt(InboundLink.NameOf(connection)).FirstOrDefault();
        var thread = threads.Take(EndpointKind.Receiver, previous?.Thread);
        var link = new InboundLink(services, threads, thread, this, connection)
        {
            Alias = identity.AliasOf(connection.Peer),
            Certificate = certificate,
        };
        lock (_dialers)
        {
            foreach (var name in NamesOf(link))
                _dialers[name] = [link, .. DialersAt(name)];
            _processes[connection.Peer.Uid] = [link, .. OfProcess(connection.Peer.Uid)];
        }
        connections.Add(link);
        return link;
    }

    /// <summary>Removes a connection, so that its dialer gets Resets. The caller stops its actor. May be called again.</summary>
    public void Remove(InboundLink link)
    {
        link.Connection.Memory.Close();
        if (!connections.Remove(link))
            return;
        threads.Release(EndpointKind.Receiver, link.Thread);
        lock (_dialers)
        {
            foreach (var name in NamesOf(link))
                RemoveFrom(_dialers, name, link);
            RemoveFrom(_processes, link.Connection.Peer.Uid, link);
        }
        link.OnDelivered(int.MaxValue);
    }

    public IEnumerator<InboundLink> GetEnumerator() => connections.Inbound.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private static void RemoveFrom<T>(ConcurrentDictionary<T, InboundLink[]> table, T key, InboundLink link)
        where T : notnull
    {
        var others = Array.FindAll(table.GetValueOrDefault(key, []), other => other != link);
        if (others is [])
            table.TryRemove(key, out _);
        else
            table[key] = others;
    }

    private static PeerAddress[] NamesOf(InboundLink link) => link.Alias is { } alias ? [link.Peer, alias] : [link.Peer];
}
