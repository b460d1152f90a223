using static ActorUdp.Protocol.RouteInput;
using static ActorUdp.Protocol.RouteState;

namespace ActorUdp.Protocol;

/// <summary>How a peer is reached.</summary>
internal enum RouteState : byte
{
    /// <summary>The peer hasn't answered yet, or another process may have replaced it. It is asked over UDP.</summary>
    Asked,

    /// <summary>The same, but it is asked on the second path.</summary>
    AskedOnSecondPath,

    /// <summary>
    /// The peer uses this transport now, but earlier messages may still be on their way through Akka's own remoting. Later ones
    /// wait for them.
    /// </summary>
    Settling,

    /// <summary>The peer answers over UDP.</summary>
    Udp,

    /// <summary>The peer has answered over UDP, but doesn't any more.</summary>
    UdpSilent,

    /// <summary>The peer answers on the second path.</summary>
    SecondPath,

    /// <summary>The peer has answered on the second path, but doesn't any more.</summary>
    SecondPathSilent,

    /// <summary>
    /// The peer doesn't have this transport. Akka's own remoting carries its messages, and the connection rests.
    /// </summary>
    AkkaRemote,
}

/// <summary>What a node learns about a peer.</summary>
internal enum RouteInput : byte
{
    /// <summary>The connection to the peer works.</summary>
    Answered,

    /// <summary>The peer doesn't answer any more.</summary>
    Silent,

    /// <summary>The connection has ended. The next process at the address may be another one.</summary>
    Replaced,

    /// <summary>The peer can be reached on the second path.</summary>
    SecondPathFound,

    /// <summary>The peer must be reached on the second path, which is open, although UDP works.</summary>
    SecondPathPreferred,

    /// <summary>The second path has closed, or the peer has been silent on it for too long.</summary>
    SecondPathFailed,

    /// <summary>While the second path is in use, the peer has answered over UDP.</summary>
    UdpAnswered,

    /// <summary>The peer doesn't have this transport.</summary>
    TransportMissing,

    /// <summary>The peer didn't have this transport, and has now connected to this node.</summary>
    TransportFound,

    /// <summary>No message travels through Akka's own remoting any more.</summary>
    AkkaRemoteEnded,
}

/// <summary>The state machine of <see cref="PeerRoute"/>. Inputs that are not in the table have no effect.</summary>
internal static class RouteTable
{
    /// <summary>Returns the next state; null: the input has no effect.</summary>
    public static RouteState? Next(RouteState state, RouteInput input) => (state, input) switch
    {
        (Asked, Answered) => Udp,
        (Asked, SecondPathFound) => AskedOnSecondPath,
        (Asked, TransportMissing) => AkkaRemote,

        (AskedOnSecondPath, Answered) => SecondPath,
        (AskedOnSecondPath, SecondPathFailed) => Asked,
        (AskedOnSecondPath, TransportMissing) => AkkaRemote,

        (Udp, Silent) => UdpSilent,
        (Udp, Replaced) => Asked,
        (Udp, SecondPathPreferred) => SecondPathSilent,

        (UdpSilent, Answered) => Udp,
        (UdpSilent, Replaced) => Asked,
        (UdpSilent, SecondPathFound) => SecondPathSilent,
        (UdpSilent, TransportMissing) => AkkaRemote,

        (SecondPath, Silent) => SecondPathSilent,
        (SecondPath, Replaced) => AskedOnSecondPath,
        (SecondPath, SecondPathFailed) => UdpSilent,
        (SecondPath, UdpAnswered) => UdpSilent,

        (SecondPathSilent, Answered) => SecondPath,
        (SecondPathSilent, Replaced) => AskedOnSecondPath,
        (SecondPathSilent, SecondPathFailed) => UdpSilent,
        (SecondPathSilent, UdpAnswered) => UdpSilent,
        (SecondPathSilent, TransportMissing) => AkkaRemote,

        (AkkaRemote, TransportFound) => Settling,
        (AkkaRemote, AkkaRemoteEnded) => Asked,

        (Settling, AkkaRemoteEnded) => Asked,
        (Settling, TransportMissing) => AkkaRemote,

        _ => null,
    };

    /// <summary>Whether there is a connection, although the peer may be silent.</summary>
    public static bool IsConnected(this RouteState state) => state is Udp or UdpSilent or SecondPath or SecondPathSilent;

    /// <summary>Whether the peer answers.</summary>
    public static bool Responds(this RouteState state) => state is Udp or SecondPath;
}
