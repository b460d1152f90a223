using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;
using Akka.Cluster;
using Akka.Event;
using Akka.Routing;

namespace ActorUdp.Workbench.Heaps;

/// <summary>The Akka nodes of a process in <c>SmallHeapsSpec</c>. They send random messages, and answer each one.</summary>
internal sealed class HeapNodes
{
    /// <summary>The hidden verb that runs such a process.</summary>
    public const string VerbName = "heap-nodes";

    private const int Recipients = 24;
    private const int MostCounts = 50_000;

    private readonly List<(ActorSystem System, IActorRef Counter)> _nodes = [];
    private readonly List<byte[]> _cache = [];
    private readonly Dictionary<IActorRef, IActorRef> _routers = [];

    // By the port of the recipients' node.
    private readonly ConcurrentDictionary<int, HeapTally> _tallies = new();
    private readonly ConcurrentDictionary<(int From, int To), long> _arrived = new();

    public static Task RunAsync()
    {
        var nodes = new HeapNodes();
        return new ProcessCommands()
            .On("start", command => nodes.Start((int)command["nodes"]!, (bool)command["fast"]!))
            .On("join", command => Cluster.Get(nodes._nodes[0].System).JoinAsync(Address.Parse((string)command["seed"]!)))
            .On("reach", command => nodes.ReachAsync(command["targets"].Deserialize<string[]>()!))
            .On("send", command => Task.Run(
                () => nodes.SendAsync(command["traffic"].Deserialize<HeapTraffic>()!, (long)command["fits"]!)))
            .On("shared-lists", command => HeavyMessages.SendSharedListsAsync((string)command["format"]!))
            .On("text", command => HeavyMessages.WriteText((int)command["length"]!))
            .On("cache", command => nodes.FillHeap((long)command["bytes"]!))
            .On("tally", _ => nodes.Tally())
            .On("arrived", command => nodes.Arrived(command["from"].Deserialize<string[]>()!))
            .RunAsync();
    }

    private static object Draw(Random random, int largest, out int size)
    {
        // Each order of magnitude is equally likely, and some messages have the largest size.
        size = random.Next(20) == 0 ? largest : (int)Math.Pow(largest, 0.4 + (0.6 * random.NextDouble()));
        switch (random.Next(4))
        {
            case 0 when size < largest:
                var counts = new long[Math.Min(size / sizeof(long), MostCounts)];
                size = counts.Length * sizeof(long);
                return new Histogram(counts);
            case 1 when size < largest:
                size = 0;
                return new Job(random.Next(20));
            default:
                return new byte[size];
        }
    }

