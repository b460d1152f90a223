using ActorUdp.Sockets;

namespace ActorUdp.Remote.Tcp;

/// <summary>
/// A connection on which the <see cref="PortCheck"/> has agreed with a node that has a mode. Akka's next association uses it,
/// which saves three round trips and a TLS handshake.
/// </summary>
internal sealed record CheckedConnection(ITcpConnection Network, TcpHandshake Handshake) : IDisposable
{
    /// <summary>The other node sends nothing before the first frame, unless it closes the connection.</summary>
    public bool IsOpen => Network.IsSilent;

    public void Dispose()
    {
        using (Network)
            Handshake.Dispose();
    }
}
