using ActorUdp.TestKit;

namespace ActorUdp.Specs.VirtualClock.Paths;

/// <summary>What a faulty driver or a firewall does to UDP.</summary>
internal sealed record UdpFault(string Name, Func<SentDatagram, bool> Drops)
{
    public static UdpFault All { get; } = new("all datagrams", _ => true);

    public static UdpFault None { get; } = new("nothing", _ => false);

    public static UdpFault BatchesOf(int least) => new($"batches of {least} or more", sent => sent.BatchLength >= least);

    public static UdpFault Above(int size) => new($"more than {size} bytes", sent => sent.Size > size);

    public static UdpFault FlowsAfterDatagrams(int count) => FlowsAfter(count, "datagrams", _ => 1);

    /// <summary>A policer for each direction between two nodes. It lets bursts of 30 kB pass.</summary>
    public static UdpFault Limit(double bytesPerSecond, SimulatedNetwork network)
    {
        const double Burst = 30_000;
        Dictionary<(string, string), (double Tokens, TimeSpan At)> buckets = [];
        return new($"more than {bytesPerSecond:0} bytes a second", sent =>
        {
            var (tokens, at) = buckets.GetValueOrDefault((sent.From, sent.To), (Burst, network.Elapsed));
            tokens = Math.Min(Burst, tokens + ((network.Elapsed - at).TotalSeconds * bytesPerSecond));
            var isDropped = tokens < sent.Size;
            buckets[(sent.From, sent.To)] = (isDropped ? tokens : tokens - sent.Size, network.Elapsed);
            return isDropped;
        });
    }

    public static UdpFault Draw(Random random, SimulatedNetwork network)
    {
        var fault = random.Next(11) switch
        {
            0 => BatchesOf(random.GetItems([2, 2, 3, 6], 1)[0]),
            1 => SomeBatches(random.Next(20, 95), new Random(random.Next())),
            2 => From(position: random.Next(1, 4)),
            3 => new("the first of a batch", sent => sent is { BatchLength: > 1, Position: 0 }),
            4 => new("the last of a batch", sent => sent.Position > 0 && sent.Position == sent.BatchLength - 1),
            5 => Above(random.Next(1_200, 1_472)),
            6 => Above(random.Next(100, 1_200)),
            7 => All,
            8 => FlowsAfterDatagrams((int)Spread(random, 1, 300)),
            9 => FlowsAfter((int)Spread(random, 1_000, 300_000), "bytes", sent => sent.Size),
            _ => FlowsOlderThan(TimeSpan.FromSeconds(Spread(random, 0.05, 10)), network),
        };
        return fault.Except(random.GetItems(["a", "b", "nobody"], 1)[0]);
    }

    /// <summary>Often one that node a doesn't notice with its own data, because the acknowledgements are small.</summary>
    public static UdpFault DrawForClient(Random random, SimulatedNetwork network)
    {
        if (random.Next(3) != 0)
            return Draw(random, network);
        return Above(random.Next(100, 1_200)).Except("a");
    }

    /// <summary>Each order of magnitude is equally likely.</summary>
    public static double Spread(Random random, double least, double most) => least * Math.Pow(most / least, random.NextDouble());

    public UdpFault Except(string spared) => new($"{Name}, except from {spared}", sent => Drops(sent) && sent.From != spared);

    private static UdpFault From(int position) => new($"batches from position {position}", sent => sent.Position >= position);

    private static UdpFault SomeBatches(int percent, Random random)
    {
        var isDropped = false;
        return new($"{percent} % of the batches", sent =>
        {
            if (sent.Position == 0)
                isDropped = sent.BatchLength > 1 && random.Next(100) < percent;
            return isDropped;
        });
    }

    private static UdpFault FlowsAfter(int limit, string unit, Func<SentDatagram, int> measure)
    {
        Dictionary<(int, int), long> flows = [];
        return new($"flows after {limit} {unit}", sent =>
        {
            var total = flows.GetValueOrDefault(FlowOf(sent)) + measure(sent);
            flows[FlowOf(sent)] = total;
            return total > limit;
        });
    }

    private static UdpFault FlowsOlderThan(TimeSpan age, SimulatedNetwork network)
    {
        Dictionary<(int, int), TimeSpan> began = [];
        return new($"flows older than {age}", sent =>
        {
            began.TryAdd(FlowOf(sent), network.Elapsed);
            return network.Elapsed - began[FlowOf(sent)] > age;
        });
    }

    private static (int AtA, int AtB) FlowOf(SentDatagram sent) =>
        sent.From == "a" ? (sent.FromPort, sent.ToPort) : (sent.ToPort, sent.FromPort);
}
