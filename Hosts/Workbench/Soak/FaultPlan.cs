using ActorUdp.Simulation.Network;

namespace ActorUdp.Workbench.Soak;

/// <summary>The kind of a fault. It determines the colour in the plot.</summary>
internal enum FaultKind
{
    /// <summary>A link loses, duplicates, delays or damages datagrams.</summary>
    Link,

    /// <summary>A link drops all datagrams in one or both directions, or all large ones.</summary>
    Cut,

    /// <summary>A process is stopped and continued.</summary>
    Stop,

    /// <summary>An endpoint actor fails.</summary>
    Crash,

    /// <summary>A process is killed and started again.</summary>
    Kill,

    /// <summary>The certificate of all nodes, and its authority, are replaced.</summary>
    Certificates,
}

/// <summary>One fault.</summary>
/// <param name="Kind">Its kind.</param>
/// <param name="Text">Its description.</param>
/// <param name="Node">The affected node. For a link: the sender.</param>
/// <param name="Peer">For a link: the receiver.</param>
/// <param name="Duration">How long it lasts. Zero: it is a single event.</param>
internal sealed record Fault(FaultKind Kind, string Text, int Node, int Peer, TimeSpan Duration)
{
    /// <summary>The conditions of a link from the sender to the receiver.</summary>
    public LinkConditions There { get; init; } = LinkConditions.Perfect;

    /// <summary>The conditions in the other direction.</summary>
    public LinkConditions Back { get; init; } = LinkConditions.Perfect;

    /// <summary>The path of the actor that fails, below the transport's supervisor.</summary>
    public string Actor { get; init; } = "";
}

/// <summary>
/// Determines the faults of a soak test by a seed. All kinds occur before one is repeated. No fault lasts as long as the give-up
/// timeout. Not thread-safe.
/// </summary>
/// <param name="seed">Determines all faults.</param>
/// <param name="nodes">The number of nodes. Only the last one is killed.</param>
/// <param name="pace">All times are multiplied by this.</param>
/// <param name="usesTls">Whether the nodes have certificates.</param>
internal sealed class FaultPlan(int seed, int nodes, double pace, bool usesTls)
{
    private readonly Random _random = new(seed);
    private Queue<Func<Fault>> _deck = [];

    /// <summary>Returns the time until the next fault.</summary>
    public TimeSpan NextPause() => Seconds(3, 6);

    public Fault Next()
    {
        if (_deck.Count == 0)
        {
            Func<Fault>[] cards =
            [
                Loss, Bursts, DoublesAndDisorder, Damage, Delay, Bandwidth, Partition,
                OneWay, OneWay, Mtu, Everything, Everything, Stop,
                () => Crash("sender-*", "senders"), () => Crash("receiver-*", "receivers"),
                () => Crash("listener", "listener"), Kill,
                .. usesTls ? (Func<Fault>[])[Certificates] : [],
            ];
            _random.Shuffle(cards);
            _deck = new(cards);
        }
        return _deck.Dequeue()();
    }

    private TimeSpan Seconds(double low, double high) =>
        TimeSpan.FromSeconds(pace * (low + (_random.NextDouble() * (high - low))));

    private double Share(double low, double high) => low + (_random.NextDouble() * (high - low));

    private Fault Loss()
    {
        var share = Share(0.02, 0.2);
        return OnLink($"loss of {share:0.#%}", new LinkConditions { Loss = LossModel.Random(share) });
    }

    private Fault Bursts() => OnLink("bursts of loss", new LinkConditions { Loss = LossModel.Bursts(0.01, 0.2) });

    private Fault DoublesAndDisorder() => OnLink(
        "duplication and reordering",
        new LinkConditions
        {
            Duplication = Share(0.02, 0.2),
            Reordering = Share(0.02, 0.3),
            ReorderDelay = TimeSpan.FromMilliseconds(5),
        });

    private Fault Damage() => OnLink(
        "damage", new LinkConditions { Corruption = Share(0.01, 0.1), Truncation = Share(0, 0.05), Extension = Share(0, 0.05) });

    private Fault Delay() => OnLink(
        "delay",
        new LinkConditions
        {
            Latency = TimeSpan.FromMilliseconds(Share(5, 80)),
            Jitter = TimeSpan.FromMilliseconds(Share(0, 20)),
        });

    private Fault Bandwidth() => OnLink(
        "a narrow link",
        new LinkConditions { Bandwidth = (long)Share(200_000, 3_000_000), Latency = TimeSpan.FromMilliseconds(10) });

    private Fault Everything() => OnLink("a bit of everything", new LinkConditions
    {
        Loss = LossModel.Random(Share(0, 0.1)),
        Duplication = Share(0, 0.05),
        Reordering = Share(0, 0.1),
        Corruption = Share(0, 0.03),
        Latency = TimeSpan.FromMilliseconds(Share(0.1, 40)),
        Jitter = TimeSpan.FromMilliseconds(Share(0, 10)),
    });

    private Fault Partition() => OnLink("a partition", LinkConditions.Cut) with { Kind = FaultKind.Cut };

    private Fault OneWay()
    {
        var fault = OnLink("a cut one way", LinkConditions.Cut) with { Kind = FaultKind.Cut };
        return _random.Next(2) == 0
            ? fault with { There = LinkConditions.Perfect }
            : fault with { Back = LinkConditions.Perfect };
    }

    private Fault Mtu() => OnLink("an MTU of 600", new LinkConditions { Mtu = 600 }) with { Kind = FaultKind.Cut };

    private Fault OnLink(string text, LinkConditions conditions)
    {
        var node = _random.Next(nodes);
        var peer = (node + 1 + _random.Next(nodes - 1)) % nodes;
        return new Fault(FaultKind.Link, text, node, peer, Seconds(2, 6)) { There = conditions, Back = conditions };
    }

    private Fault Stop() => new(FaultKind.Stop, "stopped", _random.Next(nodes), 0, Seconds(1, 8));

    private Fault Crash(string actor, string text) =>
        new(FaultKind.Crash, $"crash of its {text}", _random.Next(nodes), 0, TimeSpan.Zero) { Actor = actor };

    private Fault Kill() => new(FaultKind.Kill, "killed", nodes - 1, 0, Seconds(0.5, 2));

    private Fault Certificates() => new(FaultKind.Certificates, "new certificates", _random.Next(nodes), 0, TimeSpan.Zero);
}
