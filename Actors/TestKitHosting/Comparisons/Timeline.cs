namespace ActorUdp.TestKit.Comparisons;

/// <summary>
/// Draws a run as SVG: its events, and below them the failures and the slowest answer of each second. Lengths are pixels.
/// </summary>
internal sealed class Timeline
{
    private const double Width = 960, Left = 130, Right = 20;
    private const double LineHeight = 14, LetterWidth = 6.3, ChartHeight = 36, Gap = 8;
    private const int LongestLabel = 60;

    // In seconds.
    private const double Start = -3, ShortestWait = 0.001;

    private static readonly int[] _tickSteps = [2, 5, 10, 20, 30, 60, 120, 300];

    private readonly double _end;
    private readonly double _mostFailures;
    private readonly double _longestWait;

    /// <param name="runs">All runs that get the same scales.</param>
    public Timeline(RunResult[] runs)
    {
        var seconds = runs.SelectMany(SecondsOf).ToList();
        _end = Math.Ceiling(runs.Max(run => run.Duration));
        _mostFailures = seconds.Select(second => second.Count(request => request.Failure is not null)).Append(1).Max();
        _longestWait = Math.Ceiling(seconds.Select(SlowestAnswerOf).Append(1).Max());
    }

    public void AddTo(Markup page, RunResult run)
    {
        var labels = PlaceLabels(run);
        var failuresTop = ((labels.Select(label => label.Line).DefaultIfEmpty().Max() + 1) * LineHeight) + Gap;
        var answersTop = failuresTop + ChartHeight + Gap;
        var bottom = answersTop + ChartHeight;
        var failed = run.Requests.Count(request => request.Failure is not null);
        var summary = $"{failed} of {run.Requests.Length} requests failed";

        page.Add($"<h3>{run.Column.Name} <small>{summary}</small></h3>");
        page.Add(
            $"""<div class="wide"><svg viewBox="0 0 {Width} {bottom + LineHeight + Gap}" role="img" aria-label="{summary}">""");
        AddAxis(page, failuresTop, bottom);
        AddCaption(page, failuresTop, "failed requests", $"up to {_mostFailures} a second");
        AddCaption(page, answersTop, "slowest answer", $"1 ms to {_longestWait} s, log");
        foreach (var second in SecondsOf(run))
        {
            AddFailures(page, second, failuresTop);
            AddAnswers(page, second, answersTop);
        }
        foreach (var label in labels)
            page.Add($"""<path class="event" d="M{label.X} {(label.Line + 1) * LineHeight}V{bottom}"/>""");

        // After all lines, so that none crosses a text.
        foreach (var label in labels)
            AddLabel(page, label);
        page.Add($"</svg></div>");
    }

    /// <summary>The requests by the second in which they were sent.</summary>
    private static IEnumerable<IGrouping<double, EndedRequest>> SecondsOf(RunResult run) =>
        run.Requests.Where(request => request.SentAt >= Start).GroupBy(request => Math.Floor(request.SentAt));

    private static double SlowestAnswerOf(IEnumerable<EndedRequest> requests) =>
        requests.Where(request => request.Failure is null).Select(request => request.Wait).DefaultIfEmpty().Max();

    private static void AddCaption(Markup page, double top, string title, string scale)
    {
        page.Add($"""<text class="label" y="{top + 18}">{title}</text><text y="{top + 32}">{scale}</text>""");
        page.Add($"""<path class="grid" d="M{Left} {top + ChartHeight}H{Width - Right}"/>""");
    }

    private static void AddLabel(Markup page, Label label)
    {
        var baseline = ((label.Line + 1) * LineHeight) - 3;
        page.Add($"""
            <text class="label" x="{label.From}" y="{baseline}">{label.Text}<title>{label.At} s: {label.Whole}</title></text>
            """);
    }

    private double XOf(double seconds) => Left + ((Width - Left - Right) * (seconds - Start) / (_end - Start));

    // Each label takes the first line on which it covers no other.
    private List<Label> PlaceLabels(RunResult run)
    {
        List<Label> labels = [];
        foreach (var (at, whole) in run.Events)
        {
            var text = whole.Length > LongestLabel ? $"{whole[..LongestLabel]}…" : whole;
            var length = text.Length * LetterWidth;
            var from = Math.Min(XOf(at), Width - length);
            var covered = labels.Where(other => other.From < from + length + Gap && from < other.To + Gap).Select(other =>
                other.Line);
            var line = Enumerable.Range(0, labels.Count + 1).Except(covered).First();
            labels.Add(new(at, text, whole, XOf(at), from, from + length, line));
        }
        return labels;
    }

    private void AddAxis(Markup page, double top, double bottom)
    {
        var step = _tickSteps.FirstOrDefault(step => _end / step <= 12, 600);
        for (var second = 0; second <= _end; second += step)
        {
            page.Add($"""<path class="grid" d="M{XOf(second)} {top}V{bottom}"/>""");
            page.Add($"""<text x="{XOf(second)}" y="{bottom + LineHeight}" text-anchor="middle">{second} s</text>""");
        }
    }

    private void AddFailures(Markup page, IGrouping<double, EndedRequest> second, double top)
    {
        if (second.Where(request => request.Failure is not null).ToArray() is not [var first, ..] failed)
            return;
        var text = $"{failed.Length} of {second.Count()} failed, the first {first.Name}: {first.Failure}";
        AddBar(page, "failed", second.Key, top, failed.Length / _mostFailures, text);
    }

    private void AddAnswers(Markup page, IGrouping<double, EndedRequest> second, double top)
    {
        if (second.All(request => request.Failure is not null))
            return;
        var wait = SlowestAnswerOf(second);
        var share = Math.Log(Math.Max(1, wait / ShortestWait)) / Math.Log(_longestWait / ShortestWait);
        AddBar(page, "answered", second.Key, top, share, $"the slowest answer took {Math.Round(wait * 1000)} ms");
    }

    private void AddBar(Markup page, string kind, double second, double top, double share, string text)
    {
        var height = Math.Max(1.5, share * ChartHeight);
        var width = 0.85 * (XOf(second + 1) - XOf(second));
        page.Add(
            $"""<rect class="{kind}" x="{XOf(second)}" y="{top + ChartHeight - height}" width="{width}" height="{height}">""");
        page.Add($"<title>Sent at {second} s: {text}</title></rect>");
    }

    /// <summary>An event at <c>X</c>, whose text reaches from <c>From</c> to <c>To</c>.</summary>
    private sealed record Label(double At, string Text, string Whole, double X, double From, double To, int Line);
}
