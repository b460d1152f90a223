using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// What the log says about peers. Nothing is repeated until it has changed. Only a peer's sender passes it.
/// </summary>
internal sealed class NodeReports(
    LocalNode local, LifecycleEvents events, DepartedNodes departed,
    Quarantines quarantines, IMembers? members, ITestLinks? testLinks)
{
    /// <summary>Why waiting messages are given up.</summary>
    public Rejection WhyGivenUp(RemotePeer peer, bool isRemovedMember) => true switch
    {
        _ when isRemovedMember => new(UnsentReason.NoAnswer, ReasonText.NodeRemoved) { IsKnown = true },
        _ when HasShutDown(peer, within: local.Timeouts.Answer + local.Timeouts.Gate) =>
            new(UnsentReason.NoAnswer, ReasonText.NodeShutDown) { IsKnown = true },
        _ when peer.Reported.HasTlsFailed => new(UnsentReason.TlsFailed, ReasonText.NodeTlsFailed),
        _ when peer.Snapshot.Link!.Socket.AwaitsName =>
            new(UnsentReason.NoAnswer, ReasonText.OfName(peer.Name.Host, "the lookup hasn't ended in time")),
        _ when peer.Process is null && peer.Snapshot.Link!.Waits.Unavailable is { Reason: not UnavailableReason.Closed } cause =>
            new(UnsentReason.NoAnswer, cause.Message),
        _ => new(UnsentReason.NoAnswer, ReasonText.NodeSilent),
    };

    /// <summary>Messages to the node no longer wait for its first answer.</summary>
    public void OnConnected(RemotePeer peer, bool usesUdp)
    {
        peer.Reported.HasTlsFailed = false;
        peer.Reported.IsQuarantinedThere = false;
        peer.Snapshot = peer.Snapshot with { IsSilent = false, WaitedAt = PeerSnapshot.Never };
        if (usesUdp)
            local.Log.Info("Messages to {Node} use UDP.", peer.Address);
    }

    /// <summary>An event of the node's connection.</summary>
    public void OnEvent(RemotePeer peer, AkkaLink node, in ConnectionEvent happened)
    {
        switch (happened.Kind)
        {
            case ConnectionEventKind.Reachable when peer.Snapshot.IsConnected:
                if (peer.Snapshot.IsSilent)
                    local.Log.Info("{Node} answers again.", peer.Address);
                OnConnected(peer, usesUdp: false);
                break;
            case ConnectionEventKind.Unreachable when peer.Snapshot is { IsSilent: false, IsConnected: true } && node.IsAwaited:
                peer.Snapshot = peer.Snapshot with { IsSilent = true };
                local.Log.Warning(ReasonText.OfSilence(peer.Address.ToString(), local.Settings.GiveUpTimeout));
                break;
            case ConnectionEventKind.TlsFailed:
                // The transport has logged it. It remains the reason until a connection exists.
                peer.Reported.HasTlsFailed = true;
                break;
            case ConnectionEventKind.Rejected
                when happened.Reject == RejectReason.Refused && happened.Text != OutboundConnection.BlockedHere
                    && !peer.Reported.IsQuarantinedThere
                    && (peer.Process is null || members?.Reserves(peer.Name) != true):
                peer.Reported.IsQuarantinedThere = true;
                if (testLinks?.Find(peer.Name) is { } link)
                    link.Hear(QuarantineOf(peer, happened.PeerUid));
                else
                    QuarantineOf(peer, happened.PeerUid)();
                break;
        }
    }

    /// <summary>The connection has accepted messages of the application that the node hasn't confirmed.</summary>
    public void OnUndelivered(RemotePeer peer, AkkaLink node, in ConnectionEvent happened)
    {
        var problem = happened.Undelivered == UndeliveredReason.Rejected && quarantines.IsBlocked(peer.Name, node.Uid)
            ? $"{peer.Address} is quarantined"
            : ReasonText.Of(happened.Undelivered, peer.Address.ToString());

        // A node that shuts down in order has stopped the recipients before.
        var isExpected = happened.Undelivered == UndeliveredReason.ClosedByPeer
            && departed.HasLeft(LinkNameOf(peer), local.Timeouts.Gate);
        var losses = local.Services.Losses;
        if (isExpected)
            losses.Report(LogLevel.DebugLevel, problem, happened.Count);
        else if (local.IsShutDown)
            losses.AddLeft(peer.Address.ToString(), happened.Count);
        else
            losses.Report(LogLevel.WarningLevel, problem, happened.Count);
    }

    /// <summary>The node doesn't respond over UDP, and has a wrong certificate over TCP.</summary>
    /// <param name="peer">The node.</param>
    /// <param name="reason">What is wrong.</param>
    public void OnTlsFailedOverTcp(RemotePeer peer, string reason)
    {
        if (!peer.Reported.HasTlsFailed)
        {
            peer.Reported.HasTlsFailed = true;
            local.Log.Warning("The TLS handshake over TCP with {Node} failed: {Cause}", peer.Address, SettingKind.Quote(reason));
        }
    }

    /// <summary>Messages use TCP, and the node was asked over UDP.</summary>
    /// <param name="peer">The node.</param>
    /// <param name="responds">Whether it answered.</param>
    /// <param name="hasSmallMtu">Whether this machine can't send datagrams to it, because of their size.</param>
    public void OnProbed(RemotePeer peer, bool responds, bool hasSmallMtu)
    {
        if (responds)
        {
            local.Log.Info(
                peer.Reported.IsBlocked ? "{Node} responds over UDP again." : "Messages to {Node} use UDP.", peer.Address);
        }
        else if (!peer.Reported.IsBlocked)
        {
            // Not at the first message over TCP: the node may have just started, or was busy.
            local.Log.Warning(ReasonText.OfTcp(peer.Address.ToString(), peer.Address.Port, hasSmallMtu));
        }
        peer.Reported.IsBlocked = !responds;
    }

    /// <summary>A system has answered that it doesn't have ActorUdp.</summary>
    public void OnTransportMissing(Address system) =>
        local.Log.Info("{Node} doesn't use ActorUdp. Messages to it use Akka.Remote.", system);

    /// <summary>Called in each turn.</summary>
    public void CheckThrottle(RemotePeer peer)
    {
        // A short silence hides the limit, but doesn't end it.
        peer.Reported.IsThrottled &= peer.Snapshot.Link?.Connection.Throttle is not null;
        if (peer.Reported.IsThrottled || peer.ThrottleProblem is not { } problem)
            return;
        peer.Reported.IsThrottled = true;
        local.Log.Warning(problem);
    }

    // The end of a client says nothing about others with its address.
    private static PeerAddress LinkNameOf(RemotePeer peer) => peer.Process?.Alias ?? peer.Name;

    private Action QuarantineOf(RemotePeer peer, ulong uid) => () => events.OnQuarantinedBy(peer.Address, AkkaUid.In(uid));

    private bool HasShutDown(RemotePeer peer, long within) => departed.HasLeft(LinkNameOf(peer), within)
        || (departed.AnnouncedShutdowns.HasLeft(peer.Name, within)
            && peer.Snapshot.Link!.Waits.Unavailable is { Reason: UnavailableReason.Refused });
}
