using System.Globalization;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using static ActorUdp.Specs.VirtualClock.SearchSettings;

namespace ActorUdp.Specs.VirtualClock.Events;

/// <summary>
/// Draws a backlog, a link and an end. Each message must have arrived, or be counted once: as a dead letter, or as unconfirmed.
/// Only one that a killed node has confirmed may be missing. Akka's own messages never count.
/// </summary>
public sealed class RandomBacklogsSpec
{
    private const string Count = "hasn't confirmed them: ";
    private const int Watched = 20;

    private enum End
    {
        SenderStops,
        ReceiverStops,
        ReceiverIsKilled,
        ReceiverRestarts,
        ReceiverIsQuarantined,
        BothStop,
        SenderStopsAfterKill,
    }

    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range((int)SpecSeed.Value, Setting("ACTORUDP_BACKLOG_SEEDS", usual: 20))];

    [Theory]
    [Trait("Category", "Slow")]
    [MemberData(nameof(Seeds), DisableDiscoveryEnumeration = true)]
    public Task Each_message_arrives_or_is_counted_once(int seed)
    {
        var random = new Random(seed);
        var rate = random.Next(4) == 0 ? 0 : (long)Math.Pow(10, 4 + (4 * random.NextDouble()));
        var messages = random.Next(6) == 0 ? 0 : (int)Math.Pow(10, 3.3 * random.NextDouble());
        var ends = Enum.GetValues<End>();
        return Run(seed, new(ends[random.Next(ends.Length)], rate, messages, UsesTcp: random.Next(4) == 0));
    }

    [Fact]
    public async Task A_node_that_stops_counts_waiting_messages_also_if_its_send_queues_are_empty()
    {
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
        var sender = await Witness.Start(network, "a", events: typeof(Warning));
        await Witness.Start(network, "b");
        network.Isolate("b");
        await network.AtOnce(() => Array.ForEach<object>(["one", new Identify(0), "two"], sender.InboxAt("b").Tell));

        await network.Stop("a");

        Assert.Equal([2], CountsInLog(sender));
    }

    [Fact]
    public Task Death_notifications_are_no_lost_messages() =>
        Run(seed: 1, new(End.SenderStops, Rate: 0, Messages: 0, UsesTcp: false));

    private static async Task Run(int seed, Plan plan)
    {
        await using var network = new SimulatedNetwork(seed, SimulatedTime.Virtual);
        var random = new Random(seed);
        var path = plan.UsesTcp ? "tcp" : "auto";
        var settings = $"actor-udp {{ path = {path}, send-queue.ordinary = {64 << random.Next(6)} KiB }}";
        var sender = await Witness.Start(
            network, "a", settings, typeof(DeadLetter), typeof(MessagesUndelivered), typeof(Warning));
        List<Witness> receivers = [await Witness.Start(network, "b", settings, typeof(DeadLetter))];
        var watched = await LetWatch(network, sender);
        if (plan.Rate == 0)
            network.OneWay("a", "b").Blackhole();
        else
            network.OneWay("a", "b").Throttle(plan.Rate).Delay(TimeSpan.FromMilliseconds(random.Next(1, 30)));

        await network.AtOnce(() =>
        {
            for (var number = 0; number < plan.Messages; number++)
                sender.InboxAt("b", random.Next(4)).Tell(Draw(random, number));
            Array.ForEach(watched, network["a"].System.Stop);
        });
        await network.Advance(TimeSpan.FromMilliseconds(random.Next(2) * random.Next(3_000)));
        var deadBefore = NumbersOf(sender).Count;
        await Finish(network, plan.End, receivers);
        await network.Advance(TimeSpan.FromMinutes(3));
        if (network["a"].IsRunning)
            await network.Stop("a");
        await network.Advance(TimeSpan.FromSeconds(10));

        var arrived = receivers.SelectMany(NumbersOf).ToList();
        var dead = NumbersOf(sender);
        var unconfirmed = sender.All<MessagesUndelivered>().Sum(lost => lost.Count);
        var missing = plan.Messages - arrived.Count - dead.Count;
        var logged = CountsInLog(sender);
        var story = $"{plan}: {arrived.Count} arrived, {dead.Count} dead, {unconfirmed} unconfirmed, "
            + $"logged {string.Join(", ", logged)}";
        Assert.True(arrived.Concat(dead).Distinct().Count() == arrived.Count + dead.Count, $"One is there twice. {story}");
        Assert.True(missing <= unconfirmed, $"Some are missing. {story}");

        // Messages may arrive although their confirmation doesn't. Over a cut link, none does.
        Assert.True(unconfirmed <= (plan.Rate == 0 ? missing : missing + arrived.Count), $"Too many are counted. {story}");
        Assert.True(logged.Sum() <= unconfirmed + dead.Count, $"The log counts too many. {story}");
        if (plan.End == End.SenderStops)
        {
            var left = unconfirmed + dead.Count - deadBefore;
            Assert.True(logged.SequenceEqual(left == 0 ? [] : [left]), $"One line must count what is left. {story}");
        }
    }

    /// <summary>Returns actors of the sender that the receiver watches. The nodes are connected then.</summary>
    private static async Task<IActorRef[]> LetWatch(SimulatedNetwork network, Witness sender)
    {
        IActorRef[] watched = [];
        await network.AtOnce(() =>
        {
            watched = [.. Enumerable.Range(0, Watched).Select(_ => network["a"].System.ActorOf(Props.Empty))];
            Array.ForEach(watched, actor => sender.InboxAt("b").Tell(actor));
        });
        await network.Advance(TimeSpan.FromSeconds(3));
        return watched;
    }

    private static async Task Finish(SimulatedNetwork network, End end, List<Witness> receivers)
    {
        switch (end)
        {
            case End.SenderStops:
                await network.Stop("a");
                break;
            case End.ReceiverStops:
                await network.Stop("b");
                break;
            case End.ReceiverIsKilled:
                await network.Crash("b");
                break;
            case End.ReceiverRestarts:
                await network.Crash("b");
                await network.Restart("b");
                receivers.Add(await Witness.Attach(network, "b", typeof(DeadLetter)));
                break;
            case End.ReceiverIsQuarantined:
                var provider = (IRemoteActorRefProvider)((ExtendedActorSystem)network["a"].System).Provider;
                var uid = AddressUidExtension.Uid(network["b"].System);
                await network.AtOnce(() => provider.Quarantine(receivers[0].Provider.DefaultAddress, uid));
                break;
            case End.BothStop:
                await network.AtOnce(() => network["b"].System.Terminate());
                await network.Stop("a");
                break;
            default:
                await network.Crash("b");
                await network.Stop("a");
                break;
        }
    }

    // Bytes, text and JSON take different ways into the send queue.
    private static object Draw(Random random, int number)
    {
        var size = (int)Math.Pow(10, 5 * random.NextDouble());
        return random.Next(3) switch
        {
            0 => (byte[])[.. BitConverter.GetBytes(number), .. new byte[size]],
            1 => $"{number} {new string('x', size)}",
            _ => new Parcel(number, new string('x', size)),
        };
    }

    /// <summary>The messages that a node's actors or dead letters have got.</summary>
    private static List<int> NumbersOf(Witness node) =>
        [.. node.All<object>().Select(seen => NumberOf(seen is DeadLetter letter ? letter.Message : seen)).OfType<int>()];

    private static int? NumberOf(object message) => message switch
    {
        byte[] bytes => BitConverter.ToInt32(bytes),
        string text => int.Parse(text.Split(' ')[0], CultureInfo.InvariantCulture),
        Parcel parcel => parcel.Number,
        _ => null,
    };

    private static long[] CountsInLog(Witness node) =>
    [
        .. from warning in node.All<Warning>()
           let parts = $"{warning.Message}".Split(Count)
           where parts.Length == 2
           select long.Parse(parts[1].TrimEnd('.'), CultureInfo.InvariantCulture),
    ];

    public sealed record Parcel(int Number, string Text);

    /// <param name="End">How the connection ends.</param>
    /// <param name="Rate">Bytes per second towards the receiver; 0: that direction is cut.</param>
    /// <param name="Messages">How many are sent at once.</param>
    /// <param name="UsesTcp">Whether the nodes only use TCP.</param>
    private sealed record Plan(End End, long Rate, int Messages, bool UsesTcp);
}
