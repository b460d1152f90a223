using System.Diagnostics;
using Akka.Actor;

namespace ActorUdp.Compatibility;

/// <summary>A client that uses ordinary actor references to other nodes.</summary>
internal sealed class Orders(ActorSystem system, IActorRef customers)
{
    private static readonly TimeSpan _limit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan _repeatAfter = TimeSpan.FromMilliseconds(500);
    private static readonly ActivitySource _source = new("Shop");

    /// <summary>Asks an actor, with messages of many types.</summary>
    public async Task AskAsync(Address peer)
    {
        var clerk = await FindAsync(peer);
        for (var number = 0; number < 50; number++)
            Check(Order.Create(number), await clerk.Ask<Receipt>(Order.Create(number)).Arrives("the answer to an order"));
        object[] messages = ["text", 42, 43L, 1.5, true, new byte[] { 1, 2 }, new Status.Success("done"), new Parcel("tea", 3)];
        foreach (var message in messages)
        {
            var answer = await clerk.Ask<object>(message).Arrives($"the answer to a message of type {message.GetType().Name}");
            Expect.That(Text(answer) == Text(message), $"'{Text(message)}' came back as '{Text(answer)}'");
        }
        try
        {
            await clerk.Ask<object>(new Status.Failure(new ArgumentException("no tea"))).Arrives("the answer to a failure");
            Expect.That(false, "a failure came back as another message");
        }
        catch (ArgumentException e)
        {
            Expect.That(e.Message == "no tea", $"the failure 'no tea' came back as '{e.Message}'");
        }

        static string Text(object message) => message switch
        {
            byte[] bytes => Convert.ToHexString(bytes),
            Status.Success success => $"{success.Status}",
            _ => $"{message.GetType().Name} {message}",
        };
    }

    /// <summary>Asks sharded entities until both nodes have answered.</summary>
    public async Task UseShardsAsync()
    {
        HashSet<string> nodes = [];
        for (var number = 0; number < 40 || nodes.Count < 2; number++)
        {
            Expect.That(number < 10_000, $"all sharded entities are at {string.Join(", ", nodes)}");
            var receipt = await customers.Ask<Receipt>(Order.Create(number)).Arrives("the answer of a sharded entity");
            Check(Order.Create(number), receipt);
            nodes.Add(receipt.Node);
        }
    }

    /// <summary>Returns the number of an order whose entity is at a node.</summary>
    public async Task<int> FindEntityAsync(string node)
    {
        var started = Stopwatch.GetTimestamp();
        var number = 0;
        while (await ReachEntityAsync(number) != node)
        {
            Expect.That(Stopwatch.GetElapsedTime(started) < _limit, $"no sharded entity is at {node}");
            number++;
        }
        return number;
    }

    /// <summary>Repeats an order until its entity answers, and returns the node that has it.</summary>
    public async Task<string> ReachEntityAsync(int number)
    {
        // A late answer counts, too.
        List<Task<Receipt>> answers = [];
        var started = Stopwatch.GetTimestamp();
        Task<Receipt>? answer;
        while ((answer = answers.Find(task => task.IsCompletedSuccessfully)) is null)
        {
            Expect.That(Stopwatch.GetElapsedTime(started) < _limit, $"an entity didn't answer for {_limit.TotalSeconds:0} s");
            answers.Add(customers.Ask<Receipt>(Order.Create(number), _limit));
            await Task.WhenAny([.. answers, Task.Delay(_repeatAfter)]);
        }
        return (await answer).Node;
    }

    /// <summary>Begins a trace, and expects that an actor of the other node continues it.</summary>
    /// <returns>The names in the span of that actor.</returns>
    public async Task<string[]> TraceAsync(Address peer)
    {
        var clerk = await FindAsync(peer);
        using var request = _source.StartActivity("place order")!.AddBaggage("customer", "ann");
        request.TraceStateString = "shop=1";
        var span = await clerk.Ask<SeenSpan>(new ShowSpan()).Arrives("the answer to a message with a trace");
        var expected = $"{request.TraceId} {request.SpanId} shop=1 ann";
        Expect.That(span.Context == expected, $"the trace '{expected}' arrived at {peer} as '{span.Context}'");
        return span.Names;
    }

    /// <summary>Sends messages of 10 MB, and expects them back.</summary>
    public async Task SendLargeAsync(Address peer)
    {
        var clerk = await FindAsync(peer);
        foreach (var message in (byte[][])[Channels.Noise(10_000_000), Channels.Text(10_000_000)])
        {
            var answer = await clerk.Ask<byte[]>(message).Arrives("the answer to a message of 10 MB");
            Expect.That(answer.AsSpan().SequenceEqual(message), "another message than that of 10 MB came back");
        }
    }

    /// <summary>Creates an actor at the other node, watches and stops it, and identifies actors.</summary>
    public async Task UseActorsAsync(Address peer)
    {
        var props = Props.Create(() => new Clerk()).WithDeploy(new Deploy(new RemoteScope(peer)));
        var remote = system.ActorOf(props);
        Check(
            Order.Create(1),
            await remote.Ask<Receipt>(Order.Create(1)).Arrives("the answer of an actor that was created at the other node"));

        var terminated = new TaskCompletionSource();
        system.ActorOf(Props.Create(() => new Watcher(remote, terminated)));
        remote.Tell(PoisonPill.Instance);
        await terminated.Task.Happens("Terminated arrives for an actor of the other node");

        var nobody = system.ActorSelection(new RootActorPath(peer) / "user" / "nobody");
        var identity = await nobody.Ask<ActorIdentity>(new Identify(7)).Arrives("the answer to Identify for a missing actor");
        Expect.That(identity is { MessageId: 7, Subject: null }, $"Identify for a missing actor found {identity.Subject}");
    }

    /// <summary>Lets many short-lived actors talk to the other node.</summary>
    public async Task UseCrowdAsync(Address peer)
    {
        var clerk = await FindAsync(peer);
        var wrong = await system.ActorOf(Props.Create(() => new Crowd(clerk)))
            .Ask<int>("start").Arrives("the answer to each actor");
        Expect.That(wrong == 0, $"{wrong} actors got the answer for another one");
    }

    private static void Check(Order sent, Receipt receipt)
    {
        Expect.That(receipt.Text == sent.ToText(), $"an order arrived as {receipt.Text} instead of {sent.ToText()}");
        Expect.That(
            receipt.Order.ToText() == sent.ToText(),
            $"an order came back as {receipt.Order.ToText()} instead of {sent.ToText()}");
        Expect.That(!receipt.Clerk.IsNobody(), "an actor reference came back as nobody");
    }

    private Task<IActorRef> FindAsync(Address peer) =>
        system.ActorSelection(new RootActorPath(peer) / "user" / "clerk").ResolveOne(_limit).Arrives("the answer to Identify");

    private sealed class Watcher : ReceiveActor
    {
        public Watcher(IActorRef watched, TaskCompletionSource terminated)
        {
            Context.Watch(watched);
            Receive<Terminated>(_ =>
            {
                terminated.TrySetResult();
                Context.Stop(Self);
            });
        }
    }
}
