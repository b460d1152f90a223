using System.Collections.Concurrent;
using ActorUdp.Endpoints;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Finds out when the process at an address has started, so that it gets no answers for an earlier one. Thread-safe.
/// </summary>
internal sealed class Lifetimes(LocalNode local, IPortChecker ports)
{
    private const int MaximumRemembered = 1_000;

    private readonly ConcurrentDictionary<Address, LastProcess> _remembered = new();

    /// <summary>What is known about the start of the process that has just answered for the first time.</summary>
    public Lifetime OfNewProcess(RemotePeer peer, OutboundLink link)
    {
        var uid = link.Connection.RemoteUid;
        var (after, closedAt) = (peer.NoProcessTimes.OnAllPaths, peer.NoProcessTimes.OnTcp);
        if ((LastProcessOf(peer, link) ?? _remembered.GetValueOrDefault(peer.Address)) is { } last)
            after = Math.Max(after, last.Uid == uid ? last.StartedAfter : last.HeardAt);

        // It may have run while this node couldn't reach it.
        foreach (var dialer in local.Inbound.DialersAt(link.Peer).Where(dialer => dialer.Connection.Peer.Uid == uid))
            (after, closedAt) = (Math.Min(after, dialer.AcceptedAt), Math.Min(closedAt, dialer.AcceptedAt));
        return new(uid, after, link.Services.Clock.Now.Value) { Tcp = (closedAt, new(() => CheckPort(peer))) };
    }

    /// <summary>Keeps the process of a peer that retires, because actors may still have answers for its callers.</summary>
    public void Remember(RemotePeer peer, OutboundLink link)
    {
        if (peer.Process is not null || LastProcessOf(peer, link) is not { } last)
            return;
        if (_remembered.Count >= MaximumRemembered)
            _remembered.Clear();
        _remembered[peer.Address] = last;
    }

    private static LastProcess? LastProcessOf(RemotePeer peer, OutboundLink link)
    {
        var heard = link.Connection.Heard;
        return peer.Snapshot.Incarnation is { Lifetime: var lifetime, Uid: var uid }
            ? new(uid, lifetime.StartedAfter, heard.Uid == uid ? heard.At.Value : lifetime.AnsweredAt)
            : null;
    }

    // Not on the transport's thread, because sockets call listeners.
    private Task<PortCheck> CheckPort(RemotePeer peer)
    {
        var check = Task.Run(() => ports.RunAsync(peer.Name, accepted: static () => { }));
        check.ContinueWith(_ => peer.Wake(), TaskScheduler.Default);
        return check;
    }
}
