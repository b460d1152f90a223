using System.Net;
using ActorUdp.Protocol;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// Decides which Hellos an Akka node answers over UDP: those of <see cref="TcpVisitors"/>, and those about a connection that has
/// already used UDP. It also notices peers whose TCP comes from another address than their datagrams. Thread-safe.
/// </summary>
internal sealed class UdpGate(NodeServices services, InboundLinks inbound)
{
    private bool _hasNamedProxy;

    public bool Guards(IDatagramSocket socket) => services.Remoting?.Visitors is not null && !socket.IsOverTcp;

    /// <summary>Whether a Hello at a guarded socket may be answered.</summary>
    public bool Admits(in HelloResult hello, ArrivalPath path)
    {
        if (path.Host is not { } host)
            return true;

        // Such a process may ask who runs here, and renew its keys. A new connection needs the TCP port again.
        var dialer = hello.Dialer;
        return services.Remoting!.Visitors!.Contains(host) || Array.Exists(
            inbound.OfProcess(hello.Uid),
            link => link.HasUsedUdp && (dialer is null || dialer.ConnectionId == link.Connection.Peer.ConnectionId));
    }

    /// <summary>Keeps a Hello, in case its address reaches the TCP port soon.</summary>
    /// <param name="uid">The process that it names.</param>
    /// <param name="host">Its source.</param>
    /// <param name="answer">Processes it again, on any thread.</param>
    /// <returns>False if it may be answered after all.</returns>
    public bool TryKeepOut(ulong uid, IPAddress host, Action answer)
    {
        if (!services.Remoting!.Visitors!.TryKeep(host, uid, answer))
            return false;
        foreach (var link in inbound.OfProcess(uid))
            NoteKeptOut(link, host);
        return true;
    }

    /// <summary>A connection is accepted.</summary>
    public void OnAccepted(InboundLink link)
    {
        if (link.Path.IsTcp && services.Remoting?.Visitors?.FindKeptOut(link.Connection.Peer.Uid) is { } host)
            NoteKeptOut(link, host);
    }

    private void NoteKeptOut(InboundLink link, IPAddress host)
    {
        if (link.HasUsedUdp || link.IsWebSocket)
            return;
        link.OnKeptOut();
        if (!Interlocked.Exchange(ref _hasNamedProxy, true))
            services.Log.Warning("{Problem}", ReasonText.OfProxy(link.Peer.HostAndPort, host));
    }
}
