using System.Net;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// What is known about another actor system. Only the turn of its sender makes a new one, and any thread may read it.
/// </summary>
internal sealed record PeerSnapshot
{
    public const long Never = long.MinValue / 2;

    /// <summary>The link whose sender owns the peer; null before its first turn. It may have been removed just now.</summary>
    public OutboundLink? Link { get; init; }

    public RouteState State { get; init; } = RouteState.Asked;

    public ConnectionParameters Parameters { get; init; } = ConnectionParameters.None;

    /// <summary>Where datagrams over UDP are sent; null before the host name is resolved.</summary>
    public IPEndPoint? EndPoint { get; init; }

    /// <summary>The last process that was connected.</summary>
    public Incarnation? Incarnation { get; init; }

    /// <summary>Whether it has stopped answering although messages wait for it.</summary>
    public bool IsSilent { get; init; }

    /// <summary>Whether another process may have replaced it. What leaves now might be lost, so messages wait.</summary>
    public bool IsInDoubt { get; init; }

    /// <summary>Whether nothing listens at its address. Few messages may wait for it then.</summary>
    public bool IsPortClosed { get; init; }

    /// <summary>When the last message began to wait for a connection, in nanoseconds on the transport's clock.</summary>
    public long WaitedAt { get; init; } = Never;

    /// <summary>The process that the cluster has removed, unless another one has answered since then.</summary>
    public AkkaUid Removed { get; init; }

    /// <summary>Whether too many of them wait for a first answer. There is no process yet that could be quarantined.</summary>
    public bool RefusesSystemMessages { get; init; }

    /// <summary>
    /// Whether Akka's own remoting may still be serializing messages for the node: it carries them, or has done so since the last
    /// connection.
    /// </summary>
    public bool IsLeftToAkka { get; init; }

    public bool IsConnected => State.IsConnected();

    public bool Responds => State.Responds();

    /// <summary>Whether it is connected and hasn't stopped answering, whether or not messages wait for it.</summary>
    public bool Answers
    {
        get
        {
            var isSuspended = IsSilent || Link?.Connection.State == OutboundState.Suspended;
            return IsConnected && !isSuspended;
        }
    }

    /// <summary>Whether no process has answered yet, and no dial has failed.</summary>
    public bool IsFirstDial => Incarnation is null && Link?.Waits.Unavailable is null;

    /// <summary>Whether Akka's own remoting carries the messages.</summary>
    public bool UsesAkkaRemote => State == RouteState.AkkaRemote;

    /// <summary>Set if the path over UDP carries little, and loses much.</summary>
    public Throttle? Throttle => State == RouteState.Udp ? Link?.Connection.Throttle : null;

    /// <summary>The process that gets the messages now; null if that isn't known.</summary>
    public Incarnation? Reader => IsConnected ? Incarnation : null;
}
