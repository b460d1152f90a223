using System.Net;
using System.Net.Sockets;

namespace ActorUdp;

/// <summary>Base of all events that the transport publishes to the actor system's event stream. Immutable.</summary>
public abstract record TransportEvent;

/// <summary>Base of all events about one peer.</summary>
/// <param name="Peer">The peer's address.</param>
public abstract record PeerEvent(PeerAddress Peer) : TransportEvent;

/// <summary>This node has connected to a peer and can send messages to it.</summary>
/// <param name="Peer">The peer.</param>
/// <param name="Uid">The peer's incarnation UID. Each start of a node chooses a new random number.</param>
/// <param name="NodeName">The peer's node name.</param>
public sealed record PeerConnected(PeerAddress Peer, ulong Uid, string NodeName) : PeerEvent(Peer);

/// <summary>A peer has connected to this node and can send messages to it.</summary>
/// <param name="Peer">The peer's advertised address.</param>
/// <param name="Uid">The peer's incarnation UID.</param>
/// <param name="NodeName">The peer's node name.</param>
public sealed record PeerAccepted(PeerAddress Peer, ulong Uid, string NodeName) : PeerEvent(Peer);

/// <summary>
/// The peer doesn't answer. Until it does, channels refuse new messages for it, and Akka's messages wait. Published once per
/// outage.
/// </summary>
/// <param name="Peer">The peer.</param>
/// <param name="Reason">The reason.</param>
public sealed record PeerUnreachable(PeerAddress Peer, UnavailableReason Reason) : PeerEvent(Peer);

/// <summary>An unreachable peer answers again.</summary>
/// <param name="Peer">The peer.</param>
public sealed record PeerReachable(PeerAddress Peer) : PeerEvent(Peer);

/// <summary>
/// The peer has restarted. <see cref="MessagesUndelivered"/> reports messages that the old incarnation has not acknowledged.
/// </summary>
/// <param name="Peer">The peer.</param>
/// <param name="OldUid">The UID of the old incarnation.</param>
/// <param name="NewUid">The UID of the new incarnation.</param>
public sealed record PeerRestarted(PeerAddress Peer, ulong OldUid, ulong NewUid) : PeerEvent(Peer);

/// <summary>The peer rejects connections from this node.</summary>
/// <param name="Peer">The peer.</param>
/// <param name="Reason">The reason.</param>
/// <param name="Text">The peer's explanation, for users.</param>
public sealed record PeerRejected(PeerAddress Peer, RejectReason Reason, string Text) : PeerEvent(Peer);

/// <summary>
/// This node has rejected a connection from a peer, because the settings of both nodes don't match. The peer publishes
/// <see cref="PeerRejected"/>.
/// </summary>
/// <param name="Peer">The address that the peer's datagrams came from.</param>
/// <param name="Reason">The reason.</param>
/// <param name="Text">The explanation that the peer has received.</param>
public sealed record DialerRejected(PeerAddress Peer, RejectReason Reason, string Text) : PeerEvent(Peer);

/// <summary>A TLS handshake failed. This node or the peer has dialed, and repeats it after a delay.</summary>
/// <param name="Peer">The peer. If it has dialed, this is the address that its datagrams came from.</param>
/// <param name="IsInbound">Whether the peer has dialed.</param>
/// <param name="Problem">The reason.</param>
/// <param name="Text">Which certificate was rejected, by which rule, and what to do.</param>
public sealed record TlsFailed(PeerAddress Peer, bool IsInbound, SecureExchangeProblem Problem, string Text) : PeerEvent(Peer);

/// <summary>The peer has closed the connection on which this node sends.</summary>
/// <param name="Peer">The peer.</param>
/// <param name="Reason">Why it closed.</param>
public sealed record PeerClosed(PeerAddress Peer, CloseReason Reason) : PeerEvent(Peer);

