using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Remote.Tcp;
using ActorUdp.Security;
using ActorUdp.Sockets;

namespace ActorUdp.Remote;

/// <summary>
/// What the transport calls: it reads the node's settings here, and passes its links and received messages. Thread-safe.
/// </summary>
internal sealed class TransportEntrance(
    LocalNode local, RemotePeers peers, LinkFactory links, MessageReceiver receiver,
    MessageEncoder encoder, Quarantines quarantines, PortChecker ports,
    DepartedNodes departed, ILiveness liveness, ClusterFeatures? cluster, ConnectionProblems connections) : IRemotingEntrance
{
    public TransportTls? Tls => local.Tls;

    public long WaitingBytes => peers.Memory.Bytes;

    public long UnserializedMessages => peers.Unserialized;

    public long HeldMessages => cluster?.HeldMessages ?? 0;

    public ILinkParts Links => links;

    public string Section => local.Section;

    public UdpSettings Defaults => field ??= RemoteDefaults.Create(local);

    public IReadOnlyList<PeerAddress> Addresses => field ??=
    [
        .. local.Provider.Transport.Addresses.Prepend(local.DefaultAddress)
            .Select(address => AkkaAddresses.TryToPeer(address, out var name) ? name : Core.Identity.Address).Distinct(),
    ];

    public bool IsConfined => local.StartsConfined;

    public TcpVisitors? Visitors => local.GuardsUdp ? local.Visitors : null;

    public bool UsesTcpPort => local.HasTcp;

    public string? NeedForUdp => local.NeedForUdp;

    public bool HasUnknownPort =>
        local.Config.GetConfig(Section) is var akka && akka.GetInt("port") == 0 && akka.GetInt("public-port") > 0;

    public IEnumerable<PeerAddress> AkkaRemotePeers =>
        peers.Where(peer => peer.Snapshot.UsesAkkaRemote).Select(peer => peer.Name);

    public int BusyPeers => liveness.CountBusy();

    public IReadOnlyList<MemberView> Members => cluster?.Describe() ?? [];

    public IEnumerable<MemberView> RemovedMembers => cluster?.Failed?.Describe(() => ReadStatistics()) ?? [];

    private TransportCore Core => local.Core;

    public MessageReport? ReadStatistics(Audience audience = Audience.Page) => receiver.Statistics?.Read(audience);

    public IEnumerable<Problem> Problems()
    {
        if (local.IsShutDown)
            return [NodeProblems.ShutDown];
        var ofFailedMembers = cluster?.Failed?.Problems(() => ReadStatistics()) ?? [];
        return [.. connections.Find(), .. ofFailedMembers, .. local.Checks.Problems, .. receiver.Statistics?.Problems() ?? []];
    }

    public UdpSettings InForce(UdpSettings settings)
    {
        NodeWarnings.Log(local, settings);
        return UnusedSettings.Apply(local, settings);
    }

    public Features FeaturesWith(UdpSettings settings) =>
        Features.Liveness | Features.Barriers | Features.SuspectLists
        | (encoder.AcceptsFormats ? Features.Formats : Features.None)
        | (settings.Traces ? Features.ActorTraces | Features.UnsampledTraces | Features.TraceFlags : Features.None)
        | (cluster?.Prepare(settings) ?? Features.None);

    public ulong UidFrom(ulong random) => new AkkaUid(AddressUidExtension.Uid(local.System)).Extend(random);

    public bool WasRemoved(PeerAddress peer, ulong uid) => quarantines.Removed.Contains(peer, AkkaUid.In(uid));

    public bool IsMember(PeerAddress peer, ulong uid) => (cluster as IMembers)?.Contains(peer, uid) == true;

    public void Attach(TransportCore core)
    {
        local.Attach(core);
        encoder.MaximumMessage = (int)core.Services.Settings.MaximumMessageSize;
        core.Refused.IsBlocked = (peer, uid) => quarantines.IsBlocked(peer, AkkaUid.In(uid));
    }

    public Task EndVisitAsync(ITcpConnection connection, PeerAddress peer) => ports.EndVisitAsync(connection, peer);

    public void OnBindFailed(BindException cause) => local.Log.Warning(
        "UDP port {Port} can't be opened. {Advice} This node tries again each second. Until then, {Effect}.",
        Core.Services.Settings.Port, cause.Advice,
        local.AllowsTcp ? "all messages use TCP" : "this node can't exchange messages");

    public IAkkaReceiver Open(InboundLink link)
    {
        var peer = receiver.Open(link);
        foreach (var known in peers.At(link.Peer))
            AkkaLink.Post(known, static (node, now) => node.OnInbound(now));
        return peer;
    }

    public void OnDialerShutdown(PeerAddress peer) => departed.AnnouncedShutdowns.Add(peer);

    public bool OnSupervisorMessage(object message, IActorRef sender)
    {
        switch (message)
        {
            case byte[] datagram:
                links.Socket.OnDatagram(datagram, sender);
                return true;
            case ActorIdentity { MessageId: string id } answer:
                // The question, and the path of the actor. It may be any text.
                if (id.Split(' ') is [var question, var text]
                    && links.Questions.TryGetValue(question, out var path)
                    && ActorPath.TryParse(text, out var actor))
                {
                    path.PostAnswer(question, actor, AkkaAddresses.IsAtNode(answer.Subject));
                }
                return true;
            default:
                return false;
        }
    }
}
