using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// What a peer needs whose link uses the flow of a <see cref="Claimant"/>: it ends when dialing reaches the process after all,
/// and it tells watchers when the process is gone. Owned by that link's sender, except for <see cref="ReturnTo"/>.
/// </summary>
internal sealed class ClientFlow(DirectRemoting remoting, RemotePeer peer)
{
    private readonly HashSet<(IInternalActorRef Watchee, IInternalActorRef Watcher)> _watches = [];
    private volatile RemotePeer? _successor;

    /// <summary>Messages that this link hasn't sent. The peer of the address takes them when this peer has retired.</summary>
    public List<Held<OutboundWireRecord>> Returned { get; } = [];

    public bool HasWatches => _watches.Count > 0;

    // Akka's heartbeats only name the address, so they only show the end of the process that stands in for it.
    private bool GetsHeartbeats => remoting.Peers.Find(peer.Address)?.StandIn == peer;

    private long AcceptablePause =>
        MonotonicNanos.ToNanos(remoting.Provider.RemoteSettings.WatchHeartBeatInterval
            + remoting.Provider.RemoteSettings.WatchFailureDetectorConfig.GetTimeSpan("acceptable-heartbeat-pause"));

    /// <summary>The peer of the address gets all new messages, and waits until this one has retired. Any thread.</summary>
    public void ReturnTo(RemotePeer successor)
    {
        _successor = successor;
        peer.Wake();
    }

    /// <summary>A message to the process begins to wait.</summary>
    public void OnMessage(object message)
    {
        if (message is Watch watch)
            _watches.Add((watch.Watchee, watch.Watcher));
        else if (message is Unwatch unwatch)
            _watches.Remove((unwatch.Watchee, unwatch.Watcher));
    }

    /// <summary>The process has said that one of its actors has stopped.</summary>
    public void OnTerminated(IActorRef watchee, IInternalActorRef watcher)
    {
        if (watchee is IInternalActorRef watched)
            _watches.Remove((watched, watcher));
    }

    public void OnTurn(PeerLink link, MonotonicNanos now)
    {
        if (_successor is null)
        {
            if (HasWatches && !link.Route.Responds && !GetsHeartbeats && now.Value - peer.Claimant!.Claim.HeardAt > AcceptablePause)
                TellWatchers();
        }
        else if (!link.Route.IsConnected || link.Connection.State == OutboundState.Suspended)
        {
            Returned.AddRange(peer.OverflowQueue.Take(static _ => true));
            link.Drop(UndeliveredReason.GaveUp);
        }
        else if (!peer.IsHolding && link.Connection.IsDrained && !link.Turn.IsEnding)
        {
            _ = link.Close(CloseReason.Requested);
        }
    }

    /// <summary>The peer has retired.</summary>
    public void OnRetired()
    {
        peer.Claimant!.LeaveFlow(peer);
        if (_successor is { } successor)
            successor.Wake();
        else if (!remoting.Local.IsShutDown)
            TellWatchers();
    }

    // Akka's remote watcher only passes the notification on if it doesn't say that the whole address has ended.
    private void TellWatchers()
    {
        foreach (var (watchee, watcher) in _watches)
        {
            var ended = new DeathWatchNotification(watchee, existenceConfirmed: false, addressTerminated: false);
            remoting.Local.Control.Execute(new ActionRunnable(() => watcher.SendSystemMessage(ended)));
        }
        _watches.Clear();
    }
}
