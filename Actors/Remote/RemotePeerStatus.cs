namespace ActorUdp.Remote;

/// <summary>How messages to another node travel.</summary>
public enum RemotePath
{
    /// <summary>The node doesn't answer at the moment.</summary>
    None,

    /// <summary>Over UDP.</summary>
    Udp,

    /// <summary>Over Akka's TCP connection, because the node doesn't respond over UDP.</summary>
    Tcp,

    /// <summary>Through Akka.Remote, because the node doesn't use ActorUdp.</summary>
    AkkaRemote,
}

/// <summary>How this node reaches another one.</summary>
/// <param name="Address">The other node.</param>
/// <param name="Path">The current path.</param>
public sealed record RemotePeerStatus(Address Address, RemotePath Path)
{
    /// <summary>The nodes that an actor system has sent messages to. Empty if it doesn't use ActorUdp for remoting.</summary>
    /// <param name="system">The actor system.</param>
    public static IReadOnlyList<RemotePeerStatus> Of(ActorSystem system) =>
        UdpRemoting.Of(system) is { } remoting
            ? [.. remoting.Peers.Select(peer => peer.Status)]
            : [];
}
