using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Routing;
using static ActorUdp.Specs.VirtualClock.SearchSettings;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>
/// One sender reaches some workers by references, routers, paths and patterns. Each worker gets its messages in the order of
/// sending. If another process takes over, no message reaches both, and those after the takeover arrive.
/// </summary>
public sealed class RandomOrderSpec
{
    private const int Workers = 6;
    private const string Node = "akka.tcp://node@node:9000";

    public static TheoryData<int> Seeds => [.. Enumerable.Range((int)SpecSeed.Value, Setting("ACTORUDP_ORDER_SEEDS", usual: 8))];

    [Theory]
    [MemberData(nameof(Seeds), DisableDiscoveryEnumeration = true)]
    public async Task Each_worker_gets_its_messages_once_and_in_order(int seed)
    {
        var random = new Random(seed);
        await using var network = new SimulatedNetwork(seed, SimulatedTime.Virtual);
        var settings = $$"""
            akka { actor.provider = remote, loggers = [] }
            actor-udp.path = {{(random.Next(4) == 0 ? "tcp" : "auto")}}
            actor-udp { ordinary-lanes = {{1 << random.Next(5)}}, send-queue.ordinary = {{64 << random.Next(6)}} KiB }
            """;
        var sender = network.CreateNode("sender", settings).System;
        List<int>[] received = [.. Enumerable.Range(0, Workers).Select(_ => new List<int>())];
        List<int>[] sent = [.. received.Select(_ => new List<int>())];
        StartWorkers(network.CreateNode("node", settings), received);
        network.Everywhere().Delay(TimeSpan.FromMilliseconds(random.Next(1, 20))).Throttle(5_000_000)
            .Lose(random.Next(3) / 100.0);
        var ways = WaysOf(sender);
        await network.Advance(TimeSpan.Zero);
        var takeover = random.Next(3) == 0 ? random.Next(1, 20) : -1;
        var (number, firstCertain) = (0, 0);

        for (var step = 0; step < 30; step++)
        {
            if (step == takeover)
                StartWorkers(await network.Restart("node"), received);
            if (step == takeover + 3 && takeover >= 0)
            {
                // Over TCP, the address is gated for 5 s, as with DotNetty.
                await network.Advance(TimeSpan.FromSeconds(20));
                firstCertain = number;
            }
            await network.AtOnce(() => SendSome(random.Next(10) == 0 ? 200 : random.Next(10)));
            await network.Advance(TimeSpan.FromMilliseconds(random.Next(2) * random.Next(100)));
        }
        await network.Advance(TimeSpan.FromSeconds(60));

        for (var worker = 0; worker < Workers; worker++)
        {
            Assert.Equal(received[worker].Distinct().Order(), received[worker]);
            Assert.Equal(sent[worker].Where(own => own >= firstCertain), received[worker].Where(own => own >= firstCertain));
        }

        void SendSome(int count)
        {
            for (; count > 0; count--)
            {
                var (way, workers) = ways[random.Next(ways.Length)];
                Array.ForEach(workers, worker => sent[worker].Add(number));
                way.Tell(new Job(number++, new string('x', (int)Math.Pow(10, 4.9 * random.NextDouble()))), ActorRefs.NoSender);
            }
        }
    }

    private static (ICanTell Way, int[] Workers)[] WaysOf(ActorSystem sender)
    {
        int[] all = [.. Enumerable.Range(0, Workers)];
        var provider = ((ExtendedActorSystem)sender).Provider;
        return
        [
            .. all.Select(worker => (provider.ResolveActorRef($"{Node}/user/worker{worker}"), (int[])[worker])),
            .. all.Select(worker => (sender.ActorSelection($"{Node}/user/worker{worker}"), (int[])[worker])),
            (sender.ActorOf(new BroadcastGroup($"{Node}/user/worker0", $"{Node}/user/worker1").Props()), [0, 1]),
            (sender.ActorSelection($"{Node}/user/worker*"), all),
            (sender.ActorSelection($"{Node}/user/w?rker2"), [2]),
            (sender.ActorSelection($"{Node}/user/worker0/../worker3"), [3]),
        ];
    }

    private static void StartWorkers(SimulatedNode node, List<int>[] received)
    {
        foreach (var (number, own) in received.Index())
            node.System.ActorOf(Props.Create(() => new Worker(own)), $"worker{number}");
    }

    public sealed record Job(int Number, string Text);

    private sealed class Worker(List<int> received) : UntypedActor
    {
        protected override void OnReceive(object message) => received.Add(((Job)message).Number);
    }
}
