using ActorUdp.Remote;
using ActorUdp.Remote.Tcp;
using Akka.Actor;

namespace ActorUdp.Specs;

/// <summary>How a node uses TCP, for specs that only see the public API.</summary>
public static class TcpPath
{
    /// <summary>The bytes of the datagrams that the node has sent in batches, and not as messages of Akka.</summary>
    public static long BytesInBatches(ActorSystem system) => NodeWiring.Of(system)?.Links.Socket.Connections.Carried ?? 0;

    /// <summary>Whether the node sends data over TCP to a peer that it reaches over UDP.</summary>
    public static bool IsTried(ActorSystem system) => UdpTransport.Get(system).Core.Outbound.Any(link => link.HasChosenTcp);

    /// <summary>Whether ActorUdp's own transport has replaced DotNetty.</summary>
    public static bool IsOwn(ActorSystem system) => TcpReplacement.Of(system)?.IsInUse == true;
}
