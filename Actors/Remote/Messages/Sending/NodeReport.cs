using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// What the log and Akka's events say about a peer. Nothing is repeated until it has changed. Owned by the sender's turn.
/// </summary>
internal sealed class NodeReport(DirectRemoting remoting, RemotePeer peer)
{
    private bool _hasTlsFailed;
    private bool _isQuarantinedThere;
    private bool _isBlocked;
    private bool _isThrottled;

    private Address Address => peer.Address;

    // The end of a client says nothing about others with its address.
    private PeerAddress LinkName => peer.Claimant?.Alias ?? peer.Name;

    /// <summary>Why waiting messages are given up.</summary>
    public Rejection WhyGivenUp(AkkaLink node) => true switch
    {
        _ when node.IsRemovedMember => new(UnsentReason.NoAnswer, ReasonText.NodeRemoved) { IsKnown = true },
        _ when HasShutDown(within: remoting.Local.Patience.Answer + remoting.Local.Patience.Gate) =>
            new(UnsentReason.NoAnswer, ReasonText.NodeShutDown) { IsKnown = true },
        _ when _hasTlsFailed => new(UnsentReason.TlsFailed, ReasonText.NodeTlsFailed),
        _ when peer.Snapshot.Link!.AwaitsName =>
            new(UnsentReason.NoAnswer, ReasonText.OfName(peer.Name.Host, "the lookup hasn't ended in time")),
        _ when peer.Claimant is null && peer.Snapshot.Link!.Waits.Unavailable is { Reason: not UnavailableReason.Closed } cause =>
            new(UnsentReason.NoAnswer, cause.Message),
        _ => new(UnsentReason.NoAnswer, ReasonText.NodeSilent),
    };

    /// <summary>Messages to the node no longer wait for its first answer.</summary>
    public void OnConnected(bool usesUdp)
    {
        (_hasTlsFailed, _isQuarantinedThere) = (false, false);
        peer.Snapshot = peer.Snapshot with { IsSilent = false, HeldAt = PeerSnapshot.Never };
        remoting.Events.Announce(peer, isAssociated: true);
        if (usesUdp)
            remoting.Log.Info("Messages to {Node} use UDP.", Address);
    }

    /// <summary>An event of the node's connection.</summary>
    public void OnEvent(AkkaLink node, in ConnectionEvent happened)
    {
        switch (happened.Kind)
        {
            case ConnectionEventKind.Reachable when peer.Snapshot.IsConnected:
                if (peer.Snapshot.IsSilent)
                    remoting.Log.Info("{Node} answers again.", Address);
                OnConnected(usesUdp: false);
                break;
            case ConnectionEventKind.Unreachable when peer.Snapshot is { IsSilent: false, IsConnected: true } && node.IsAwaited:
                peer.Snapshot = peer.Snapshot with { IsSilent = true };
                remoting.Log.Warning(ReasonText.OfSilence(Address.ToString(), remoting.Core.Settings.GiveUpTimeout));
                remoting.Events.Announce(peer, isAssociated: false);
                break;
            case ConnectionEventKind.Unreachable or ConnectionEventKind.Restarted:
            case ConnectionEventKind.ClosedByPeer or ConnectionEventKind.Closed:
                remoting.Events.Announce(peer, isAssociated: false);
                break;
            case ConnectionEventKind.TlsFailed:
                // The transport has logged it. It remains the reason until a connection exists.
                _hasTlsFailed = true;
                break;
            case ConnectionEventKind.Rejected
                when happened.Reject == RejectReason.Refused && happened.Text != OutboundConnection.BlockedHere && !_isQuarantinedThere
                    && (peer.Claimant is null || remoting.Cluster?.Reserves(peer.Name) != true):
                _isQuarantinedThere = true;
                if (remoting.TestLinks?.Find(peer.Name) is { } link)
                    link.Hear(PublishQuarantine);
                else
                    PublishQuarantine();
                break;
            case ConnectionEventKind.Undelivered:
                OnUndelivered(node, happened);
                break;
        }
    }

    /// <summary>The node doesn't respond over UDP, and has a wrong certificate over TCP.</summary>
    /// <param name="reason">What is wrong.</param>
    public void OnTlsFailedOverTcp(string reason)
    {
        if (!_hasTlsFailed)
        {
            _hasTlsFailed = true;
            remoting.Log.Warning("The TLS handshake over TCP with {Node} failed: {Cause}", Address, SettingKind.Quote(reason));
        }
    }

    /// <summary>Messages use TCP, and the node was asked over UDP.</summary>
    /// <param name="responds">Whether it answered.</param>
    /// <param name="hasSmallMtu">Whether this machine can't send datagrams to it, because of their size.</param>
    public void OnProbed(bool responds, bool hasSmallMtu)
    {
        if (responds)
        {
            remoting.Log.Info(_isBlocked ? "{Node} responds over UDP again." : "Messages to {Node} use UDP.", Address);
        }
        else if (!_isBlocked)
        {
            // Not at the first message over TCP: the node may have just started, or was busy.
            remoting.Log.Warning(ReasonText.OfTcp(Address.ToString(), Address.Port, hasSmallMtu));
        }
        _isBlocked = !responds;
    }

    /// <summary>Called in each turn.</summary>
    public void CheckThrottle()
    {
        var isThrottled = peer.Snapshot.Throttle is not null;
        if (isThrottled && !_isThrottled)
            remoting.Log.Warning(peer.ThrottleProblem);
        _isThrottled = isThrottled;
    }

    private void PublishQuarantine() =>
        remoting.Events.Publish(new ThisActorSystemQuarantinedEvent(remoting.DefaultAddress, Address));

    private bool HasShutDown(long within) => remoting.Departed.HasLeft(LinkName, within)
        || (remoting.Farewells.HasLeft(peer.Name, within)
            && peer.Snapshot.Link!.Waits.Unavailable is { Reason: UnavailableReason.Refused });

    /// <summary>The connection accepted messages that the node hasn't confirmed.</summary>
    private void OnUndelivered(AkkaLink node, in ConnectionEvent happened)
    {
        // When this node ends, no other line counts those that wait.
        var count = happened.Count + (remoting.Local.IsShutDown ? node.GiveUp(Rejection.ShuttingDown) : 0);
        var problem = happened.Undelivered == UndeliveredReason.Rejected && remoting.Quarantines.IsBlocked(peer.Name, node.Uid)
            ? $"{Address} is quarantined"
            : ReasonText.Of(happened.Undelivered, Address.ToString());

        // A node that shuts down in order has stopped the recipients before. Akka itself often has such messages.
        var isExpected = happened.Undelivered == UndeliveredReason.ClosedByPeer
            && remoting.Departed.HasLeft(LinkName, remoting.Local.Patience.Gate);
        remoting.Log.Log(
            isExpected ? LogLevel.DebugLevel : LogLevel.WarningLevel,
            $"{problem}. Messages that may be lost, because it hasn't confirmed them: {count}.");
    }
}
