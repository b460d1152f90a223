using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;

namespace ActorUdp.Workbench.Soak;

/// <summary>Writes samples and faults to files while the soak test runs, and keeps what the result needs. Thread-safe.</summary>
internal sealed class SoakRecord : IDisposable
{
    // After a fault, queues still drain for a while.
    private static readonly TimeSpan _aftermath = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly long _started = Stopwatch.GetTimestamp();
    private readonly StreamWriter _samples;
    private readonly StreamWriter _faults;
    private readonly List<(FaultKind Kind, double From, double To)> _marks = [];
    private readonly SortedDictionary<string, long> _events = new(StringComparer.Ordinal);
    private readonly string[] _names;
    private double _quietSince;

    public SoakRecord(string folder, string[] names)
    {
        _names = names;
        _samples = new StreamWriter(Path.Combine(folder, "samples.csv"));
        _samples.WriteLine(SoakSample.Columns);
        _faults = new StreamWriter(Path.Combine(folder, "faults.csv"));
        _faults.WriteLine("from,to,kind,node,peer,what");
    }

    public double Seconds => Stopwatch.GetElapsedTime(_started).TotalSeconds;

    public ConcurrentQueue<SampleHistory> Histories { get; } = [];

    public IReadOnlyList<(FaultKind Kind, double From, double To)> Marks => _marks;

    /// <summary>How often the nodes have reported each event.</summary>
    public IReadOnlyDictionary<string, long> Events => _events;

    /// <summary>The newest sample of a node's current process. Null: there is none yet.</summary>
    public SoakSample? Last(int node)
    {
        lock (_gate)
            return Histories.LastOrDefault(h => h.Node == node)?.Last;
    }

    /// <summary>Begins to record a process.</summary>
    public SampleHistory Begin(int node, int incarnation)
    {
        var history = new SampleHistory(node, incarnation);
        Histories.Enqueue(history);
        return history;
    }

    /// <summary>Adds a sample.</summary>
    public void Add(SampleHistory history, JsonObject figures)
    {
        lock (_gate)
        {
            var now = Seconds;
            var sample = SoakSample.Of(figures, now, now - _quietSince >= _aftermath.TotalSeconds, history.Last, _names.Length);
            history.Add(sample);
            _samples.WriteLine(sample.ToCsv(history.Node < _names.Length ? _names[history.Node] : "soak", history.Incarnation));
        }
    }

    /// <summary>A fault begins, or the load ends. Samples until <see cref="EndFault"/> don't count for growth.</summary>
    public double EndQuiet()
    {
        lock (_gate)
        {
            _quietSince = double.PositiveInfinity;
            return Seconds;
        }
    }

    public void EndFault(Fault fault, double from)
    {
        lock (_gate)
        {
            var to = fault.Duration > TimeSpan.Zero ? Seconds : from;
            _quietSince = Seconds;
            _marks.Add((fault.Kind, from, to));
            var peer = fault.Kind is FaultKind.Link or FaultKind.Cut ? _names[fault.Peer] : "";
            _faults.WriteLine($"{from:0.000},{to:0.000},{fault.Kind},{_names[fault.Node]},{peer},{fault.Text}");
        }
    }

    /// <summary>Records an event of a process.</summary>
    /// <returns>False for results of commands. The process keeps them, because the soak test waits for them.</returns>
    public bool TryTake(SampleHistory history, ProcessEvent happened)
    {
        var name = happened.Text("event");
        if (name.Length == 0)
            return false;
        if (name == "Sample")
        {
            Add(history, happened.Json);
            return true;
        }
        lock (_gate)
            _events[name] = _events.GetValueOrDefault(name) + 1;
        return true;
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _samples.Dispose();
            _faults.Dispose();
        }
    }
}
