using ScottPlot;

namespace ActorUdp.Workbench.Soak;

/// <summary>
/// The chart of a soak test: round trips, rates, memory and threads over time, with the faults in the background.
/// </summary>
internal static class SoakPlot
{
    private const double MiB = 1 << 20;
    private const double Light = 0.4;

    private static readonly (FaultKind Kind, string Name, string Color)[] _faults =
    [
        (FaultKind.Link, "bad link", "#9e9e9e"),
        (FaultKind.Cut, "cut link", "#d62728"),
        (FaultKind.Stop, "stopped process", "#1f77b4"),
        (FaultKind.Crash, "crashed actor", "#9467bd"),
        (FaultKind.Kill, "killed process", "#000000"),
        (FaultKind.Certificates, "new certificates", "#2ca02c"),
    ];

    public static Chart Draw(SoakRecord record, string[] names, string title)
    {
        var chart = new Chart(title, "time, min");
        var roundTrips = chart.AddPanel("smoothed round trip, ms", isLogarithmic: true);
        var received = chart.AddPanel("received, MiB/s");
        received.Plot.Axes.Right.Label.Text = "received, messages/s";
        var memory = chart.AddPanel("memory, MiB");
        memory.Plot.Axes.Right.Label.Text = "threads";
        foreach (var panel in (ChartPanel[])[roundTrips, received, memory])
            AddFaults(panel.Plot, record, hasLegend: panel == roundTrips);
        var lines = 0;
        for (var node = 0; node < names.Length; node++)
        {
            foreach (var to in Enumerable.Range(0, names.Length).Except([node]))
                roundTrips.AddLine($"{names[node]} to {names[to]}", Chart.Colors[lines++], Points(node, s => s.Rtt[to] / 1_000));
            var color = Chart.Colors[node];
            var light = color.WithAlpha(Light);
            received.AddLine($"{names[node]} bytes", color, Points(node, s => s.BytesPerSecond / MiB));
            received.AddLine($"{names[node]} messages", light, Points(node, s => s.MessagesPerSecond), isOnRight: true);
            memory.AddLine($"{names[node]} RSS", color, Points(node, s => s.Rss / MiB));
            memory.AddLine($"{names[node]} heap", color, Points(node, s => s.Heap / MiB)).LinePattern = LinePattern.Dashed;
            memory.AddLine($"{names[node]} threads", light, Points(node, s => s.Threads), isOnRight: true);
        }
        return chart;

        // Lines have gaps between two processes of a node.
        IEnumerable<Coordinates> Points(int node, Func<SoakSample, double> value) => record.Histories.Where(h => h.Node == node)
            .SelectMany(h => h.Samples.Select(s => new Coordinates(s.Seconds / 60, value(s))).Append(Coordinates.NaN));
    }

    private static void AddFaults(Plot plot, SoakRecord record, bool hasLegend)
    {
        foreach ((var kind, var name, var hex) in _faults)
        {
            var legend = hasLegend ? name : "";
            foreach ((var _, var from, var to) in record.Marks.Where(m => m.Kind == kind))
            {
                if (from == to)
                    plot.Add.VerticalLine(from / 60, width: 1, Color.FromHex(hex)).LegendText = legend;
                else
                    plot.Add.HorizontalSpan(from / 60, to / 60, Color.FromHex(hex).WithAlpha(0.25)).LegendText = legend;
                legend = "";
            }
        }
    }
}
