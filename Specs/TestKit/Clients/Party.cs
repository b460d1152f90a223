using System.Collections.Concurrent;
using ActorUdp.Remote;

namespace ActorUdp.Specs.TestKit.Clients;

/// <summary>A node with one actor, which answers questions, and remembers everything else with its sender.</summary>
internal sealed class Party
{
    private readonly ConcurrentQueue<(object Message, IActorRef Sender)> _received = new();
    private readonly ConcurrentQueue<object> _strays = new();

    /// <param name="network">The network.</param>
    /// <param name="name">The node's name. All actor systems have the same one.</param>
    /// <param name="claims">The host name in its address; null: its own.</param>
    /// <param name="settings">Further HOCON.</param>
    public Party(SimulatedNetwork network, string name, string? claims = null, string settings = "")
    {
        Node = network.CreateNode(name, $"""
            akka.actor.provider = cluster
            akka.remote.actor-udp.public-hostname = "{claims ?? name}"
            {settings}
            """);
        Actor = System.ActorOf(Props.Create(() => new Recorder(_received, name)), "party");
        var strays = System.ActorOf(Props.Create(() => new StrayRecorder(_strays)));
        System.EventStream.Subscribe(strays, typeof(MessageDropped));
        System.EventStream.Subscribe(strays, typeof(DeadLetter));
    }

    public SimulatedNode Node { get; }

    public ActorSystem System => Node.System;

    public IActorRef Actor { get; }

    public Address Address => ((ExtendedActorSystem)System).Provider.DefaultAddress;

    /// <summary>Messages of other nodes that were for another node or process.</summary>
    public IReadOnlyCollection<object> Strays => _strays;

    public IReadOnlyList<RemotePeerStatus> Peers => RemotePeerStatus.Of(System);

    public List<T> Got<T>() => [.. _received.Select(one => one.Message).OfType<T>()];

    /// <returns>Null if the message hasn't arrived.</returns>
    public IActorRef? SenderOf(object message) => _received.FirstOrDefault(one => one.Message.Equals(message)).Sender;

    /// <summary>Names only the address of another party.</summary>
    public ActorSelection Select(Address address) => System.ActorSelection($"{address}/user/party");

    /// <summary>The answer names the node that has answered, and the one that has asked.</summary>
    public Task<string> Ask(Party other) => Select(other.Address).Ask<string>(new Question(Node.Name));

    /// <summary>Sends the name of its node, and returns the sender that the other party has stored.</summary>
    public async Task<IActorRef> Introduce(Party other, SimulatedNetwork network)
    {
        Select(other.Address).Tell(Node.Name, Actor);
        await network.Until(() => other.SenderOf(Node.Name) is not null, TimeSpan.FromSeconds(30));
        return other.SenderOf(Node.Name)!;
    }

    public void Watch(IActorRef actor) => Actor.Tell(new WatchIt(actor));

    public sealed record Question(string From);

    private sealed record WatchIt(IActorRef Actor);

    private sealed class Recorder(ConcurrentQueue<(object, IActorRef)> received, string name) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is Question question)
                Sender.Tell($"{name} answers {question.From}");
            else if (message is WatchIt watch)
                Context.Watch(watch.Actor);
            else
                received.Enqueue((message, Sender));
        }
    }

    private sealed class StrayRecorder(ConcurrentQueue<object> strays) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is MessageDropped or DeadLetter { Message: int or string, Recipient: not Akka.Remote.RemoteActorRef })
                strays.Enqueue(message);
        }
    }
}
