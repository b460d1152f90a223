using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Messages;

/// <summary>Who watches the actors of a process that is reached over its flow. Owned by the sender of that flow.</summary>
internal sealed class FlowWatches(LocalNode local)
{
    private readonly HashSet<(IInternalActorRef Watchee, IInternalActorRef Watcher)> _watches = [];

    public bool IsEmpty => _watches.Count == 0;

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

    // Akka's remote watcher only passes the notification on if it doesn't say that the whole address has ended.
    public void TellWatchers()
    {
        foreach (var (watchee, watcher) in _watches)
        {
            var ended = new DeathWatchNotification(watchee, existenceConfirmed: false, addressTerminated: false);
            local.Control.Execute(new ActionRunnable(() => watcher.SendSystemMessage(ended)));
        }
        _watches.Clear();
    }
}
