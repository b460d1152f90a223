using System.Net;
using System.Net.Sockets;
using ActorUdp.Endpoints;
using ActorUdp.Sockets;
using Akka.Remote.Transport;

namespace ActorUdp.Remote.Tcp;

/// <summary>
/// The listener's end of a shortcut. Its datagrams count as if they had arrived on the validated path of their connection. So whoever
/// has opened it gets no answers, and changes no route. A connection has at most one, which ends with it.
/// </summary>
internal sealed class ShortcutReader(InboundLink link, AssociationHandle connection) : IHandleEventListener, IDatagramHandler, IDisposable
{
    /// <summary>Answers the request. Returns null if this node has no such connection.</summary>
    public static ShortcutReader? TryAccept(InboundLinks inbound, ulong connectionId, AssociationHandle connection, long maximumFrame)
    {
        if (inbound.Find(connectionId) is not { } link)
            return null;
        var reader = new ShortcutReader(link, connection);
        link.ReplaceShortcut(reader);

        // The connection may have ended meanwhile.
        if (inbound.Contains(link))
            connection.Write(ShortcutFrames.Acceptance(maximumFrame));
        else
            reader.Dispose();
        return reader;
    }

    public void Notify(IHandleEvent ev)
    {
        if (ev is InboundPayload { Payload: var payload } && TrainFrames.IsTrain(payload.Span))
            TrainFrames.Read(payload.Memory, this, link.Path.Source);
    }

    public void OnDatagram(ReadOnlySpan<byte> datagram, SocketAddress source, ReceiveBuffer? memory)
    {
        var path = link.Path;
        link.Services.Counters.Received(datagram.Length);
        link.Enqueue(datagram, memory, path.Socket, path.Source);
    }

    public void OnBatchEnd() => link.Wake();

    public void OnNetworkError(SocketError error)
    {
    }

    public void OnStopped(Exception cause)
    {
    }

    public void Dispose() => connection.Disassociate("the shortcut has ended", NoLogger.Instance);
}
