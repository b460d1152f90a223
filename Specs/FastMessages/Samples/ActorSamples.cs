using Akka.Routing;

namespace ActorUdp.Specs.FastMessages.Samples;

/// <summary>References to actors, and interfaces and types of Akka.</summary>
internal static class ActorSamples
{
    public static object[] Create(IActorRef actor) =>
    [
        new Subscribe(actor, "news"), new Subscribe(null, ""), new Subscribe(ActorRefs.Nobody, "none"),
        new Subscribers([actor, actor], new() { ["a"] = actor }), new Subscribers([], []),
        new ActorSet([actor]), new ActorSet([]),
        new ActorKeys(new() { [actor] = 1 }), new ActorKeys([]),
        new AnyActor(actor), new AnyActor(null),
        new InitialActor { ReplyTo = actor }, new InitialActor { ReplyTo = null }, new InitialActor(),
        new PathOfActor(
            ActorPath.Parse("akka.tcp://shop@10.0.0.1:2551/user/a"),
            new Akka.Actor.Address("akka.tcp", "shop", "10.0.0.1", 2551)),
        new PathOfActor(null, null),
        new Hashed("key", 1), new Hashed("", 0),
        new Harmful("a"), new Idle("a"), new Suppressed(1),
        new Tells(new Envelope("id", actor)), new Tells(null),
        new Deployed(Props.Create(() => new Empty())),
        new WithStatus(new Akka.Actor.Status.Success("done")),
        new WithStatus(new Akka.Actor.Status.Failure(new InvalidOperationException("no"))),
    ];

    private sealed class Empty : ReceiveActor;
}

public sealed record Subscribe(IActorRef? Subscriber, string Topic);

public sealed record Subscribers(IReadOnlyList<IActorRef> All, Dictionary<string, IActorRef> ByName)
{
    public Subscribers(IActorRef[] all, Dictionary<string, IActorRef> byName)
        : this(new List<IActorRef>(all), byName)
    {
    }
}

public sealed record ActorSet(HashSet<IActorRef> Actors);

public sealed record ActorKeys(Dictionary<IActorRef, int> Counts);

public sealed record AnyActor(object? Actor);

public sealed class InitialActor
{
    public IActorRef? ReplyTo { get; set; } = ActorRefs.Nobody;
}

public sealed record PathOfActor(ActorPath? Path, Akka.Actor.Address? Node)
{
    public string? Name { get; } = Path?.Name;
}

public sealed record Hashed(string Key, int Value) : IConsistentHashable
{
    public object ConsistentHashKey => Key;
}

public sealed record Harmful(string Name) : IPossiblyHarmful;

public sealed record Idle(string Name) : INotInfluenceReceiveTimeout;

public sealed record Suppressed(int Value) : Akka.Event.IDeadLetterSuppression;

public sealed record Tells(Envelope? Message);

public sealed record Deployed(Props Props);

public sealed record WithStatus(Akka.Actor.Status Status);
