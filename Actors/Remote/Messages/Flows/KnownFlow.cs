using System.Net;
using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using Deadline = ActorUdp.Protocol.Deadline;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Lets the link to an address use the flow of the process that is known to have it: the member, or the process that has last
/// answered there. That is a second path for the same connection, so no message moves. Owned by the link's sender.
/// </summary>
internal sealed class KnownFlow(
    LocalNode local, IMembers? members, UndialableMembers undialable, IPortChecker ports, OutboundLink link)
{
    private const long WarnsAfter = 60 * MonotonicNanos.PerSecond;

    private readonly FlowRule _rule = new();
    private ulong _uid;
    private long _warnsAt = Deadline.Never;
    private long _checksAt = long.MinValue;
    private bool _hasWarned;
    private bool _wasSilent;

    /// <summary>When a decision may be due.</summary>
    public long NextTimeout { get; private set; } = Deadline.Never;

    /// <summary>Whether that process is connected, although its address doesn't answer.</summary>
    public bool Exists { get; private set; }

    /// <summary>Whether it is heard there, or may still be. Any thread.</summary>
    public bool IsHeard { get; private set; }

    // Other members have neither its flow, nor the address from which it has connected.
    private bool IsOnDetour => link.SecondPath.Flow is not null || (link.Route.State == RouteState.Udp && link.Socket.IsAtHint);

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

    /// <summary>While a member is only reached on a detour, its address is checked.</summary>
    private void Report(long now)
    {
        if (!link.Route.Responds)
            return;
        var uid = link.Connection.RemoteUid;
        if (!IsOnDetour || uid != _uid)
            Forget();
        _uid = uid;
        if (!IsOnDetour)
            return;
        _warnsAt = Math.Min(_warnsAt, now + WarnsAfter);
        if (now < _checksAt || members?.Contains(link.Peer, uid) != true)
            return;
        _checksAt = Deadline.Never;
        var hint = link.SecondPath.Flow is null ? link.Socket.EndPoint?.Address : null;

        // Not with Task.Run, because a simulation's time would pass meanwhile.
        new OrderedCalls(local.Messages.Execute).Add(() => _ = CheckAsync(uid, hint));
    }

    // While the flow is in use, the route asks over UDP itself.
    private async Task CheckAsync(ulong uid, IPAddress? hint)
    {
        var isOpen = hint is not null && await link.Locator.RespondsAtNameAsync(hint, uid).ConfigureAwait(false);
        if (!isOpen && local.AllowsTcp)
            isOpen = (await ports.RunAsync(link.Peer, accepted: static () => { }).ConfigureAwait(false)).Runs;
        link.Post(now => OnChecked(AkkaUid.In(uid), isOpen, now.Value));
    }

    private void OnChecked(AkkaUid uid, bool isOpen, long now)
    {
        if (isOpen)
        {
            undialable.Remove(link.Peer);
            return;
        }
        _checksAt = now + PeerRoute.ProbeInterval;

        // A process that has ended meanwhile has closed ports, too.
        if (link.IsRemoved || !IsOnDetour || !link.Route.Responds)
            return;
        undialable.Add(link.Peer, uid);

        // The name of a new pod may need half a minute to resolve.
        if (_hasWarned || now < _warnsAt)
            return;
        _hasWarned = true;
        local.Log.Warning(
            "The member {Node} couldn't be dialed for a minute. It is only reached because it has connected to this node. Two "
                + "such members can't reach each other, so check its firewall and its name ({Help}).",
            link.Peer.HostAndPort, Manual.At("docs/reference/network.md"));
    }

    private void Forget()
    {
        _warnsAt = Deadline.Never;
        _checksAt = long.MinValue;
        _hasWarned = false;
        undialable.Remove(link.Peer);
    }
}
