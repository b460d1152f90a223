namespace ActorUdp.TestKit.Network;

/// <summary>
/// What happens when others dial a host: to new TCP connections, and to all datagrams for its UDP ports. Earlier TCP connections
/// continue, and so does all that the host opens itself.
/// </summary>
internal enum NewFlows
{
    Pass,

    /// <summary>Like a firewall.</summary>
    Drop,

    /// <summary>Like a Service of Kubernetes while its pod isn't ready.</summary>
    Refuse,
}
