using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Endpoints;
using ActorUdp.Sockets;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace ActorUdp.Remote.Tcp;

/// <summary>
/// The listener's end of a shortcut. Its datagrams count as if they had arrived on the validated path of their connection. So whoever
/// has opened it gets no answers, and changes no route. A connection has at most one, which ends with it.
/// </summary>
internal sealed class ShortcutReader(InboundLink link, AssociationHandle connection, ConcurrentDictionary<ShortcutEnd, bool> open)
    : ShortcutEnd(connection, open), IDatagramHandler
{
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

    protected override void OnFrame(ByteString payload)
    {
        if (TrainFrames.IsTrain(payload.Span))
            TrainFrames.Read(payload.Memory, this, link.Path.Source);
    }
}
