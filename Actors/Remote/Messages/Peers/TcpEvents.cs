namespace ActorUdp.Remote.Messages;

/// <summary>
/// Keeps Akka's events about a TCP connection from the application, if that connection begins beside one over UDP.
/// <see cref="LifecycleEvents"/> already describes such a peer. A program would take the end of the TCP connection for the end of
/// the peer. Thread-safe.
/// </summary>
internal sealed class TcpEvents(LocalNode local)
{
    private const string Otherwise = "A node that tries TCP may publish AssociatedEvent and DisassociatedEvent twice.";

    private readonly Lazy<bool> _works = new(() => local.Checks.Works(EventInternals.Feature(), Otherwise));
    private readonly EventStream _hidden = new(debug: false);

    /// <summary>Subscribes to all events about connections, also to those that the application doesn't get.</summary>
    public void Subscribe(IActorRef subscriber)
    {
        local.System.EventStream.Subscribe(subscriber, typeof(AssociationEvent));
        _hidden.Subscribe(subscriber, typeof(AssociationEvent));
    }

    /// <summary>Called for each new actor. Changes those that publish the events.</summary>
    public Props Apply(Props props)
    {
        if (EventInternals.IsManager(props) && _works.Value)
            return EventInternals.Divert(props, new OfManager(local, _hidden));
        var isHidden = EventInternals.PeerOf(props) is { } peer && local.HearsOverUdp(peer);
        return isHidden && _works.Value ? EventInternals.Divert(props, _hidden) : props;
    }

    /// <summary>The manager publishes quarantines, and the beginning of each connection that it accepts.</summary>
    private sealed class OfManager(LocalNode local, EventStream hidden) : EventStream(debug: false)
    {
        public override void Publish(object @event)
        {
            var isHidden = @event is AssociatedEvent began && local.HearsOverUdp(began.RemoteAddress);
            (isHidden ? hidden : local.System.EventStream).Publish(@event);
        }
    }
}
