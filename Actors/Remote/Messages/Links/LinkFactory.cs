using System.Collections.Concurrent;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>Creates Akka's parts of each link that the transport dials. Thread-safe.</summary>
internal sealed class LinkFactory(
    RemoteRefs refs, RemotePeers peers, TurnEncoder encoder, FlowTable flows, FlowMover mover, AkkaCalls akka,
    DepartedNodes departed, Quarantines quarantines, PassiveConnections passive, NodeReports reports, IPortChecker ports,
    Associations associations, IMembers? members) : ILinkParts
{
    private readonly Lifetimes _lifetimes = new(refs.Local, ports);
    private readonly ReachedPorts _reached = new();

    public PeerTimeouts Timeouts => refs.Local.Timeouts;

    public AkkaSocket Socket { get; } = new(refs, akka);

    public UndialableMembers Undialable { get; } = new(refs, members);

    /// <summary>The open questions whether a node has ActorUdp.</summary>
    public ConcurrentDictionary<string, AkkaSecondPath> Questions { get; } = new();

    public IAkkaLink NewAkkaLink(OutboundLink link)
    {
        var linkFlows = new LinkFlows(link, refs.Local, peers, flows, mover, passive, ports, members, Undialable);
        var ties = new LinkTies(link, refs.Local, associations);
        var dials = new FailedDials(link, refs.Local, associations, departed);
        return new AkkaLink(
            link, linkFlows, refs, peers, encoder, departed, quarantines, passive, _lifetimes, reports, ties, dials, members);
    }

    public SecondPath NewSecondPath(OutboundLink link) =>
        new AkkaSecondPath(link, refs, akka, Socket, Questions, ports, _reached, departed, passive, reports, members);
}
