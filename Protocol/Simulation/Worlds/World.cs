using System.Runtime.CompilerServices;
using ActorUdp.Simulation.Checks;
using ActorUdp.Simulation.Nodes;
using ActorUdp.Simulation.Runs;
using ActorUdp.Simulation.Streams;
using ActorUdp.Simulation.Time;
using ActorUdp.Simulation.Tracing;
using ActorUdp.Simulation.Workload;

namespace ActorUdp.Simulation.Worlds;

/// <summary>The state of one run: virtual time, network, nodes and the expected messages. Not thread-safe.</summary>
internal sealed class World
{
    /// <summary>Far more than any run needs. A run that exceeds this limit is in an endless loop.</summary>
    private const long MaximumEvents = 5_000_000;

    private readonly Random _work;
    private ushort _nextPort = 1_000;

    public World(Scenario scenario, Random random, Trace? trace)
    {
        Scenario = scenario;
        Trace = trace;
        trace?.Attach(this);
        SendBudget = new SendBudget(scenario.Budget);
        _work = new Random(random.Next());
        Network = new Fabric(this, scenario.Places.Length, scenario.ReportsClosedPorts, new Random(random.Next()));
        Places = new Place[scenario.Places.Length];
        for (var i = 0; i < Places.Length; i++)
            Places[i] = new Place(this, i, scenario.Places[i], new Random(random.Next()));
        Streams = new StreamTraffic(this, new Random(random.Next()));
    }

    public VirtualClock Clock { get; } = new();

    public Scenario Scenario { get; }

    public Trace? Trace { get; }

    public Fabric Network { get; }

    public Ledger Ledger { get; } = new();

    /// <summary>The keys of encrypted connections.</summary>
    public Seals Seals { get; } = new();

    public SimulationCounters Counters { get; } = new();

    /// <summary>Bytes that producers may still send.</summary>
    public SendBudget SendBudget { get; }

    public Place[] Places { get; }

    public StreamTraffic Streams { get; }

    public IEnumerable<SimulatedNode> RunningNodes => Places.Where(p => p.Node is not null).Select(p => p.Node!);

    public IEnumerable<SenderLink> RunningSenders => RunningNodes.SelectMany(n => n.Senders);

    /// <summary>How many nodes have forgotten a peer, and are about to send it another message.</summary>
    public int PausedSenders { get; set; }

    public ushort NewPort() => _nextPort++;

    /// <summary>Starts one to three producers that send through a new link.</summary>
    public void StartProducers(SenderLink link)
    {
        for (var i = _work.Next(1, 4); i > 0; i--)
            new Producer(link, SendBudget, new Random(_work.Next())).Start();
    }

    /// <summary>Writes a line about a fault if there is a trace.</summary>
    public void Log([InterpolatedStringHandlerArgument("")] ref TraceText text)
    {
        if (Trace is not null)
            Trace.Fault(text.ToStringAndClear());
    }

    /// <summary>Runs until a condition holds or the time limit is reached. Only events may change the condition.</summary>
    /// <returns>Whether the condition holds.</returns>
    public bool RunUntil(Func<bool> condition, TimeSpan limit)
    {
        // In steps of at most 1 ms. Checking every link after every event would be slow.
        var end = Clock.NowNanos + Protocol.MonotonicNanos.ToNanos(limit);
        while (!condition())
        {
            for (var events = Clock.Events; Clock.Events == events;)
            {
                if (Clock.NowNanos >= end)
                    return false;
                Run(TimeSpan.FromTicks(Math.Min(TimeSpan.TicksPerMillisecond, (end - Clock.NowNanos + 99) / 100)));
            }
        }
        return true;
    }

    public void Run(TimeSpan time)
    {
        Clock.Run(time);
        if (Clock.Events > MaximumEvents)
            throw new SimulationException($"endless loop: {Clock.Events} events in {Clock.NowNanos / 1e9:f1} s of virtual time");
    }
}
