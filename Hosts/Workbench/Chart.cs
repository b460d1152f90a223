using System.Globalization;
using System.Text;
using ActorUdp.Cli.Console;
using ScottPlot;
using ScottPlot.Plottables;
using ScottPlot.TickGenerators;
using SkiaSharp;

namespace ActorUdp.Workbench;

/// <summary>Line charts below each other with a common horizontal axis, drawn as SVG.</summary>
/// <param name="title">The title above all panels.</param>
/// <param name="xLabel">The quantity on the horizontal axis and its unit.</param>
internal sealed class Chart(string title, string xLabel)
{
    private const int Width = 1_400;
    private const int PanelHeight = 330;

    // Left, right, bottom and top of the data area. All panels have the same, so that their horizontal axes align.
    private static readonly PixelPadding _padding = new(120, 300, 50, 40);

    private readonly List<ChartPanel> _panels = [];

    /// <summary>Colours that most people with colour blindness can tell apart (Okabe and Ito, 2008).</summary>
    public static IReadOnlyList<Color> Colors { get; } =
        Color.FromHex(["#0072B2", "#D55E00", "#009E73", "#CC79A7", "#E69F00", "#56B4E9", "#000000", "#999999"]);

    /// <summary>Adds a panel below the others.</summary>
    /// <param name="yLabel">The quantity on the vertical axis and its unit.</param>
    /// <param name="isLogarithmic">Whether the vertical axis is logarithmic. It then omits values that are not above 0.</param>
    public ChartPanel AddPanel(string yLabel, bool isLogarithmic = false)
    {
        var panel = new ChartPanel(yLabel, isLogarithmic);
        _panels.Add(panel);
        return panel;
    }

    /// <inheritdoc cref="Write(string, string)"/>
    public void Write(string file) => Write(file, ToSvg());

    /// <summary>Writes the file of the option <c>--plot</c>.</summary>
    /// <exception cref="CommandException">It can't be written.</exception>
    public static void Write(string file, string svg)
    {
        try
        {
            File.WriteAllText(file, svg);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CommandException($"--plot {file}: {e.Message}", ExitCode.Failure, e);
        }
    }

    public string ToSvg()
    {
        if (SKTypeface.Default.GlyphCount == 0)
            Output.Note("no fonts are installed, so the chart has no text; install a package such as fonts-dejavu-core");
        _panels[0].Plot.Title(title, size: 16);
        _panels[^1].Plot.XLabel(xLabel);
        AxisLimits[] limits = [.. _panels.Select(p => p.FitValues())];
        using var svg = new MemoryStream();
        using (var canvas = SKSvgCanvas.Create(new SKRect(0, 0, Width, PanelHeight * _panels.Count), svg))
        {
            for (var i = 0; i < _panels.Count; i++)
            {
                var plot = _panels[i].Plot;
                plot.Axes.SetLimitsX(limits.Min(l => l.Left), limits.Max(l => l.Right));
                plot.Layout.Fixed(_padding);
                plot.ShowLegend(Edge.Right);
                // ScottPlot draws everything again when the limits have changed since the last time.
                plot.RenderInMemory(Width, PanelHeight);
                plot.RenderManager.ClearCanvasBeforeEachRender = false;
                plot.Render(canvas, new PixelRect(0, Width, PanelHeight * (i + 1), PanelHeight * i));
            }
        }
        return Encoding.UTF8.GetString(svg.ToArray());
    }
}

/// <summary>One of the plots of a <see cref="Chart"/>.</summary>
internal sealed class ChartPanel
{
    private readonly bool _isLogarithmic;

    public ChartPanel(string yLabel, bool isLogarithmic)
    {
        _isLogarithmic = isLogarithmic;
        Plot.YLabel(yLabel);
    }

    public Plot Plot { get; } = new();

    /// <summary>Adds a line. Values that are not a number interrupt it.</summary>
    /// <param name="name">Its text in the legend.</param>
    /// <param name="color">Its colour.</param>
    /// <param name="points">The points in ascending order of X.</param>
    /// <param name="isOnRight">Whether the values belong to the right axis. Only linear panels have one.</param>
    public Scatter AddLine(string name, Color color, IEnumerable<Coordinates> points, bool isOnRight = false)
    {
        Coordinates[] scaled = [.. points.Select(p => new Coordinates(p.X, Scale(p.Y)))];
        var line = Plot.Add.ScatterLine(scaled, color);
        line.LegendText = name;
        line.Axes.YAxis = isOnRight ? Plot.Axes.Right : Plot.Axes.Left;
        return line;
    }

    /// <summary>Fits the axes to the values. Vertical axes begin at 0, logarithmic ones at a power of ten.</summary>
    public AxisLimits FitValues()
    {
        Plot.Axes.Margins(horizontal: 0.01, vertical: _isLogarithmic ? 0 : 0.05);
        Plot.Axes.AutoScale();
        if (_isLogarithmic)
        {
            (var first, var last) = (Math.Floor(Plot.Axes.Left.Min), Math.Ceiling(Plot.Axes.Left.Max));
            Plot.Axes.SetLimitsY(first, last);
            var ticks = new NumericManual();
            for (var exponent = first; exponent <= last; exponent++)
                ticks.AddMajor(exponent, Math.Pow(10, exponent).ToString("#,0.######", CultureInfo.InvariantCulture));
            Plot.Axes.Left.TickGenerator = ticks;
        }
        else
        {
            Plot.Axes.SetLimitsY(0, Plot.Axes.Left.Max);
            Plot.Axes.SetLimitsY(0, Plot.Axes.Right.Max, Plot.Axes.Right);
        }
        return Plot.Axes.GetLimits();
    }

    private double Scale(double value) => !_isLogarithmic ? value : value > 0 ? Math.Log10(value) : double.NaN;
}
