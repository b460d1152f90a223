using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Protocol.Wire;
using ActorUdp.Security;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// What the transport needs to know about Akka's remoting (assembly ActorUdp.Remote). Akka's messages share the connections with
/// those of channels: <see cref="IAkkaLink"/> sends them, and <see cref="IAkkaReceiver"/> receives them.
/// </summary>
internal interface IRemoting
{
    /// <summary>Messages of remoting begin with this byte or a higher one. Envelopes of channels begin with lower ones.</summary>
    const byte FirstByte = 0x80;

    /// <summary>Room for the header of a message, in addition to <c>maximum-message-size</c>, in bytes.</summary>
    const int MaximumHeader = 64 << 10;

    /// <summary>This node's certificate, which Akka's TCP transport may use as well. Null without a certificate.</summary>
    TransportTls? Tls { get; }

    /// <summary>
    /// Bytes of messages that wait outside the send queues, because these are full or a node doesn't answer. Thread-safe.
    /// </summary>
    long WaitingBytes { get; }

    /// <summary>How many messages shard regions have forwarded that aren't serialized yet. Thread-safe.</summary>
    long UnserializedMessages { get; }

    /// <summary>How many messages regions and proxies hold for members that don't respond. Thread-safe.</summary>
    long HeldMessages { get; }

    /// <summary>The hosts and ports of the actor system's addresses, that of the default address first.</summary>
    IReadOnlyList<PeerAddress> Addresses { get; }

    /// <summary>
    /// Whether the system chooses Akka's port, and the address has another one. Such a client needs no certain port.
    /// </summary>
    bool HasUnknownPort { get; }

    /// <summary>Whether the node only listens on loopback, because no setting gives it an address.</summary>
    bool IsConfined { get; }

    /// <summary>Who may dial this node over UDP; null: anybody.</summary>
    TcpVisitors? Visitors { get; }

    /// <summary>Whether Akka has a transport over TCP.</summary>
    bool UsesTcpPort { get; }

    /// <summary>The setting that needs UDP; null if there is none.</summary>
    string? NeedForUdp { get; }

    /// <summary>The nodes that don't use this transport. Akka's own remoting carries their messages.</summary>
    IEnumerable<PeerAddress> AkkaRemotePeers { get; }

    /// <summary>The number of nodes whose process answers while their actors don't. Thread-safe.</summary>
    int BusyPeers { get; }

    /// <summary>The members of the cluster; empty without one. Thread-safe.</summary>
    IReadOnlyList<MemberView> Members { get; }

    /// <summary>Failed members that the cluster has removed, while requests still wait or fail because of them.</summary>
    IEnumerable<MemberView> RemovedMembers { get; }

    /// <summary>
    /// Defaults for the transport's settings, among them this node's address. They aren't a part of the actor system's
    /// configuration, because programs create other systems with it.
    /// </summary>
    UdpSettings Defaults { get; }

    /// <summary>The configuration path of the settings with this node's address.</summary>
    string Section { get; }

    /// <summary>Null if <c>statistics</c> is off. Thread-safe.</summary>
    MessageReport? ReadStatistics(Audience audience = Audience.Page);

    /// <summary>Its part of the <see cref="NodeProblems"/>. Thread-safe.</summary>
    IEnumerable<Problem> Problems();

    /// <summary>The settings in force. Logs a warning for each one that has no effect on this node.</summary>
    UdpSettings InForce(UdpSettings settings);

    /// <summary>What this node understands beyond <see cref="Features.Always"/>.</summary>
    Features FeaturesWith(UdpSettings settings);

    /// <summary>This node's incarnation UID, made from a random number.</summary>
    ulong UidFrom(ulong random);

    /// <summary>Whether an incarnation was a member of this node's cluster, and was removed. Thread-safe.</summary>
    bool WasRemoved(PeerAddress peer, ulong uid);

    /// <summary>Whether a member of the cluster has an address and a UID. Thread-safe.</summary>
    bool IsMember(PeerAddress peer, ulong uid);

    /// <summary>Does what the TCP port of a node expects before a connection without messages ends. Thread-safe.</summary>
    Task EndVisitAsync(ITcpConnection connection, PeerAddress peer);

    /// <summary>The UDP port can't be bound. The transport continues without UDP, and tries again.</summary>
    void OnBindFailed(BindException cause);

    /// <summary>A message to the transport's supervisor, which other nodes know as <c>/system/actor-udp</c>.</summary>
    /// <returns>False if the message is unknown.</returns>
    bool OnSupervisorMessage(object message, IActorRef sender);
}

/// <summary>A member of the cluster, in the words for operators.</summary>
/// <param name="Address">Its host and port.</param>
/// <param name="IsSelf">Whether it is this node.</param>
/// <param name="Status">Akka's status.</param>
/// <param name="IsUnreachable">Whether Akka says so.</param>
/// <param name="Roles">Its roles.</param>
/// <param name="Version">Its <c>akka.cluster.app-version</c>.</param>
/// <param name="State">A name of <c>RemotePeerState</c>.</param>
/// <param name="Failover">"ready" if fast failover could act on its crash now, "off", or what is in the way.</param>
internal sealed record MemberView(
    string Address, bool IsSelf, string Status, bool IsUnreachable, string Roles, string Version, string State, string Failover);

/// <summary>Marks an actor reference provider whose references use this transport.</summary>
internal interface IUdpProvider;
