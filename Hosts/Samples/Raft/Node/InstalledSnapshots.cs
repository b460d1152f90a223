using System.Diagnostics.Metrics;

namespace ActorUdp.Samples.Raft.Node;

/// <summary>The engine reports an installed snapshot only as a metric.</summary>
internal static class InstalledSnapshots
{
    /// <param name="onInstalled">Gets the shard.</param>
    public static MeterListener Listen(Action<int> onInstalled)
    {
        var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument is { Meter.Name: "Kommander", Name: "raft.snapshot.install_duration_ms" })
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, _, tags, _) =>
        {
            var values = tags.ToArray().ToDictionary();
            if (values["outcome"] is "installed")
                onInstalled((int)values["partition_id"]!);
        });
        listener.Start();
        return listener;
    }
}
