using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Diagnostics.Metrics.Testing;

namespace ActorUdp.Specs;

/// <summary>Collects the metrics of ActorUdp, as an exporter does.</summary>
public sealed class CollectedMetrics : IDisposable
{
    private readonly MeterListener _listener = new();
    private readonly ConcurrentDictionary<Instrument, IDisposable> _collectors = [];

    public CollectedMetrics()
    {
        _listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Name != "ActorUdp")
                return;
            _collectors[instrument] = instrument is Instrument<long> or ObservableInstrument<long>
                ? new MetricCollector<long>(instrument.Meter, instrument.Name)
                : new MetricCollector<double>(instrument.Meter, instrument.Name);
        };
        _listener.Start();
    }

    /// <summary>All metrics. Any thread may create the first node of the process, and with it the metrics.</summary>
    public ICollection<Instrument> Instruments => _collectors.Keys;

    public void Dispose() => _collectors.Values.Prepend(_listener).ToList().ForEach(listener => listener.Dispose());

    /// <summary>The sum of the current values of a counter or gauge.</summary>
    /// <param name="name">The name of the metric.</param>
    /// <param name="node">The address of the node.</param>
    /// <param name="attribute">Only measurements with an attribute of this value; null: all.</param>
    public long Read(string name, PeerAddress node, string? attribute = null) => (long)Of(name, node)
        .Where(measurement => attribute is null || measurement.Tags.Values.Contains(attribute))
        .Sum(measurement => measurement.Value);

    /// <summary>What a node has recorded in a histogram.</summary>
    public List<double> Recorded(string name, PeerAddress node) => [.. Of(name, node).Select(measurement => measurement.Value)];

    /// <summary>The names of the attributes that a metric has at present, in addition to those that identify the node.</summary>
    public IEnumerable<string> AttributesOf(string name) =>
        Of(name).SelectMany(measurement => measurement.Tags.Keys).Except(["actorudp.node.name", "actorudp.node.address"]);

    private IEnumerable<Measured> Of(string name, PeerAddress node) =>
        Of(name).Where(measurement => node.HostAndPort.Equals(measurement.Tags["actorudp.node.address"]));

    private IEnumerable<Measured> Of(string name)
    {
        var collector = _collectors.Single(metric => metric.Key.Name == name).Value;
        return collector is MetricCollector<long> counts ? Collect(counts) : Collect((MetricCollector<double>)collector);
    }

    private static IEnumerable<Measured> Collect<T>(MetricCollector<T> collector)
        where T : struct, IConvertible
    {
        collector.RecordObservableInstruments();
        return collector.GetMeasurementSnapshot(clear: collector.Instrument!.IsObservable)
            .Select(measurement => new Measured(measurement.Value.ToDouble(null), measurement.Tags));
    }

    private sealed record Measured(double Value, IReadOnlyDictionary<string, object?> Tags);
}
