namespace ActorUdp.TestKit.Comparisons;

/// <summary>Writes the result of a comparison as one web page.</summary>
internal static class HtmlPage
{
    private const string Head = """
        <!doctype html>
        <html lang="en">
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width">
        <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
        <title>Your application under faults</title>
        <style>
        :root { color-scheme: light dark; --faint: light-dark(#59636e, #9198a1); --line: light-dark(#d1d9e0, #3d444d);
          --good: light-dark(#116329, #56d364); --bad: light-dark(#c4202b, #ff7b72); --wait: light-dark(#0969da, #58a6ff); }
        body { font: 15px/1.45 system-ui, sans-serif; max-width: 62rem; margin: 2rem auto; padding: 0 1rem;
          overflow-wrap: anywhere; }
        h1 { font-size: 1.6rem; } h2 { font-size: 1.25rem; margin: 2.5rem 0 .5rem; } h3 { font-size: 1rem; margin: 1rem 0 0; }
        table { border-collapse: collapse; min-width: 100%; overflow-wrap: normal; }
        th, td { text-align: left; padding: .3rem 1rem .3rem 0; border-bottom: 1px solid var(--line);
          font-variant-numeric: tabular-nums; }
        tbody th { font-weight: normal; } td span { margin-left: .3rem; } summary { cursor: pointer; margin-top: 1rem; }
        .wide { overflow-x: auto; } .faint, .NoDifference, h3 small { color: var(--faint); font-weight: normal; }
        .Better { color: var(--good); font-weight: bold; } .Worse { color: var(--bad); font-weight: bold; }
        svg { display: block; width: 100%; min-width: 44rem; } svg text { font-size: 11px; fill: var(--faint); }
        .grid { stroke: var(--line); } .event { stroke: var(--faint); stroke-dasharray: 2 3; }
        svg .label { fill: CanvasText; stroke: Canvas; stroke-width: 5px; paint-order: stroke; }
        .harm { color: var(--bad); } .gain { color: var(--good); }
        .failed { fill: var(--bad); } .answered { fill: var(--wait); }
        </style>
        <h1>Your application under faults</h1>
        """;

    public static string Of(ComparisonResult result)
    {
        var page = new Markup();
        page.AddTrusted(Head);
        foreach (var column in result.Columns.Skip(1))
            AddSummary(page, result, column);
        if (result.Warnings.Count > 0)
            page.Add($"""<p class="faint">Warnings at the end of this page: {result.Warnings.Count}.</p>""");
        foreach (var runs in result.Runs.GroupBy(run => run.Fault))
        {
            page.Add($"<section><h2>{Words.HeadingOf(runs.First())}</h2>");
            AddTable(page, result, runs.Key);
            AddTimelines(page, [.. runs]);
            page.Add($"</section>");
        }
        AddList(page, "Method", Words.ExplanationOf(result));
        AddList(page, "Warnings", result.Warnings);
        return page.ToString();
    }

    private static void AddSummary(Markup page, ComparisonResult result, string column)
    {
        page.Add($"<p><b>{Words.SummaryOf(result, column)}</b></p><ul>");
        foreach (var cell in Words.DifferencesOf(result, column))
        {
            var style = cell.Verdict == ComparisonVerdict.Worse ? "harm" : "gain";
            page.Add($"""<li class="{style}">{Words.DifferenceOf(result, cell)}</li>""");
        }
        page.Add($"</ul>");
    }

    private static void AddList(Markup page, string heading, IReadOnlyList<string> items)
    {
        if (items is [])
            return;
        page.Add($"<section><h2>{heading}</h2><ul>");
        foreach (var item in items)
            page.Add($"<li>{item}</li>");
        page.Add($"</ul></section>");
    }

    private static void AddTable(Markup page, ComparisonResult result, ComparedFault fault)
    {
        page.Add($"""<div class="wide"><table><thead><tr><td></td>""");
        foreach (var column in result.Columns)
            page.Add($"""<th scope="col">{column}</th>""");
        page.Add($"</tr></thead><tbody>");
        foreach (var cells in result.Cells.Where(cell => cell.Fault == fault).GroupBy(cell => cell.Outcome))
        {
            page.Add($"""<tr><th scope="row">{Words.Of(cells.Key)}</th><td>{Words.FigureOf(cells.First())}</td>""");
            foreach (var cell in cells.Skip(1))
                page.Add($"""<td>{Words.FigureOf(cell)} <span class="{cell.Verdict}">{Words.VerdictOf(cell)}</span></td>""");
            page.Add($"</tr>");
        }
        page.Add($"</tbody></table></div>");
    }

    // All runs of a fault have the same scales.
    private static void AddTimelines(Markup page, RunResult[] runs)
    {
        var timeline = new Timeline(runs);
        foreach (var ofSeed in runs.GroupBy(run => run.Seed))
        {
            page.Add($"<details {(ofSeed.Key == runs[0].Seed ? "open" : "")}><summary>Seed {ofSeed.Key}</summary>");
            foreach (var run in ofSeed)
                timeline.AddTo(page, run);
            page.Add($"</details>");
        }
    }
}
