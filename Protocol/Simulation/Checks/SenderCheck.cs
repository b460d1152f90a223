using ActorUdp.Protocol;
using ActorUdp.Simulation.Nodes;

namespace ActorUdp.Simulation.Checks;

/// <summary>Checks the state changes and the reports of one outbound connection.</summary>
internal sealed class SenderCheck(SenderLink link)
{
    private ulong _remoteId;
    private ulong _remoteUid;
    private long _lastReceived = link.Node.Clock.Now.Value;

    /// <summary>Call after each input of the connection.</summary>
    /// <param name="wasAccepted">Whether the input was a datagram that shows that the peer has the connection.</param>
    public void Observe(bool wasAccepted)
    {
        var connection = link.Connection;
        var remoteId = connection.RemoteConnectionId;
        if (wasAccepted && (_remoteId != 0 || remoteId != 0))
            _lastReceived = link.Node.Clock.Now.Value;
        if (connection.Epoch != 0 && link.Account.Current.Receiver is { IsDead: false })
            link.Account.Release();
        if (remoteId == _remoteId)
            return;
        if (_remoteId != 0)
            OnLost(connection);
        _remoteId = remoteId;
        if (remoteId != 0)
        {
            _lastReceived = link.Node.Clock.Now.Value;
            _remoteUid = connection.RemoteUid;
            link.Node.World.Ledger.OnConnected(link.Account);
        }
    }

    /// <summary>Call when a turn has chosen its path.</summary>
    public void OnPathChosen()
    {
        if (link.Connection is { State: OutboundState.Suspended, IsSearching: true } && link.Turn.Dialing.Route.Responds)
            throw new SimulationException($"{link} searches its silent peer, but its route is {link.Turn.Dialing.Route.State}");
    }

    public void OnEvent(in ConnectionEvent e)
    {
        switch (e.Kind)
        {
            case ConnectionEventKind.Undelivered:
                OnUndelivered(e);
                break;
            case ConnectionEventKind.Restarted when e.OldUid == e.PeerUid || e.PeerUid != link.Connection.RemoteUid:
                throw new SimulationException($"{link} reports a false restart from {e.OldUid:x16} to {e.PeerUid:x16}");
            case ConnectionEventKind.ClosedByPeer
                when link.Node.World.RunningNodes.Any(n => n.Uid == _remoteUid && !n.IsShuttingDown && !n.Refuses(link.Node.Uid)):
                throw new SimulationException($"{link} was closed by a peer that neither shuts down nor refuses it");
            default:
                break;
        }
    }

    private void OnLost(OutboundConnection connection)
    {
        var epoch = link.Account.EndEpoch(connection.Stats, keepsHeld: connection.State == OutboundState.Dialing);
        // In the state Dialing the sender dropped the connection because of a Reset or a restart of the peer. If the host name
        // leads to another address now, it has replaced a node that took over the old one.
        if (connection.State == OutboundState.Dialing && epoch.Receiver is { IsDead: false } receiver
            && receiver.Place.Address == link.Target && receiver.HasInbound(epoch.RemoteConnectionId))
        {
            throw new SimulationException($"{link} dropped a connection that {receiver} still has");
        }
    }

    private void OnUndelivered(in ConnectionEvent e)
    {
        link.Account.Reported += e.Count;
        if (e.Undelivered is UndeliveredReason.PeerRestarted or UndeliveredReason.ConnectionForgotten)
        {
            // These reports concern an earlier connection. Its epoch has ended already.
            if (e.Undelivered == UndeliveredReason.PeerRestarted && link.Connection.RemoteUid == 0)
                throw new SimulationException($"{link} reports the restart of a peer that it never connected to");
        }
        else
        {
            link.Account.EndEpoch(link.Connection.Stats);
            CheckGiveUpTimeout(e.Undelivered);
        }
        var account = link.Account;
        if (account.Reported > account.UndeliveredExpected)
        {
            throw new SimulationException(
                $"{link}: {account.UndeliveredExpected} messages undelivered, {account.Reported} reported");
        }
    }

    private void CheckGiveUpTimeout(UndeliveredReason reason)
    {
        var silence = link.Node.Clock.Now.Value - _lastReceived;
        var timeout = MonotonicNanos.ToNanos(link.Node.Settings.GiveUpTimeout);
        if (reason == UndeliveredReason.GaveUp && silence < timeout)
        {
            throw new SimulationException(
                $"{link} gave up {silence / 1e6:f1} ms after the last datagram; the give-up timeout is {timeout / 1e6:f1} ms");
        }
    }
}
