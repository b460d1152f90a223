using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Protocol;

namespace ActorUdp.Remote;

/// <summary>What the log and Akka's events say about a node. Nothing is repeated until it has changed. Thread-safe.</summary>
internal sealed class NodeReport(UdpRemoting remoting, AkkaNode node, Address address)
{
    private readonly Lock _lock = new();
    private volatile bool _isSilent;
    private volatile bool _hasTlsFailed;
    private bool _isAssociated;
    private bool _isQuarantinedThere;
    private bool _isBlocked;

    /// <summary>Whether the node has stopped answering although messages wait for it.</summary>
    public bool IsSilent => _isSilent;

    /// <summary>Why waiting messages are given up.</summary>
    public Rejection WhyGivenUp => true switch
    {
        _ when node.IsRemovedMember => new(UnsentReason.NoAnswer, ReasonText.NodeRemoved) { IsKnown = true },
        _ when remoting.Departed.HasLeft(node.Name, within: remoting.Patience.Answer + remoting.Patience.Gate) =>
            new(UnsentReason.NoAnswer, ReasonText.NodeShutDown) { IsKnown = true },
        _ when _hasTlsFailed => new(UnsentReason.TlsFailed, ReasonText.NodeTlsFailed),
        _ when node.Link?.Waits.Unavailable is { Reason: not UnavailableReason.Closed } cause => new(UnsentReason.NoAnswer, cause.Message),
        _ => new(UnsentReason.NoAnswer, ReasonText.NodeSilent),
    };

    /// <summary>Messages to the node no longer wait for its first answer.</summary>
    public void OnConnected(bool usesUdp)
    {
        (_isSilent, _hasTlsFailed, _isQuarantinedThere) = (false, false, false);
        Announce(isAssociated: true);
        if (usesUdp)
            remoting.Log.Info("Messages to {0} use UDP.", address);
    }

    /// <summary>An event of the node's connection.</summary>
    public void OnEvent(in ConnectionEvent happened)
    {
        switch (happened.Kind)
        {
            case ConnectionEventKind.Reachable when node.IsConnected:
                if (_isSilent)
                    remoting.Log.Info("{0} answers again.", address);
                OnConnected(usesUdp: false);
                break;
            case ConnectionEventKind.Unreachable when !_isSilent && node.IsConnected && node.IsAwaited:
                _isSilent = true;
                remoting.Log.Warning(ReasonText.OfSilence(address.ToString(), remoting.Core.Settings.GiveUpTimeout));
                Announce(isAssociated: false);
                break;
            case ConnectionEventKind.Unreachable or ConnectionEventKind.Restarted:
            case ConnectionEventKind.ClosedByPeer or ConnectionEventKind.Closed:
                Announce(isAssociated: false);
                break;
            case ConnectionEventKind.TlsFailed:
                // The transport has logged it. It remains the reason until a connection exists.
                _hasTlsFailed = true;
                break;
            case ConnectionEventKind.Rejected
                when happened.Reject == RejectReason.Refused && happened.Text != OutboundConnection.BlockedHere && !_isQuarantinedThere:
                _isQuarantinedThere = true;
                remoting.Events.Publish(new ThisActorSystemQuarantinedEvent(remoting.DefaultAddress, address));
                break;
            case ConnectionEventKind.Undelivered:
                OnUndelivered(happened);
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
            remoting.Log.Warning("The TLS handshake over TCP with {0} failed: {1}", address, SettingKind.Quote(reason));
        }
    }

    /// <summary>Messages use TCP, and the node was asked over UDP.</summary>
    /// <param name="responds">Whether it answered.</param>
    /// <param name="hasSmallMtu">Whether this machine can't send datagrams to it, because of their size.</param>
    public void OnProbed(bool responds, bool hasSmallMtu)
    {
        if (responds)
        {
            remoting.Log.Info(_isBlocked ? "{0} responds over UDP again." : "Messages to {0} use UDP.", address);
        }
        else if (!_isBlocked)
        {
            // Not at the first message over TCP: the node may have just started, or was busy.
            remoting.Log.Warning(ReasonText.OfTcp(address.ToString(), address.Port, hasSmallMtu));
        }
        _isBlocked = !responds;
    }

    /// <summary>The connection accepted messages that the node hasn't confirmed.</summary>
    private void OnUndelivered(in ConnectionEvent happened)
    {
        // When this node ends, no other line counts those that wait.
        var count = happened.Count + (remoting.IsShutDown ? node.GiveUp(UdpRemoting.ShuttingDown, includesSystem: true) : 0);
        var problem = happened.Undelivered == UndeliveredReason.Rejected && remoting.Core.Peers.Refuses(node.Name, (uint)node.Uid)
            ? $"{address} is quarantined"
            : ReasonText.Of(happened.Undelivered, address.ToString());

        // A node that shuts down in order has stopped the recipients before. Akka itself often has such messages.
        var isExpected = happened.Undelivered == UndeliveredReason.ClosedByPeer
            && remoting.Departed.HasLeft(node.Name, remoting.Patience.Gate);
        remoting.Log.Log(
            isExpected ? LogLevel.DebugLevel : LogLevel.WarningLevel,
            $"{problem}. Messages that may be lost, because it hasn't confirmed them: {count}.");
    }

    /// <summary>Publishes the event that Akka publishes when a connection begins or ends.</summary>
    public void Announce(bool isAssociated)
    {
        lock (_lock)
        {
            if (_isAssociated == isAssociated)
                return;
            _isAssociated = isAssociated;
            var local = remoting.DefaultAddress;
            remoting.Events.Publish(isAssociated
                ? new AssociatedEvent(local, address, inbound: false)
                : new DisassociatedEvent(local, address, inbound: false));
        }
    }
}
