namespace ActorUdp.Remote.Messages;

/// <summary>
/// Keeps Akka's events about a TCP connection from the application, if that connection exists beside one over UDP.
/// <see cref="LifecycleEvents"/> already describes such a peer. A program would take the end of the TCP connection for the end of
/// the peer. Thread-safe.
/// </summary>
/// <param name="local">This node.</param>
/// <param name="isNews">Decides about the events of a connection that has begun before UDP has answered.</param>
internal sealed class TcpEvents(LocalNode local, Func<AssociationEvent, bool> isNews)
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
            return EventInternals.Divert(props, new Filter(PublishOfManager));
        if (EventInternals.PeerOf(props) is not { } peer || !_works.Value)
            return props;
        return EventInternals.Divert(props, local.HearsOverUdp(peer) ? _hidden : new Filter(Publish));
    }

    // The manager publishes quarantines, and the beginning of each connection that it accepts.
    private void PublishOfManager(object happened)
    {
        if (happened is AssociatedEvent began && local.HearsOverUdp(began.RemoteAddress))
            _hidden.Publish(happened);
        else
            Publish(happened);
    }

    private void Publish(object happened)
    {
        var isHidden = happened is AssociationEvent association && !isNews(association);
        (isHidden ? _hidden : local.System.EventStream).Publish(happened);
    }

    private sealed class Filter(Action<object> publish) : EventStream(debug: false)
    {
        public override void Publish(object @event) => publish(@event);
    }
}
