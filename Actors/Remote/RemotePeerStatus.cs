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

/// <summary>
/// What is known about the process of another node. The log, the health check and the dashboard use the same words.
/// </summary>
public enum RemotePeerState
{
    /// <summary>Nothing is known to be wrong.</summary>
    Responsive,

    /// <summary>Its process answers, but its actors don't. Usually, its thread pool is blocked.</summary>
    Busy,

    /// <summary>Nothing answers. Its process may be paused, or its machine or the network may have failed.</summary>
    Silent,

    /// <summary>It has shut down, nobody listens at its port, or another process answers there.</summary>
    Ended,
}

/// <summary>How this node reaches another one. Equality only depends on the address and the path.</summary>
/// <param name="Address">The other node.</param>
/// <param name="Path">The current path.</param>
public sealed record RemotePeerStatus(Address Address, RemotePath Path)
{
    /// <summary>Whether the node works.</summary>
    public RemotePeerState State { get; init; }

    /// <summary>
    /// The nodes that an actor system has sent messages to, one for each address. Empty if it doesn't use ActorUdp for remoting.
    /// </summary>
    /// <param name="system">The actor system.</param>
    public static IReadOnlyList<RemotePeerStatus> Of(ActorSystem system) =>
        NodeWiring.Of(system) is { } node ? node.Statuses.Of(node.Peers) : [];

    /// <inheritdoc/>
    public bool Equals(RemotePeerStatus? other) => other is not null && (Address, Path).Equals((other.Address, other.Path));

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Address, Path);
}
