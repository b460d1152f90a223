namespace ActorUdp.Diagnostics;

/// <summary>
/// Limits the values that a label of a metric ever has. OpenTelemetry remembers each series until the process ends. Above 2,000
/// series of a metric, it drops all labels of new ones. Thread-safe.
/// </summary>
/// <param name="maximum">The number of values, besides <see cref="MessageReport.Others"/>.</param>
internal sealed class LabelValues(int maximum)
{
    private readonly HashSet<string> _known = [];

    /// <summary>Whether a value may be published. From then on, it counts.</summary>
    public bool Admits(string value)
    {
        lock (_known)
        {
            if (_known.Count < maximum)
                _known.Add(value);
            return _known.Contains(value);
        }
    }

    /// <summary>The value to publish.</summary>
    public string Of(string value) => Admits(value) ? value : MessageReport.Others;
}
