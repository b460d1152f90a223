using ActorUdp.Consensus;

namespace ActorUdp.Workbench.Bench.Growth;

/// <summary>The operations of <c>bench growth</c> that need no cluster.</summary>
internal static class NodeOperations
{
    public static Operation[] All { get; } =
    [
        new("recipients", 5_000, RecipientsAsync),
        new("channels", 10_000, ChannelsAsync),
        new("watches", 2_000, WatchesAsync),
        new("asks", 10_000, AsksAsync),
        new("selections", 5_000, SelectionsAsync),
        new("peers", 10, PeersAsync),
        new("groups", 20_000, GroupsAsync),
        new("settings", 1_000, SettingsAsync),
    ];

    /// <summary>Registers actors, and stops them.</summary>
    private static Task RecipientsAsync(Meter meter, int count)
    {
        var system = meter.StartPlain();
        var udp = UdpTransport.Get(system);
        return meter.MeasureAsync(async () =>
        {
            var actors = StartResponders(system, count);
            foreach (var actor in actors)
                udp.Register($"session-{actor.Path.Uid}", actor);
            await Task.WhenAll(actors.Select(actor => actor.GracefulStop(Meter.Timeout)));

            // When the name of one more stopped actor disappears, the transport has handled the earlier ones.
            var last = system.ActorOf(Props.Empty);
            await last.GracefulStop(Meter.Timeout);
            do
            {
                udp.Register("last", last);
                await Task.Delay(TimeSpan.FromMilliseconds(20));
            }
            while (udp.Unregister("last"));
        });
    }

    /// <summary>Registers handlers, sends each a message on a channel of its own, and removes them.</summary>
    private static Task ChannelsAsync(Meter meter, int count)
    {
        var sender = UdpTransport.Get(meter.StartPlain());
        var receiver = UdpTransport.Get(meter.StartPlain());
        var received = 0;
        return meter.MeasureAsync(async () =>
        {
            for (var i = 0; i < count; i++)
            {
                receiver.Register($"handler-{i}", (in ReceivedPayload _) => Interlocked.Increment(ref received));
                await sender.Open(receiver.LocalAddress, ChannelKind.Ordinary, $"handler-{i}").SendAsync(new byte[16]);
            }
            await meter.UntilAsync(() => received == count);
            for (var i = 0; i < count; i++)
                receiver.Unregister($"handler-{i}");
        });
    }

    /// <summary>Watches actors of another node, and stops them.</summary>
    private static async Task WatchesAsync(Meter meter, int count)
    {
        var (_, actors) = await StartRemoteActorsAsync(meter, count);
        await meter.MeasureAsync(async () =>
        {
            var ended = Task.WhenAll(actors.Select(actor => actor.WatchAsync()));
            await Task.WhenAll(actors.Select(actor => actor.Ask<int>(0, Meter.Timeout)));
            Array.ForEach(actors, actor => actor.Tell(PoisonPill.Instance));
            await ended;
        });
    }

    /// <summary>Asks actors of another node, all at once.</summary>
    private static async Task AsksAsync(Meter meter, int count)
    {
        var (_, actors) = await StartRemoteActorsAsync(meter, count);
        await meter.MeasureAsync(() => Task.WhenAll(actors.Select(actor => actor.Ask<int>(0, Meter.Timeout))));
    }

    private static async Task SelectionsAsync(Meter meter, int count)
    {
        var (client, actors) = await StartRemoteActorsAsync(meter, count);
        await meter.MeasureAsync(
            () => Task.WhenAll(actors.Select(actor => client.ActorSelection(actor.Path).ResolveOne(Meter.Timeout))));
    }

