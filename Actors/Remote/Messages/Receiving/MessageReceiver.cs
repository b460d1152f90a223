using System.Collections.Concurrent;
using ActorUdp.Endpoints;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>Builds the stages of receiving for each connection, and passes its messages to them. Thread-safe.</summary>
internal sealed class MessageReceiver(
    RemoteRefs refs, FlowTable flows, SerializerTurns turns, MessageEncoder encoder, LifecycleEvents events, ITraces? traces,
    ITestLinks? testLinks)
{
    // The last connection of each dialer, until it has ended and all its messages are delivered. A dialer that gives up a
    // connection begins another one without closing it.
    private readonly ConcurrentDictionary<(ulong Series, PeerAddress Peer, ulong Uid), InboundPeer> _latest = new();
    private readonly KeptSenders _keptSenders = new();

    /// <summary>Null if they are off, and until the transport has started.</summary>
    public IStatistics? Statistics { get; set; }

    /// <summary>The first message of a connection has arrived. All its messages are passed to the result.</summary>
    public InboundPeer Open(InboundLink link)
    {
        // That message can arrive after those of the connection's successor.
        var latest = _latest.GetValueOrDefault(DialerOf(link));
        var isLatest = latest is null || latest.Link.AcceptedAt <= link.AcceptedAt;
        var previous = isLatest ? latest : null;
        var peer = new InboundPeer(this, refs.Local, link, flows.ProcessOf(link), turns.Of(link.Peer), events, previous);
        flows.OnOpened(peer);
        if (isLatest)
            _latest[DialerOf(link)] = peer;
        return peer;
    }

    /// <summary>Creates the stages of a lane, in the order in which a message passes them.</summary>
    public InboundLane NewLane(InboundPeer peer, int id)
    {
        // 1. Queue. The transport's thread adds the record, and the lane's thread does the rest.
        var queue = new LaneQueue(peer.Link.Connection.Memory[id]);

        // 2. Keep the order. The lane itself waits for an earlier connection, and at latches and barriers (InboundLane.Process).
        // 3. Read the header: recipient, sender and type.
        var headers = new HeaderReader(_keptSenders);

        // 4. Deserialize. If that is slow, other threads help with the next messages (ReadAhead). If it may call a serializer of
        //    the application, the node's lanes take turns instead (LaneTurn).
        // 5. Find the actors (Delivery.Dispatch).
        // 6. Apply Akka's rules for untrusted mode, selections and system messages, and tell the recipient (Delivery.Tell).
        var delivery = new Delivery(peer, this, refs, encoder, traces, testLinks);
        return new InboundLane(peer, id == LaneIds.Control, refs, queue, headers, delivery) { HasTraces = traces is not null };
    }

    /// <summary>All messages of a connection that has ended are delivered.</summary>
    public void OnDelivered(InboundPeer peer) => _latest.TryRemove(new(DialerOf(peer.Link), peer));

    /// <summary>The connections that replace each other. The UID isn't enough, because others may claim it.</summary>
    private static (ulong Series, PeerAddress Peer, ulong Uid) DialerOf(InboundLink link)
    {
        var dialer = link.Connection.Peer;
        return (dialer.Series, link.Peer, dialer.Uid);
    }
}