/// <summary>A peer that sends to this node has closed its connection. The connection to the peer is another one.</summary>
/// <param name="Peer">The peer's advertised address. Any host can claim it.</param>
/// <param name="Reason">Why it closed.</param>
public sealed record PeerLeft(PeerAddress Peer, CloseReason Reason) : PeerEvent(Peer);

/// <summary>Accepted messages are given up because the peer has not acknowledged them. They may have arrived.</summary>
/// <param name="Peer">The peer.</param>
/// <param name="Count">The number of messages.</param>
/// <param name="Bytes">Their size in bytes, including envelopes.</param>
/// <param name="Reason">The reason.</param>
public sealed record MessagesUndelivered(PeerAddress Peer, long Count, long Bytes, UndeliveredReason Reason) : PeerEvent(Peer);

/// <summary>A send queue has reached its high watermark, or has fallen to its low watermark.</summary>
/// <param name="Peer">The peer.</param>
/// <param name="Channel">The kind of channel.</param>
/// <param name="Level">High: the application should send less. Low: it can send more.</param>
public sealed record Watermark(PeerAddress Peer, ChannelKind Channel, WatermarkLevel Level) : PeerEvent(Peer);

/// <summary>An inbound message was dropped because it could not be delivered.</summary>
/// <param name="Peer">The sender.</param>
/// <param name="Reason">The reason.</param>
/// <param name="Detail">The recipient's name, the exception's message, or the length of an invalid message.</param>
public sealed record MessageDropped(PeerAddress Peer, MessageDropReason Reason, string Detail) : PeerEvent(Peer);

/// <summary>A stream was received. Its content is verified and durable.</summary>
/// <param name="Peer">The sender.</param>
/// <param name="Name">The name of the content. The sender may choose any text.</param>
/// <param name="Length">The length of the content in bytes.</param>
/// <param name="Time">The time since the stream began or continued.</param>
public sealed record StreamReceived(PeerAddress Peer, string Name, long Length, TimeSpan Time) : PeerEvent(Peer);

/// <summary>A stream to this node has ended before it was complete.</summary>
/// <param name="Peer">The sender.</param>
/// <param name="Name">The name of the content. The sender may choose any text.</param>
/// <param name="Reason">
/// The reason that the sender received. Null if the sender is silent; it can continue the stream later.
/// </param>
/// <param name="Text">The explanation, for users.</param>
public sealed record StreamInterrupted(PeerAddress Peer, string Name, StreamRefusal? Reason, string Text) : PeerEvent(Peer);

/// <summary>An endpoint actor was restarted after a failure. The connection and accepted messages are kept.</summary>
/// <param name="Peer">The peer.</param>
/// <param name="Kind">The restarted actor.</param>
/// <param name="Cause">The exception that caused the restart.</param>
public sealed record EndpointRestarted(PeerAddress Peer, EndpointKind Kind, Exception Cause) : PeerEvent(Peer);

/// <summary>The listener is bound.</summary>
/// <param name="Address">The advertised address.</param>
public sealed record ListenerBound(PeerAddress Address) : TransportEvent;

/// <summary>The listener was restarted after a failure and is bound to the same port.</summary>
/// <param name="Address">The advertised address.</param>
public sealed record ListenerRestarted(PeerAddress Address) : TransportEvent;

/// <summary>The operating system granted a smaller socket buffer than configured. Bursts may be lost and retransmitted.</summary>
/// <param name="Buffer"><c>receive</c> or <c>send</c>.</param>
/// <param name="Wanted">The configured size in bytes.</param>
/// <param name="Granted">The granted size in bytes.</param>
public sealed record SocketBufferClamped(string Buffer, long Wanted, long Granted) : TransportEvent;

/// <summary>
/// The system refused segmentation (UDP_SEGMENT) for a socket. The socket now uses sendmmsg, which is slower. Published once per
/// socket.
/// </summary>
/// <param name="Socket">The address of the socket.</param>
/// <param name="Error">The error that the system returned.</param>
public sealed record SegmentationRefused(IPEndPoint Socket, SocketError Error) : TransportEvent;
