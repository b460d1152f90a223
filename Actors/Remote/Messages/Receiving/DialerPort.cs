using System.Net;
using System.Net.Sockets;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using Deadline = ActorUdp.Protocol.Deadline;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Tells a killed dialer from a paused one, if this node doesn't send to it. Both are silent, but only a killed one's port is
/// closed. That proves nothing behind NAT, so the process must have answered at the port before. Owned by the receiver actor.
/// </summary>
/// <remarks>Only the host that the connection has validated is asked, so a dialer can't direct Hellos at others.</remarks>
/// <param name="local">This node.</param>
/// <param name="link">The dialer's connection.</param>
/// <param name="onEnded">Called by any thread when the process no longer has its port.</param>
internal sealed class DialerPort(LocalNode local, InboundLink link, Action onEnded)
{
    // So often, the port is asked whether it belongs to the process.
    private const int FirstQuestions = 3;

    // Not on the transport's thread, because sockets call listeners.
    private readonly OrderedCalls _calls = new(work => local.Control.Execute(work));
    private readonly long _silence = -Origin.Recently(local, now: 0);

    // Only used by those calls.
    private UdpProbe? _probe;

    private long _askedAt = local.Clock.Now.Value;
    private int _questions;
    private bool _isAsking;

    // The port at which the process has answered, and whether it has turned out to have none.
    private volatile IPEndPoint? _own;
    private volatile bool _hasNone;

    private long NextTimeout
    {
        get
        {
            if (_isAsking)
                return _askedAt + PeerRoute.DialGrace;
            if (_own is not null)
                return Math.Max(_askedAt, link.Connection.HeardAt.Value) + _silence;

            // Mostly, an answer makes this node dial the process by then.
            return _hasNone || _questions == FirstQuestions ? Deadline.Never : _askedAt + PeerRoute.HeadStart;
        }
    }

    /// <returns>When it needs another turn, or <see cref="Deadline.Never"/>.</returns>
    public long OnTurn(long now)
    {
        var next = NextTimeout;
        if (now < next)
            return next;
        if (_isAsking)
            Close();
        else if ((_own ?? FindPort()) is { } port)
            Ask(port, now);
        return NextTimeout;
    }

    public void Close()
    {
        if (!_isAsking)
            return;
        _isAsking = false;
        _calls.Add(() => _probe?.Dispose());
    }

    private IPEndPoint? FindPort()
    {
        _questions++;

        // A link with a socket of its own notices the end.
        var isDialed = local.Outbound.Find(link.Peer) is { Locator.SharesSocket: false } outbound
            && outbound.Connection.RemoteUid == link.Connection.Peer.Uid;
        if (!isDialed && link.Path.Host is { } host)
            return new(host, link.Peer.Port);
        _hasNone = true;
        return null;
    }

    private void Ask(IPEndPoint port, long now)
    {
        _isAsking = true;
        _askedAt = now;
        var heardAt = link.Connection.HeardAt;
        _calls.Add(() =>
        {
            _probe = null;
            try
            {
                _probe = new(
                    local.Core.ConnectionFactory, local.Core.Sockets, link.Peer, port, uid => OnAnswer(port, uid, heardAt));
                _probe.Send();

                // Another process there only answers after that.
                if (_own is not null)
                    _ = PortKnock.VisitAsync(local.Services, link.Peer, port);
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException)
            {
                // There is no route or no socket, or this node has just ended. The question stays unanswered.
            }
        });
    }

    private void OnAnswer(IPEndPoint port, AkkaUid? uid, MonotonicNanos heardAt)
    {
        // After a pause of this node, the last datagrams of a process may still be in the socket.
        var isStillSilent = link.Connection.HeardAt == heardAt;
        if (uid == AkkaUid.In(link.Connection.Peer.Uid))
            _own = port;
        else if (_own is null)
            _hasNone = true;
        else if (isStillSilent)
            onEnded();
    }
}
