using System.Collections.Concurrent;
using ActorUdp.Endpoints;

namespace ActorUdp.Remote.Messages;

/// <summary>Creates Akka's parts of each link that the transport dials. Thread-safe.</summary>
internal sealed class LinkFactory(
    RemoteRefs refs, RemotePeers peers, MessageEncoder encoder, FlowMover mover, AkkaCalls akka, DepartedNodes departed,
    Quarantines quarantines, PassiveConnections passive, NodeReports reports, IPortChecker ports, IMembers? members)
{
    private readonly Lifetimes _lifetimes = new(ports);
    private readonly ReachedPorts _reached = new();

    public AkkaSocket Socket { get; } = new(refs.Local, akka);

    /// <summary>The open questions whether a node has ActorUdp.</summary>
    public ConcurrentDictionary<string, AkkaSecondPath> Questions { get; } = new();

    public AkkaLink NewLink(PeerLink link)
    {
        var flow = new HolderFlow(refs.Local, members, ports, link);
        return new AkkaLink(link, refs, peers, encoder, departed, quarantines, passive, _lifetimes, reports, members)
        {
            Flow = flow,
            Router = new(refs.Local, peers, mover, passive, members, flow, link),
        };
    }

    public AkkaSecondPath NewSecondPath(PeerLink link) =>
        new(link, refs, akka, Socket, Questions, ports, _reached, departed, passive, reports, members);
}
