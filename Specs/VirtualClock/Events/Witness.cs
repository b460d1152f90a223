using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Remote;

namespace ActorUdp.Specs.VirtualClock.Events;

/// <summary>
/// Notes what a node publishes and receives, in order. It isn't an actor, so it also sees the node's last events.
/// </summary>
internal sealed class Witness : MinimalActorRef
{
    private readonly List<object> _seen = [];

    public Witness(ActorSystem system, params Type[] events)
    {
        Provider = ((ExtendedActorSystem)system).Provider;
        Path = Provider.TempPath();
        Array.ForEach(events, type => system.EventStream.Subscribe(this, type));
    }

    public override ActorPath Path { get; }

    public override IActorRefProvider Provider { get; }

    /// <summary>The events about peers, as in "+b -b !b".</summary>
    public string Story => string.Join(' ', All<AssociationEvent>().Select(Abbreviate));

    /// <summary>
    /// Starts a node with some actors <c>inbox-N</c>, which answer "ping", and pass everything else to the witness.
    /// </summary>
    public static async Task<Witness> Start(SimulatedNetwork network, string name, string settings = "", params Type[] events)
    {
        network.CreateNode(name, $"akka {{ actor.provider = remote, loggers = [] }}\n{settings}");
        return await Attach(network, name, events);
    }

    /// <summary>The same for a node that has restarted.</summary>
    public static async Task<Witness> Attach(SimulatedNetwork network, string name, params Type[] events)
    {
        var system = network[name].System;
        var witness = new Witness(system, [typeof(AssociationEvent), .. events]);
        await network.AtOnce(() =>
        {
            for (var number = 0; number < 4; number++)
                system.ActorOf(Props.Create(() => new Inbox(witness)), $"inbox-{number}");
        });
        return witness;
    }

    public IActorRef InboxAt(string node, int number = 0) =>
        Provider.ResolveActorRef($"akka.tcp://{node}@{node}:9000/user/inbox-{number}");

    public List<T> All<T>()
    {
        lock (_seen)
            return [.. _seen.OfType<T>()];
    }

    protected override void TellInternal(object message, IActorRef sender)
    {
        lock (_seen)
            _seen.Add(message);
    }

    private static string Abbreviate(AssociationEvent happened) => happened switch
    {
        AssociatedEvent => $"+{happened.RemoteAddress.System}",
        DisassociatedEvent => $"-{happened.RemoteAddress.System}",
        _ => $"!{happened.RemoteAddress.System}",
    };

    private sealed class Inbox(IActorRef witness) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is "ping")
                Sender.Tell("pong");
            else if (message is IActorRef watched)
                Context.Watch(watched);
            else
                witness.Tell(message);
        }
    }
}
