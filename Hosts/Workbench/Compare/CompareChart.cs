using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Bench.Records;
using ScottPlot;

namespace ActorUdp.Workbench.Compare;

/// <summary>The chart of the rates of sharded entities. They differ widely, so each bar is relative to DotNetty's.</summary>
internal static class CompareChart
{
    private static readonly Subject[] _transports = [Subject.AkkaUdp, Subject.Akka, Subject.Orleans];

    public static string ToSvg(RecordReport records)
    {
        using var plot = new Plot();
        List<Tick> titles = [];
        List<Bar> bars = [];
        var parts = records.Results.Where(result => result.Format != MessageFormat.Fast.Name).GroupBy(result => result.Part)
            .Where(part => part.Key == RecordPart.Region || RecordPart.WithEntities.Contains(part.Key));
        foreach (var part in parts)
        {
            var (top, unit) = (-bars.Count - titles.Count, part.First(result => result.Transport == Subject.Akka).Figures.Value);
            bars.AddRange(part.Select((result, index) => new Bar
            {
                Position = top - index,
                Value = result.Figures.Value / unit,
                Label = $"{RecordReport.NameOf(result.Transport)}: {ComparePage.Round(result.Figures.Value)}",
                FillColor = Chart.Colors[Array.IndexOf(_transports, result.Transport)],
                LineWidth = 0,
            }));
            titles.Add(new(top - ((part.Count() - 1) / 2.0), part.Key.Subject.Split(": ")[^1]));
        }
        plot.Add.Bars(bars).Horizontal = true;
        plot.Axes.Left.SetTicks([.. titles.Select(title => title.Position)], [.. titles.Select(title => title.Label)]);
        plot.Axes.SetLimits(0, 1.3 * bars.Max(bar => bar.Value), bars[^1].Position - 1, 1);
        plot.HideGrid();
        plot.Title($"Per second, to sharded entities and to Orleans' grains, on {Environment.ProcessorCount} cores", 14);
        plot.XLabel("times as many as DotNetty", 13);
        return plot.GetSvgXml(900, 440);
    }
}