    /// <summary>Starts nodes, sends each a message, and disconnects.</summary>
    private static Task PeersAsync(Meter meter, int count)
    {
        var hub = UdpTransport.Get(meter.StartPlain());
        var received = 0;
        return meter.MeasureAsync(async () =>
        {
            UdpTransport[] peers = [.. Enumerable.Range(0, count).Select(_ => UdpTransport.Get(meter.StartPlain()))];
            foreach (var peer in peers)
            {
                peer.Register("inbox", (in ReceivedPayload _) => Interlocked.Increment(ref received));
                await hub.Open(peer.LocalAddress, ChannelKind.Ordinary, "inbox").SendAsync(new byte[16]);
            }
            await meter.UntilAsync(() => received == count);
            await Task.WhenAll(hub.Peers().Select(peer => hub.DisconnectAsync(peer.Peer)));
        });
    }

    /// <summary>Adds consensus groups, with a further peer for each ten. Sends to each, lists them, and removes them.</summary>
    private static async Task GroupsAsync(Meter meter, int count)
    {
        var engine = new CountingEngine();
        await using var sender = new ConsensusTransport(meter.StartPlain(), new CountingEngine());
        await using var receiver = new ConsensusTransport(meter.StartPlain(), engine);
        await meter.MeasureAsync(async () =>
        {
            for (var group = 0UL; group < (ulong)count; group++)
            {
                sender.Replicas.Add(group, replica: 2, receiver.LocalAddress);
                sender.Replicas.Add(group, replica: 3, IdlePeerOf(group));
                var header = new MessageHeader(group, From: 1, To: 2, TrafficClass.Heartbeat);
                await meter.UntilAsync(() => sender.Send(header, "term 5"u8) == MessageResult.Accepted);
            }
            await meter.UntilAsync(() => engine.Messages == count);
            for (var group = 0UL; group < (ulong)count; group += 10)
                sender.Replicas.At(IdlePeerOf(group));
            for (var group = 0UL; group < (ulong)count; group++)
                sender.Replicas.RemoveShard(group);
        });

        // It gets no message, so it isn't dialed.
        static PeerAddress IdlePeerOf(ulong group) => new("127.0.0.2", 1 + (int)(group / 10));
    }

    /// <summary>Starts a node with sections, deployments, and substitutions that each double the last one.</summary>
    private static Task SettingsAsync(Meter meter, int count)
    {
        var lines = Enumerable.Range(1, count).Select(i => $$"""
            section{{i}} { price = {{i}}, left = ${section{{i - 1}}}, right = ${section{{i - 1}}} }
            akka.actor.deployment."/worker{{i}}" { router = round-robin-pool, nr-of-instances = 2 }
            """);
        var settings = $"section0 {{ price = 0 }}\n{string.Join('\n', lines)}";
        return meter.MeasureAsync(() => Task.Run(() => meter.StartRemote(settings)));
    }

    private static IActorRef[] StartResponders(ActorSystem system, int count) =>
        [.. Enumerable.Range(0, count).Select(_ => system.ActorOf<Responder>())];

    private static async Task<(ActorSystem Client, IActorRef[] Actors)> StartRemoteActorsAsync(Meter meter, int count)
    {
        var server = meter.StartRemote();
        var client = meter.StartRemote();
        IActorRef[] actors =
        [
            .. StartResponders(server, count)
                .Select(actor => actor.Path.ToSerializationFormatWithAddress(server.Provider.DefaultAddress))
                .Select(client.Provider.ResolveActorRef),
        ];
        await actors[^1].Ask<int>(0, Meter.Timeout);
        return (client, actors);
    }

    private sealed class CountingEngine : IConsensusHandler
    {
        private int _messages;

        public int Messages => _messages;

        public void OnMessages(in MessageBatch batch)
        {
            foreach (var _ in batch)
                Interlocked.Increment(ref _messages);
        }

        public void OnUnreachable(UnreachablePeer peer)
        {
        }

        public bool AcceptsSnapshot(Snapshot snapshot) => false;

        public ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken cancellationToken) => default;
    }
}

/// <summary>Answers each message with itself.</summary>
internal sealed class Responder : UntypedActor
{
    protected override void OnReceive(object message) => Sender.Tell(message);
}
