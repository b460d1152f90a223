using System.Collections.Concurrent;
using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Security;

namespace ActorUdp.Remote.Messages;

/// <summary>The remoting as the transport sees it: its settings, and where links and received messages go. Thread-safe.</summary>
internal sealed class RemotingBinding(DirectRemoting remoting) : IRemoting
{
    // The last connection of each dialer, until it has ended and all its messages are delivered. A dialer that gives up a
    // connection begins another one without closing it.
    private readonly ConcurrentDictionary<(ulong Series, PeerAddress Peer, ulong Uid), InboundPeer> _latest = new();

    public DirectRemoting Remoting => remoting;

    public AkkaSocket Socket { get; } = new(remoting);

    public PlainRemoting Plain { get; } = new(remoting);

    /// <summary>The open questions whether a node has ActorUdp.</summary>
    public ConcurrentDictionary<string, AkkaSecondPath> Questions { get; } = new();

    public TlsContext? Tls => remoting.Local.Tls;

    public long WaitingBytes => remoting.Peers.Memory.Bytes;

    public long UnserializedMessages => remoting.Peers.Sum(peer => (long)peer.Forwarded.Count);

    public Patience Patience => remoting.Local.Patience;

    public string Section => remoting.Local.Section;

    public UdpSettings Defaults => field ??= RemoteDefaults.Create(remoting.Local);

    public IReadOnlyList<PeerAddress> Addresses => field ??=
    [
        .. remoting.Addresses.Prepend(remoting.DefaultAddress)
            .Select(address => AkkaAddresses.TryToPeer(address, out var name) ? name : Core.LocalAddress).Distinct(),
    ];

    public bool StartsConfined => remoting.Local.StartsConfined;

    public bool HasUnknownPort =>
        remoting.Local.Config.GetConfig(Section) is var akka && akka.GetInt("port") == 0 && akka.GetInt("public-port") > 0;

    public IEnumerable<PeerAddress> PlainPeers => remoting.Peers.Where(peer => peer.Snapshot.IsPlain).Select(peer => peer.Name);

    public int BusyPeers => remoting.Liveness.CountBusy();

    public IReadOnlyList<MemberView> Members => remoting.Cluster?.Describe() ?? [];

    private TransportCore Core => remoting.Core;

    public MessageReport? ReadStatistics(Audience audience = Audience.Page) => remoting.Statistics?.Read(audience);

    public UdpSettings InForce(UdpSettings settings)
    {
        NodeWarnings.Log(remoting.Local, settings);
        return UnusedSettings.Apply(remoting.Local, settings);
    }

    public Features FeaturesWith(UdpSettings settings) =>
        Features.Liveness | Features.Barriers
        | (remoting.Encoder.AcceptsFormats ? Features.Formats : Features.None)
        | (settings.Traces ? Features.ActorTraces | Features.UnsampledTraces : Features.None)
        | (remoting.Cluster?.Prepare(settings) ?? Features.None);

    public ulong UidFrom(ulong random) => new AkkaUid(AddressUidExtension.Uid(remoting.System)).Extend(random);

    public bool WasRemoved(PeerAddress peer, ulong uid) => remoting.Quarantines.Removed.Contains(peer, AkkaUid.In(uid));

    public bool IsMember(PeerAddress peer, ulong uid) => remoting.Cluster?.Members.Any(member =>
        member.Uid == AkkaUid.In(uid) && AkkaAddresses.TryToPeer(member.Address, out var name) && name == peer) == true;

    public void Attach(TransportCore core)
    {
        remoting.Local.Attach(core);
        remoting.Encoder.MaximumMessage = (int)core.Settings.MaximumMessageSize;
        core.Peers.Refuses = (peer, uid) => remoting.Quarantines.IsBlocked(peer, AkkaUid.In(uid));
    }

    public void OnBindFailed(BindException cause) => remoting.Log.Warning(
        "UDP port {Port} can't be opened. {Advice} This node tries again each second. Until then, {Effect}.",
        Core.Settings.Port, cause.Advice,
        remoting.Local.AllowsTcp ? "all messages use TCP" : "this node can't exchange messages");

    public IAkkaLink NewNode(PeerLink link) => new AkkaLink(remoting, link);

    public SecondPath NewSecondPath(PeerLink link) => new AkkaSecondPath(remoting, link, Socket, Questions);

    public void OnMessage(InboundLink link, in InboundMessage message)
    {
        var peer = (InboundPeer?)link.RemotingState;
        if (peer is null)
        {
            // The first message of a connection can arrive after those of its successor.
            var latest = _latest.GetValueOrDefault(DialerOf(link));
            var isLatest = latest is null || latest.Link.AcceptedAt <= link.AcceptedAt;
            link.RemotingState = peer = new InboundPeer(remoting, link, isLatest ? latest : null);
            if (isLatest)
                _latest[DialerOf(link)] = peer;
            if (Core.Peers.Find(link.Peer)?.Connection.RemoteUid == link.Connection.Peer.Uid)
                peer.Claimant?.OnDialed();
            foreach (var known in remoting.Peers.At(link.Peer))
                known.Post(static (node, now) => node.OnInbound(now));
        }
        peer.OnMessage(message);
    }

    public void OnEnded(InboundLink link)
    {
        if (link.RemotingState is InboundPeer { HasEnded: false } peer)
            peer.End();
    }

    public void OnFarewell(PeerAddress peer) => remoting.Farewells.Add(peer);

    /// <summary>All messages of a connection that has ended are delivered.</summary>
    public void OnDelivered(InboundPeer peer) => _latest.TryRemove(new(DialerOf(peer.Link), peer));

    public bool OnSupervisorMessage(object message, IActorRef sender)
    {
        switch (message)
        {
            case byte[] datagram:
                Socket.OnDatagram(datagram, sender);
                return true;
            case ActorIdentity { MessageId: string id } answer:
                // The question, and the path of the actor. It may be any text.
                if (id.Split(' ') is [var question, var text]
                    && Questions.TryGetValue(question, out var path)
                    && ActorPath.TryParse(text, out var actor))
                {
                    path.PostAnswer(question, actor, AkkaAddresses.IsAtNode(answer.Subject));
                }
                return true;
            default:
                return false;
        }
    }

    /// <summary>
    /// The connections that replace each other. Dialers of version 1 don't name them, so their host stands for the series. The UID
    /// isn't enough, because others may claim it.
    /// </summary>
    private static (ulong Series, PeerAddress Peer, ulong Uid) DialerOf(InboundLink link) =>
        (link.Connection.Peer.Series is not 0 and var series ? series : link.Machine, link.Peer, link.Connection.Peer.Uid);
}
