using System.Text.Json.Nodes;
using ActorUdp.Workbench.Bench.Figures;

namespace ActorUdp.Workbench.Bench.Report;

/// <summary>All runs of one transport.</summary>
internal sealed class SubjectFigures(BenchOptions options, IReadOnlyList<RunFigures> runs)
{
    public Subject Subject => options.Main;

    public string Name => SubjectNames.NameOf(Subject);

    /// <inheritdoc cref="BenchOptions.Format"/>
    public string? Format => options.Format;

    /// <inheritdoc cref="BenchOptions.Release"/>
    public BenchRelease? Release => options.Release;

    /// <summary>The medians of the runs' percentiles. Null: no round trips were measured.</summary>
    public LatencyFigures? Latency { get; } =
        runs[0].Pings is null ? null : LatencyFigures.MedianOf([.. runs.Select(r => r.Pings!.Corrected)]);

    public IReadOnlyList<RunFigures> Runs => runs;

    /// <summary>Whether the figure of a run is a time.</summary>
    public bool IsTime => Latency is not null;

    /// <summary>The unit of <see cref="Values"/>.</summary>
    public string Unit => IsTime ? "us" : options.CountsBytes ? "MB/s" : "msg/s";

    /// <summary>The figure of each run: the median round trip, or a rate.</summary>
    public IReadOnlyList<double> Values => [.. runs.Select(r => r.Pings?.Corrected.P50 ?? Rate(r.Traffic!))];

    public double Value => Median.Of(Values);

    /// <summary>Rates of one-way messages. Empty: only pings were sent.</summary>
    public IReadOnlyList<double> Rates => [.. runs.Where(r => r.Traffic is not null).Select(r => Rate(r.Traffic!))];

    /// <summary>Microseconds of processor time for each message.</summary>
    public IReadOnlyList<double> Processor =>
        [.. runs.Select(r => (r.Sender.Processor + r.Receiver.Processor).TotalMicroseconds / r.Messages)];

    /// <summary>Microseconds for each message on ActorUdp's own thread.</summary>
    public (double Sender, double Receiver) TransportThread => (
        Median.Of(runs.Select(r => r.Sender.TransportThread.TotalMicroseconds / r.Messages)),
        Median.Of(runs.Select(r => r.Receiver.TransportThread.TotalMicroseconds / r.Messages)));

    public double? WireOverhead => runs[0].WireOverhead is null ? null : Median.Of(runs.Select(r => r.WireOverhead!.Value));

    public double SenderAllocated => Median.Of(runs.Select(r => r.Sender.Allocated / r.Messages));

    public double ReceiverAllocated => Median.Of(runs.Select(r => r.Receiver.Allocated / r.Messages));

    /// <summary>Medians of the garbage collector's work in a run.</summary>
    public CollectorUse SenderCollector => CollectorUse.MedianOf([.. runs.Select(r => r.Sender.Collector)]);

    /// <inheritdoc cref="SenderCollector"/>
    public CollectorUse ReceiverCollector => CollectorUse.MedianOf([.. runs.Select(r => r.Receiver.Collector)]);

    /// <summary>Figures that don't apply are null.</summary>
    public JsonObject ToJson()
    {
        var json = JsonResult.Of(new
        {
            Unit,
            Runs = Values,
            Median = Value,
            Mean = Values.Average(),
            UncorrectedP99 = IsTime ? Median.Of(runs.Select(r => r.Pings!.Uncorrected.P99)) : (double?)null,
            Bulk = IsTime && Rates.Count > 0 ? new { Unit = "MB/s", Runs = Rates, Median = Median.Of(Rates) } : null,
            Cpu = new { Unit = "us/msg", Runs = Processor, Median = Median.Of(Processor) },
            CpuSender = Median.Of(runs.Select(r => r.Sender.Processor.TotalMicroseconds / r.Messages)),
            CpuReceiver = Median.Of(runs.Select(r => r.Receiver.Processor.TotalMicroseconds / r.Messages)),
            TransportThreadSender = TransportThread.Sender,
            TransportThreadReceiver = TransportThread.Receiver,
            AllocatedSender = SenderAllocated,
            AllocatedReceiver = ReceiverAllocated,
            CollectorSender = SenderCollector,
            CollectorReceiver = ReceiverCollector,
            WireOverhead,
            Lost = IsTime ? (double?)null : Median.Of(runs.Select(r => 1 - (r.Messages / r.Traffic!.Sent))),
        });
        foreach ((var key, var value) in Latency is null ? [] : JsonResult.Of(Latency))
            json[key] = value!.DeepClone();
        return json;
    }

    private double Rate(Traffic traffic) => options.CountsBytes ? traffic.MegabytesPerSecond : traffic.MessagesPerSecond;
}
