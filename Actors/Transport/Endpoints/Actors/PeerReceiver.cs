using System.Net.Sockets;
using ActorUdp.Protocol;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// The actor that receives from one peer. The supervisor starts it when the listener has accepted a connection.
/// </summary>
/// <remarks>
/// <para>
/// <b>What wakes it:</b> the <see cref="DatagramRouter"/>, which has put datagrams into the queue of its
/// <see cref="InboundLink"/>; a repeated Hello; a timeout; or a lane that has room again. Its mailbox only gets these wake-ups.
/// </para>
/// <para><b>What it owns:</b> the connection, with the parts of messages that have arrived.</para>
/// <para>
/// <b>What a restart keeps:</b> the arguments of the constructor, so no message is lost or repeated. A datagram that wasn't
/// stored isn't acknowledged, and a message that wasn't taken is passed on again. <see cref="EndpointActor"/> says when the actor
/// gives up instead. It then reports the messages that it has, and the peer gets a Reset, and dials again.
/// </para>
/// </remarks>
internal sealed class PeerReceiver(
    InboundLink link, RestartBudget restarts, InboundMessages messages, InboundLinks inbound, OutboundLinks outbound)
    : EndpointActor(link, link.Peer, EndpointKind.Receiver, restarts)
{
    // Datagrams are sent before the turn ends, so all receivers on a thread share one buffer.
    [ThreadStatic]
    private static byte[]? _buffer;

    private readonly InboundLink _link = link;
    private readonly SendRetry _retry = new();

    // A datagram that waits because the socket's send buffer was full, and its path.
    private (byte[] Datagram, ArrivalPath Path)? _heldBack;

    /// <summary>One turn.</summary>
    protected override void Work()
    {
        var connection = _link.Connection;
        var now = Services.Clock.Now;

        // 1. Answer a Hello.
        if (_link.TakeWelcomeRequest() is { } dialer)
            SendWelcome(dialer);

        // 2. Pass on the messages that the last turn has left.
        if (IsStopping)
            messages.EndPauses();
        messages.BeginTurn();

        // 3. Take the datagrams from the link's queue, and pass on each message that they complete.
        var waits = _link.DeliveryWaits;
        var more = Receive(connection, now);

        // 4. Let other threads see the result.
        if (_link.Publish())
            outbound.OnFlowMoved(_link);
        messages.OnBatchEnd();

        // 5. Do what is due, and send the acknowledgements.
        if (connection.NextTimeout <= now)
            connection.OnTimeout(now);
        _link.UpdateBudget(now);
        connection.FlushAcknowledgements(now);
        connection.ReportFlow(_link.IsFlowStuck);
        Transmit(connection, now);

        // 6. Continue on the thread pool if a message needs code of the application.
        if (messages.IsPostponed && EndpointThread.TryLeave(_link))
            return;

        // 7. Stop if the connection has ended, or plan the next turn.
        if (!HandleEvents())
        {
            messages.PassOnAll();
            End();
            return;
        }
        if (more)
            _link.Wake();
        else if (waits > 0 && messages.IsIdle)
            _link.OnDelivered(waits);
        var next = Math.Min(connection.NextTimeout?.Value ?? Deadline.Never, messages.OnTurn(now));
        _link.Deadline.Move(_heldBack is null ? new MonotonicNanos(next) : _retry.Next(now));
    }

    protected override void Close(CloseLink close)
    {
        base.Close(close);
        var now = Services.Clock.Now;
        _link.Connection.Close(close.Reason, now);
        Transmit(_link.Connection, now);
        End();
    }

    protected override void AbandonConnection() => messages.Abandon();

    protected override void OnEnded()
    {
        messages.OnBatchEnd();
        inbound.Remove(_link);
        outbound.OnFlowEnded(_link);
        _link.Inbox.Close();
        messages.OnEnded();
    }

    /// <summary>Returns true if datagrams may be left when the turn's time is over.</summary>
    private bool Receive(InboundConnection connection, MonotonicNanos now)
    {
        var batches = 0;
        while (!messages.IsExhausted)
        {
            if (!_link.Inbox.TryNext(out var datagram, out var path))
                return false;
            Services.Counters.Count(connection.OnDatagram(new(datagram, now, path)));
            var isInBatch = _link.Inbox.IsInBatch;
            if (connection.HasNews || !isInBatch)
                messages.PassOn();
            if (isInBatch)
                continue;
            batches++;
            if (IsLong(batches, now))
                break;
        }
        return true;
    }

    /// <summary>Returns false if the connection has ended.</summary>
    private bool HandleEvents()
    {
        var lives = true;
        while (_link.PeekEvent() is { } happened)
        {
            // What is passed on at the end may need code of the application.
            if (EndpointThread.TryLeave(_link))
                break;
            _link.TakeEvent();
            switch (happened.Kind)
            {
                case InboundEventKind.ClosedByPeer:
                    OnClosedByPeer(happened.Close);
                    break;
                case InboundEventKind.Violation:
                    Log.Warning(
                        "Closed the connection from {Node} because of a protocol violation ({Violation}). Check that both "
                            + "nodes run compatible versions.",
                        _link.Peer, happened.Verdict);
                    break;
                case InboundEventKind.Stalled:
                    Log.Warning(
                        "Closed the connection from {Node}, because it has stopped within a large message. Messages from other "
                            + "nodes wait for that memory.",
                        _link.Peer);
                    break;
                case InboundEventKind.Ended:
                    lives = false;
                    break;
            }
        }
        return lives;
    }

    /// <summary>The connection remains for a while, to confirm a repeated CLOSE.</summary>
    private void OnClosedByPeer(CloseReason reason)
    {
        messages.PassOnAll();
        messages.OnEnded();
        if (reason == CloseReason.Shutdown && !_link.IsWebSocket)
        {
            messages.OnDialerShutdown();
            outbound.OnDialerShutdown(_link);
        }
        Services.Publish(new PeerLeft(_link.Peer, reason));
    }

    private void SendWelcome(ArrivalPath dialer)
    {
        var buffer = Buffer();
        Send(buffer.AsSpan(0, _link.Connection.WriteWelcome(buffer)), dialer);
    }

    private void Transmit(InboundConnection connection, MonotonicNanos now)
    {
        var buffer = Buffer();

        // What waits for one path must not keep the peer from taking another one. It asks again for what it misses.
        var earlier = _heldBack;
        if (connection.IsChallengeDue)
            Send(buffer.AsSpan(0, connection.PollTransmit(buffer, now)), (ArrivalPath)connection.Destination!);
        _heldBack = null;
        if (earlier is var (datagram, path) && path.Equals(_link.Path))
            Send(datagram, path);
        while (_heldBack is null && connection.PollTransmit(buffer, now) is > 0 and var length)
            Send(buffer.AsSpan(0, length), (ArrivalPath)connection.Destination!);
    }

    private byte[] Buffer()
    {
        var size = Services.Protocol.DatagramSize;
        if (_buffer is null || _buffer.Length < size)
            _buffer = new byte[size];
        return _buffer;
    }

    private void Send(ReadOnlySpan<byte> datagram, ArrivalPath path)
    {
        var error = path.Socket.SendTo(datagram, path.Source);
        _heldBack = null;
        if (error == SocketError.Success)
        {
            Services.Counters.Sent(datagram.Length);
            _retry.Reset();
        }
        else if (error is SocketError.WouldBlock or SocketError.NoBufferSpaceAvailable && path.Equals(_link.Path))
        {
            // Only on the validated path. Datagrams to another address must not delay these.
            _heldBack = (datagram.ToArray(), path);
            Services.Counters.SendHeldBack();
        }
        else
        {
            // The dialer retransmits, so a lost reply is repaired.
            Services.Counters.SendError();
        }
    }
}
