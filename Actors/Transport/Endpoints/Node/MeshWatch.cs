using ActorUdp.Configuration;
using ActorUdp.Security;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// Notices a service mesh whose proxy starts after the node. From then on, the node drops all datagrams over UDP, as a firewall
/// would, so its connections change to TCP without a loss. The port stays open, because a closed one would tell peers that the
/// process has ended. Thread-safe.
/// </summary>
internal sealed class MeshWatch(
    UdpSettings settings, TlsMode mode, IDatagramNetwork network, ILoggingAdapter log, Func<string?> needsUdp)
{
    /// <summary>How often to look, besides before each new connection. A mesh can take in a pod that already runs.</summary>
    public static TimeSpan Interval { get; } = TimeSpan.FromSeconds(5);

    private readonly bool _yields = PathRule.YieldsToMesh(settings, mode) && !network.IsSimulated;
    private volatile string? _found;

    public bool IsLooking => _yields && _found is null;

    /// <summary>Whether UDP must carry nothing.</summary>
    public bool ForbidsUdp => _found is not null;

    /// <summary>Whether a socket must carry nothing.</summary>
    public bool Forbids(IDatagramSocket socket) =>
        ForbidsUdp && socket is not ({ IsOverTcp: true } or { LocalEndPoint: UnixEndPoint });

    public void Look()
    {
        if (!IsLooking || ServiceMesh.Find(network, settings.Port, settings.FastFailoverPort) is not { } mesh)
            return;
        if (Interlocked.CompareExchange(ref _found, mesh, null) is not null)
            return;
        if (needsUdp() is { } need)
        {
            log.Error(
                "This node has stopped using UDP, and won't start again like this. {Problem}", PathRule.Conflict(mesh, need));
        }
        else
        {
            log.Warning("{Problem}", PathRule.Explain(mesh));
        }
    }
}
