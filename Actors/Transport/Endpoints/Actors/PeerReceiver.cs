using System.Net.Sockets;
using ActorUdp.Protocol;
using ActorUdp.Sockets;
using ActorUdp.Streams;

namespace ActorUdp.Endpoints;

/// <summary>
/// Receives from one peer: processes datagrams, delivers complete messages and sends acknowledgements. All connection state is in
/// the link, so a restart neither loses nor repeats messages.
/// </summary>
internal sealed class PeerReceiver(InboundLink link) : EndpointActor(link, EndpointKind.Receiver)
{
    private readonly InboundLink _link = link;
    private readonly SendRetry _retry = new();

    // Datagrams are sent before the turn ends, so all receivers on a thread share one buffer.
    [ThreadStatic]
    private static byte[]? _buffer;

    // A datagram that waits because the socket's send buffer was full. Empty if there is none.
    private byte[] _heldBack = [];
    private ArrivalPath? _heldBackPath;

    public static Props Props(InboundLink link) => OrdinaryDispatcher.For(AkkaProps.Create(() => new PeerReceiver(link)));

    protected override void Work()
    {
        var connection = _link.Connection;
        var now = Core.Clock.Now;
        if (_link.TakeWelcomeRequest() is { } dialer)
        {
            var welcome = Buffer();
            Send(welcome.AsSpan(0, connection.WriteWelcome(welcome)), dialer);
        }

        // Messages that the actor had not delivered in its last turn, or before its restart.
        _link.Decoder.BeginTurn();
        Deliver(connection);
        var more = Receive(connection, now);
        if (!ReferenceEquals(_link.Path, connection.ValidatedPath))
        {
            // Messages over the dialer's flow follow it.
            _link.Path = (ArrivalPath)connection.ValidatedPath!;
            Core.Peers.Find(_link.Peer)?.Wake();
            if (_link.Alias is { } alias)
                Core.Peers.Find(alias)?.Wake();
        }
        _link.Introducer.BytesReceived = connection.BytesReceived;
        _link.OnReceiveCompleted();
        if (connection.NextTimeout is { } due && due <= now)
            connection.OnTimeout(now);
        connection.FlushAcknowledgements(now);
        Transmit(connection, now);
        if (_link.Decoder.IsPostponed && EndpointThread.TryLeave(_link))
            return;
        if (!HandleEvents(connection))
        {
            DeliverAll(connection);
            End();
            return;
        }
        if (more)
            _link.Wake();
        _link.Deadline.Move(_heldBack.Length > 0 ? _retry.Next(now) : connection.NextTimeout);
    }

    protected override void Close(CloseLink close)
    {
        base.Close(close);
        var now = Core.Clock.Now;
        _link.Connection.Close(close.Reason, now);
        Transmit(_link.Connection, now);
        End();
    }

    private void OnFarewell()
    {
        Core.Remoting?.OnFarewell(_link.Peer);

        // The peer's flow ends with this connection, so it can't close the one that uses that flow.
        if (_link.Alias is not { } alias || Core.Peers.Find(_link.Peer) is not { } back)
            return;
        back.Post(now =>
        {
            if (back.SecondPath.Flow == alias)
                back.Connection.OnPeerShutDown(now);
        });
    }

    // The peer gets a Reset for its next datagram and reconnects.
    protected override void OnEnded()
    {
        _link.OnReceiveCompleted();
        Core.Peers.Remove(_link);
    }

    /// <summary>Returns true if datagrams are left when the turn's time is over.</summary>
    private bool Receive(InboundConnection connection, MonotonicNanos now)
    {
        var taken = 0;
        while (!IsLong(taken, now) && !_link.Decoder.IsExhausted)
        {
            if (!_link.Inbox.TryNext(out var datagram, out var path))
                return false;
            taken++;
            Core.Counters.Count(connection.OnDatagram(new(datagram, now, path)));
            Deliver(connection);
        }
        return true;
    }

    private void Deliver(InboundConnection connection)
    {
        while (!_link.Decoder.IsExhausted && connection.PollMessage(out var message))
        {
            if (Core.Remoting is { } remoting && (message.Head.Length > 0 || message.Payload.Span is [>= IRemoting.FirstByte, ..]))
            {
                if (_link.IsWebSocket)
                    Core.Reports.OnDropped(new(_link.Peer, MessageDropReason.UnknownRecipient, "an actor, over a WebSocket"));
                else
                    remoting.OnMessage(_link, message);
                StreamThreads.OnMessages();
            }
            else
            {
                _link.Decoder.Deliver(message);
            }
        }
        _link.Decoder.CountDelivered();
    }

    /// <summary>Delivers also what waits for the application. The peer has an acknowledgement for it.</summary>
    private void DeliverAll(InboundConnection connection)
    {
        connection.IsPaused = null;
        do
        {
            _link.Decoder.BeginTurn();
            Deliver(connection);
        }
        while (_link.Decoder.IsExhausted);
    }

    private void Transmit(InboundConnection connection, MonotonicNanos now)
    {
        if (_heldBack.Length > 0)
            Send(_heldBack, _heldBackPath!);
        var buffer = Buffer();
        int length;
        while (_heldBack.Length == 0 && (length = connection.PollTransmit(buffer, now)) > 0)
            Send(buffer.AsSpan(0, length), (ArrivalPath)connection.Destination!);
    }

    private byte[] Buffer() => _buffer is { } known && known.Length >= Core.Protocol.DatagramSize ? known : _buffer = new byte[Core.Protocol.DatagramSize];

    private void Send(ReadOnlySpan<byte> datagram, ArrivalPath path)
    {
        var error = path.Socket.SendTo(datagram, path.Source);
        // Datagrams to an address that isn't validated must not delay the others. They are repeated if they are still needed.
        var isHeldBack = error is (SocketError.WouldBlock or SocketError.NoBufferSpaceAvailable) && path.Equals(_link.Path);
        (_heldBack, _heldBackPath) = isHeldBack ? (datagram.ToArray(), path) : ([], null);
        if (isHeldBack)
        {
            Core.Counters.SendHeldBack();
        }
        else if (error == SocketError.Success)
        {
            Core.Counters.Sent(datagram.Length);
            _retry.Reset();
        }
        else
        {
            // The dialer retransmits, so a lost reply is repaired.
            Core.Counters.SendError();
        }
    }

    /// <summary>Returns false if the connection has ended.</summary>
    private bool HandleEvents(InboundConnection connection)
    {
        var lives = true;
        while (_link.Happened is { } happened)
        {
            // What is delivered at the end may need code of the application.
            if (EndpointThread.TryLeave(_link))
                break;
            _link.OnHandled();
            switch (happened.Kind)
            {
                case InboundEventKind.ClosedByPeer:
                    // The connection remains for a while, to confirm a repeated CLOSE.
                    DeliverAll(connection);
                    Core.Remoting?.OnEnded(_link);
                    if (happened.Close == CloseReason.Shutdown && !_link.IsWebSocket)
                        OnFarewell();
                    Core.Publish(new PeerLeft(_link.Peer, happened.Close));
                    break;
                case InboundEventKind.Violation:
                    Log.Warning(
                        "Closed the connection from {Node} because of a protocol violation ({Violation}). Check that both "
                            + "nodes run compatible versions.",
                        _link.Peer, happened.Verdict);
                    break;
                case InboundEventKind.Ended:
                    lives = false;
                    break;
            }
        }
        return lives;
    }
}
