using System.Runtime.CompilerServices;
using ActorUdp.Protocol;
using ActorUdp.Simulation.Faults;
using ActorUdp.Simulation.Network;
using ActorUdp.Simulation.Nodes;
using ActorUdp.Simulation.Runs;
using ActorUdp.Simulation.Time;
using ActorUdp.Simulation.Worlds;

namespace ActorUdp.Specs.Simulation.Scenarios;

/// <summary>
/// Two simulated nodes. A sends to B, without random faults. The simulator checks each delivery and report as in random runs.
/// <see cref="Settle"/> also checks that none is missing.
/// </summary>
internal sealed class TwoNodes
{
    private const int MostSenders = 8;

    private readonly World _world;
    private int _senders = 1;

    public TwoNodes(
        LinkConditions? conditions = null,
        ProtocolSettings? settings = null,
        ProtocolSettings? settingsOfB = null,
        int seed = 1,
        TimeSpan tick = default,
        TimeSpan hostDelay = default)
    {
        settings ??= ProtocolSettings.Default;
        var sender = Plan(settings, tick, hostDelay, 1);
        PlacePlan[] places =
            [sender, Plan(settingsOfB ?? settings, tick, hostDelay), .. Enumerable.Repeat(sender, MostSenders - 1)];
        var scenario = new Scenario { Places = places, Weights = [], ConditionRanges = new ConditionRanges() };
        _world = new World(scenario, new Random(seed), trace: null);
        Conditions = conditions ?? LinkConditions.Perfect;
        _world.Places[0].Start(_world.Places[0].Address);
        _world.Places[1].Start(_world.Places[1].Address);
        Link = A.Senders.Single();
        Link.OnEvent = Events.Add;
    }

    public SimulatedNode A => _world.Places[0].Node!;

    /// <summary>The current incarnation of B.</summary>
    public SimulatedNode B => _world.Places[1].Node!;

    /// <summary>A's connection to B, with the messages that it accepted.</summary>
    public SenderLink Link { get; }

    public OutboundState State => Link.Connection.State;

    public OutboundStats Stats => Link.Connection.Stats;

    /// <summary>Messages of A that B received.</summary>
    public long Delivered => Link.Account.Delivered;

    /// <summary>Events of A's connection since <see cref="Connected"/>.</summary>
    public List<ConnectionEvent> Events { get; } = [];

    /// <summary>The only event of a kind.</summary>
    public ConnectionEvent Event(ConnectionEventKind kind) => Assert.Single(Events, e => e.Kind == kind);

    public Fabric Network => _world.Network;

    public VirtualLink<DatagramRoute> AToB => Network.LinkBetween(0, 1);

    public VirtualLink<DatagramRoute> BToA => Network.LinkBetween(1, 0);

    /// <summary>Sets the conditions of both directions.</summary>
    public LinkConditions Conditions
    {
        set => AToB.Conditions = BToA.Conditions = value;
    }

    public VirtualClock Clock => _world.Clock;

    public long NowNanos => _world.Clock.NowNanos;

    public TwoNodes Connected()
    {
        Await(() => State == OutboundState.Established, TimeSpan.FromSeconds(20));
        Events.Clear();
        return this;
    }

    public SendResult Send(int channel, int length) => Link.Send(channel, length);

    /// <summary>Keeps a send queue full until <paramref name="count"/> messages are accepted.</summary>
    public void Feed(int channel, int length, long count, SenderLink? link = null)
    {
        link ??= Link;
        link.OnTurn += Fill;
        Fill();

        void Fill()
        {
            while (count > 0 && link.Send(channel, length) == SendResult.Accepted)
                count--;
        }
    }

    /// <summary>Starts another node on A's machine, which sends to B over the same link.</summary>
    public SenderLink AddSender()
    {
        var place = _world.Places[++_senders];
        place.Start(new Address(0, (ushort)(100 + _senders)));
        return place.Node!.Senders.Single();
    }

    public void KillB() => _world.Places[1].Kill();

    public void RestartB()
    {
        KillB();
        _world.Places[1].Start(_world.Places[1].Address);
    }

    public void Run(TimeSpan time) => _world.Clock.Run(time);

    /// <summary>Runs on busy hosts. Again and again, one of the two processes doesn't run for a random time.</summary>
    /// <param name="time">The duration.</param>
    /// <param name="random">Determines the times.</param>
    /// <param name="longestRun">Both processes run for less than this many units.</param>
    /// <param name="longestStall">Then one doesn't run for less than this many units.</param>
    /// <param name="unit">The unit.</param>
    public void RunBusy(TimeSpan time, Random random, int longestRun, int longestStall, TimeSpan unit)
    {
        for (var end = NowNanos + MonotonicNanos.ToNanos(time); NowNanos < end;)
        {
            Run(unit * random.Next(longestRun));
            var node = random.Next(2) == 0 ? A : B;
            node.Stall(MonotonicNanos.ToNanos(unit * random.Next(longestStall)));
        }
    }

    /// <summary>Runs until a condition holds. Fails when that takes longer than <paramref name="limit"/>.</summary>
    public void Await(Func<bool> condition, TimeSpan limit, [CallerArgumentExpression(nameof(condition))] string text = "") =>
        Assert.True(_world.Clock.RunUntil(condition, limit), $"not in {limit}: {text}; {Delivered} delivered; {State}; {Stats}");

    /// <summary>Runs until every accepted message is acknowledged or reported, and checks that the numbers add up.</summary>
    public void Settle(TimeSpan? limit = null)
    {
        Await(() => _world.RunningSenders.All(s => s.Connection.IsDrained), limit ?? TimeSpan.FromSeconds(5));
        _world.Ledger.CheckSettled();
    }

    // By default, exact timers and an unlimited inbox, so that only links delay or drop datagrams.
    private static PlacePlan Plan(ProtocolSettings settings, TimeSpan tick, TimeSpan hostDelay, params int[] peers) => new()
    {
        Settings = settings,
        Peers = peers,
        TurnDelay = Math.Max(1, (int)hostDelay.TotalNanoseconds / 2),
        TimerResolution = Math.Max(1, (long)hostDelay.TotalNanoseconds),
        TimerTick = Math.Max(1, (long)tick.TotalNanoseconds),
        ReceiveQueue = int.MaxValue,
        ReceiveBuffer = hostDelay == default ? 208 << 10 : 130 << 10,
    };
}
