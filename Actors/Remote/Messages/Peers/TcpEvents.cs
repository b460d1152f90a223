namespace ActorUdp.Remote.Messages;

/// <summary>
/// Keeps Akka's events about its TCP connections from the application, and makes each such connection a <see cref="Tie"/>
/// instead. A program would take the end of a connection for the end of its peer. Thread-safe.
/// </summary>
/// <param name="local">This node.</param>
/// <param name="associations">Decides what the application gets.</param>
/// <param name="publishWaiting">Publishes its events on this thread, so that they precede the connection's first message.</param>
internal sealed class TcpEvents(LocalNode local, Associations associations, Action publishWaiting)
{
    private const string Otherwise = "A node that tries TCP may publish AssociatedEvent and DisassociatedEvent twice.";

    private readonly Lazy<bool> _works = new(() => local.Checks.Works(EventInternals.Feature(), Otherwise));
    private readonly EventStream _hidden = new(debug: false);

    /// <summary>Subscribes to Akka's own events about connections. The subscriber also gets those for the application.</summary>
    public void Subscribe(IActorRef subscriber)
    {
        local.System.EventStream.Subscribe(subscriber, typeof(AssociationEvent));
        _hidden.Subscribe(subscriber, typeof(AssociationEvent));
    }

    /// <summary>Called for each new actor. Changes those that publish the events.</summary>
    public Props Apply(Props props)
    {
        if (EventInternals.IsManager(props) && _works.Value)
            return EventInternals.Divert(props, new Filter(OnEventOfManager));
        if (EventInternals.ConnectionOf(props) is not { } connection || !_works.Value)
            return props;
        var tie = new Tie(connection.Local, connection.Remote, uid: 0, connection.IsInbound);
        if (tie.IsInbound)
        {
            associations.Add(tie);
            publishWaiting();
        }
        return EventInternals.Divert(props, new Connection(tie, associations, _hidden, publishWaiting));
    }

    // The manager publishes quarantines, and the beginning of each connection that it accepts.
    private void OnEventOfManager(object happened) =>
        (happened is AssociationEvent ? _hidden : local.System.EventStream).Publish(happened);

    private sealed class Filter(Action<object> publish) : EventStream(debug: false)
    {
        public override void Publish(object @event) => publish(@event);
    }

    /// <summary>Gets the events of the actor that has one connection, or dials it.</summary>
    private sealed class Connection(Tie tie, Associations associations, EventStream hidden, Action publishWaiting)
        : EventStream(debug: false)
    {
        private bool _wasOpen = tie.IsInbound;

        public override void Publish(object @event)
        {
            hidden.Publish(@event);

            // The application gets copies, so that the subscribers of both streams can tell them from the originals.
            switch (@event)
            {
                case AssociatedEvent when !_wasOpen:
                    _wasOpen = true;
                    associations.Add(tie);
                    break;
                case AssociationErrorEvent error:
                    associations.OnError(tie, new(error.Cause, tie.Local, tie.Remote, tie.IsInbound, error.LogLevel()));
                    break;
                case DisassociatedEvent when _wasOpen:
                    associations.Remove(tie);
                    break;
                case DisassociatedEvent:
                    associations.OnFailed(new DisassociatedEvent(tie.Local, tie.Remote, tie.IsInbound));
                    break;
            }
            publishWaiting();
        }
    }
}