    private JsonObject Start(int count, bool hasFastMessages)
    {
        var fast = hasFastMessages ? $"\"{typeof(Job).Namespace}.*, {typeof(Job).Assembly.GetName().Name}\"" : "";
        var config = ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = WARNING, log-dead-letters = off, coordinated-shutdown.run-by-clr-shutdown-hook = off
              actor.provider = "ActorUdp.Remote.UdpClusterActorRefProvider, ActorUdp.Remote"
              remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
            }
            actor-udp { fast-messages = [{{fast}}], give-up-timeout = 12 s }
            """);
        for (var node = 0; node < count; node++)
        {
            var system = (ExtendedActorSystem)ActorSystem.Create("heaps", config);
            for (var recipient = 0; recipient < Recipients; recipient++)
                system.ActorOf(Props.Create(() => new Recipient(this)), $"store-{recipient}");
            system.ActorOf(Props.Create(() => new Recipient(this)), "slow");
            var reports = new Reports(system, this);
            system.EventStream.Subscribe(reports, typeof(DeadLetter));
            system.EventStream.Subscribe(reports, typeof(MessagesUndelivered));
            _nodes.Add((system, system.ActorOf(Props.Create(() => new Counter(this)), "counter")));
        }
        var addresses = _nodes.Select(node => $"{Cluster.Get(node.System).SelfAddress}");
        return new() { ["addresses"] = JsonSerializer.SerializeToNode(addresses) };
    }

    // The first message of each type lets the nodes agree on its format.
    private Task ReachAsync(string[] targets) => Task.WhenAll(
        from node in _nodes
        from target in targets
        select node.System.ActorSelection($"{target}/user/slow").Ask(new Histogram([1]), TimeSpan.FromSeconds(60)));

    private async Task SendAsync(HeapTraffic traffic, long fits)
    {
        var random = new Random(traffic.Seed);
        for (long sent = 0; sent < traffic.Bytes;)
        {
            var (system, counter) = _nodes[random.Next(_nodes.Count)];
            var target = Address.Parse(traffic.Targets[random.Next(traffic.Targets.Length)]);
            var message = Draw(random, traffic.Largest, out var size);

            // Large messages in the mailbox of a slow actor would be the application's memory.
            var name = message is Job ? "slow" : $"store-{random.Next(Recipients)}";
            var recipient = ((ExtendedActorSystem)system).Provider.ResolveActorRef($"{target}/user/{name}");
            if (traffic.UsesRouters)
                recipient = RouterTo(recipient, system);
            var oversized = size > fits ? 1 : 0;
            Count(target.Port, tally => tally with { Sent = tally.Sent + 1, Oversized = tally.Oversized + oversized });
            recipient.Tell(message, counter);
            sent += size;
            while (traffic.AwaitsAnswers && !_tallies[target.Port!.Value].IsSettled)
                await Task.Delay(1);
        }
    }

    private IActorRef RouterTo(IActorRef recipient, ActorSystem system)
    {
        if (!_routers.TryGetValue(recipient, out var router))
            _routers[recipient] = router = system.ActorOf(new RoundRobinGroup($"{recipient.Path}").Props());
        return router;
    }

    /// <summary>Adds the application's own objects, until so many bytes are in use.</summary>
    private JsonObject FillHeap(long bytes)
    {
        for (var used = GC.GetTotalMemory(forceFullCollection: true); used < bytes; used += _cache[^1].Length)
            _cache.Add(new byte[50_000]);
        return [];
    }

    private JsonObject Tally()
    {
        var cluster = Cluster.Get(_nodes[0].System);
        return new()
        {
            ["tallies"] = JsonSerializer.SerializeToNode(_tallies),
            ["members"] = cluster.IsTerminated ? 0 : cluster.State.Members.Count(member => member.Status == MemberStatus.Up),
        };
    }

    /// <summary>How many messages of some other nodes each node of this process has got.</summary>
    private JsonObject Arrived(string[] senders)
    {
        var ports = senders.Select(sender => Address.Parse(sender).Port).ToHashSet();
        var counts = _arrived.Where(route => ports.Contains(route.Key.From))
            .AggregateBy(route => route.Key.To, 0L, (sum, route) => sum + route.Value);
        return new() { ["counts"] = JsonSerializer.SerializeToNode(counts.ToDictionary()) };
    }

    private void Count(int? port, Func<HeapTally, HeapTally> change) =>
        _tallies.AddOrUpdate(port ?? 0, _ => change(new()), (_, tally) => change(tally));

    private sealed class Recipient(HeapNodes nodes) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is Job job)
                Thread.Sleep(job.Milliseconds);
            var route = (Sender.Path.Address.Port ?? 0, Cluster.Get(Context.System).SelfAddress.Port ?? 0);
            if (Sender.Path.Name == "counter")
                nodes._arrived.AddOrUpdate(route, 1, (_, count) => count + 1);
            Sender.Tell(new Receipt());
        }
    }

    private sealed class Counter(HeapNodes nodes) : UntypedActor
    {
        protected override void OnReceive(object message) =>
            nodes.Count(Sender.Path.Address.Port, tally => tally with { Answered = tally.Answered + 1 });
    }

    /// <summary>No actor, because dead letters in a mailbox would be the application's memory.</summary>
    private sealed class Reports(ExtendedActorSystem system, HeapNodes nodes) : MinimalActorRef
    {
        public override ActorPath Path { get; } = system.Provider.TempPath();

        public override IActorRefProvider Provider => system.Provider;

        protected override void TellInternal(object message, IActorRef sender)
        {
            if (message is DeadLetter { Message: byte[] or Histogram or Job } letter)
                nodes.Count(letter.Recipient.Path.Address.Port, tally => tally with { Reported = tally.Reported + 1 });
            if (message is MessagesUndelivered lost)
                nodes.Count(lost.Peer.Port, tally => tally with { Reported = tally.Reported + lost.Count });
        }
    }
}
