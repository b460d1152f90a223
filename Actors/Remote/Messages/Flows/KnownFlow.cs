using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using Deadline = ActorUdp.Protocol.Deadline;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Lets the link to an address use the flow of the process that is known to have it: the member, or the process that has last
/// answered there. That is a second path for the same connection, so no message moves. Owned by the link's sender.
/// </summary>
internal sealed class KnownFlow(LocalNode local, IMembers? members, IPortChecker ports, OutboundLink link)
{
    private const long WarnsAfter = 60 * MonotonicNanos.PerSecond;

    private readonly FlowRule _rule = new();
    private long _warnsAt = Deadline.Never;
    private bool _isChecked;
    private bool _wasSilent;

    /// <summary>When a decision may be due.</summary>
    public long NextTimeout { get; private set; } = Deadline.Never;

    /// <summary>Whether that process is connected, although its address doesn't answer.</summary>
    public bool Exists { get; private set; }

    /// <summary>Whether it is heard there, or may still be. Any thread.</summary>
    public bool IsHeard { get; private set; }

    public void OnTurn(MonotonicNanos now)
    {
        var flow = IsUnanswered(now) ? Find(now.Value) : null;
        Exists = flow is not null;
        var heardAt = flow?.Connection.HeardAt.Value;

        // A connection that has got stuck early hasn't measured its round trip.
        var rtt = Math.Max(link.Connection.MinimumRtt, link.Route.Facts.CheckTime);
        var hasShortGrace = link.Route.IsConnected && !link.SecondPath.StartsLate;
        var isDue = _rule.IsDue(heardAt, link.SecondPath.IsPortOpen, now.Value, hasShortGrace, rtt);
        if (_rule.IsNewlyHeard)
            link.Connection.AskAgain(now);
        if (isDue && flow!.HasOwnFlow)
            link.SecondPath.UseFlow(flow.Alias!, now);
        ProbeIfSilent();
        IsHeard = _rule.MayRun || link.SecondPath.Flow is not null;
        NextTimeout = Exists ? now.Value + ClaimRule.Grace : Deadline.Never;
        Report(now.Value);
    }

    private bool IsUnanswered(MonotonicNanos now) => link.Route.State switch
    {
        RouteState.Asked => link.Connection.State != OutboundState.Proving,
        RouteState.Udp => link.Connection.State == OutboundState.Suspended || !link.Route.IsWell(now),
        var state => state == RouteState.UdpSilent,
    };

    // The address may work by now, and the other node may need this one's flow.
    private void ProbeIfSilent()
    {
        var isSilent = link.SecondPath.Flow is not null && link.Route.State == RouteState.SecondPathSilent;
        if (isSilent && !_wasSilent && link.SecondPath.AllowsUdp)
            link.SecondPath.ProbeUdp();
        _wasSilent = isSilent;
    }

    /// <summary>
    /// Anybody can learn a UID, so a later claim doesn't displace one that is still heard. A process that uses this node's flow
    /// may be about to open its own.
    /// </summary>
    private InboundLink? Find(long now)
    {
        if (!local.Provider.RemoteSettings.UsePassiveConnections)
            return null;
        var recently = Origin.Recently(local, now);
        var heard = Array.FindAll(
            local.Inbound.DialersAt(link.Peer), dialer => HasAddress(dialer) && dialer.Connection.HeardAt.Value > recently);
        return Array.FindLast(heard, dialer => dialer.HasOwnFlow) ?? heard.LastOrDefault();
    }

    private bool HasAddress(InboundLink dialer)
    {
        var uid = dialer.Connection.Peer.Uid;
        if (dialer.Alias is null || link.Peer.IsUnadvertised)
            return false;
        return uid == link.Connection.RemoteUid || members?.Contains(link.Peer, uid) == true;
    }

    private void Report(long now)
    {
        if (link.SecondPath.Flow is not null)
        {
            _warnsAt = Math.Min(_warnsAt, now + WarnsAfter);
        }
        else if (link.Route.Responds)
        {
            _warnsAt = Deadline.Never;
            _isChecked = false;
        }
        if (_isChecked || now < _warnsAt || !link.Route.Responds)
            return;
        _isChecked = true;
        if (members?.Contains(link.Peer, link.Connection.RemoteUid) == true)
            _ = Task.Run(WarnUnlessOpenAsync);
    }

    // Only UDP is asked while the flow is in use.
    private async Task WarnUnlessOpenAsync()
    {
        if (local.AllowsTcp && (await ports.RunAsync(link.Peer, accepted: static () => { }).ConfigureAwait(false)).Runs)
            return;
        local.Log.Warning(
            "The member {Node} couldn't be dialed for a minute. Its messages use the connection that it has opened. Two such "
                + "members can't reach each other, so check its firewall and its name ({Help}).",
            link.Peer.HostAndPort, Manual.At("docs/reference/network.md"));
    }
}
