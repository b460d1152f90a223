using ActorUdp.Workbench.Bench.Subjects;
using ScottPlot;
using ScottPlot.TickGenerators;

namespace ActorUdp.Workbench.Bench.Report;

/// <summary>The chart of a bench: rates by run, or the distribution of round trips.</summary>
internal static class BenchPlot
{
    public static Chart Draw(BenchReport report)
    {
        var title = $"ActorUdp: {BenchTable.Title(report.Options)}, {Environment.ProcessorCount} cores";
        if (report.Subjects[0].IsTime)
        {
            var distribution = new Chart(title, "percentile, in nines (1: 90 %, 2: 99 %, 3: 99.9 %)");
            var times = distribution.AddPanel("round trip, µs", isLogarithmic: true);
            foreach (var subject in report.Subjects)
                times.AddLine(subject.Name, ColorOf(subject, report), Distribution(subject));
            return distribution;
        }
        var chart = new Chart(title, "run");
        AddRuns(chart.AddPanel($"arrived, {report.Subjects[0].Unit}", isLogarithmic: true), report, s => s.Values);
        AddRuns(chart.AddPanel("CPU time, µs/message", isLogarithmic: true), report, s => s.Processor);
        return chart;
    }

    private static void AddRuns(ChartPanel panel, BenchReport report, Func<SubjectFigures, IReadOnlyList<double>> values)
    {
        panel.Plot.Axes.Bottom.TickGenerator = new NumericAutomatic { IntegerTicksOnly = true };
        foreach (var subject in report.Subjects)
        {
            var points = values(subject).Select((value, i) => new Coordinates(i + 1, value));
            panel.AddLine(subject.Name, ColorOf(subject, report), points).MarkerSize = 6;
        }
    }

    private static Color ColorOf(SubjectFigures subject, BenchReport report) =>
        Chart.Colors[report.Subjects.TakeWhile(other => other.Subject != subject.Subject).Count() % Chart.Colors.Count];

    private static IEnumerable<Coordinates> Distribution(SubjectFigures s) => Enumerable.Range(0, s.Runs[0].Pings!.Curve.Count)
        .Select(i => new Coordinates((double)i / PingDriver.PointsPerNine, Median.Of(s.Runs.Select(r => r.Pings!.Curve[i]))));
}
